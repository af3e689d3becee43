/** The application that `quorate drill start --random` breaks. It has only fields that matter on simulated workers. */
import type { UnknownObject } from '../../api/object.js'
import type { EnvVar } from '../../api/types/core-v1.js'
import { app } from '../objects.js'

export interface Tier {
  readonly name: string
  readonly replicas: number
  /** The port on which the tier's program listens. */
  readonly port: number
}

export const web: Tier = { name: 'web', replicas: 2, port: 8080 }
export const api: Tier = { name: 'api', replicas: 1, port: 3000 }
export const db: Tier = { name: 'db', replicas: 1, port: 5432 }

/** Everything that the check requires, so that a user can repair or recreate any object. */
export const design =
  'Customers use port 80 of the Service web. The Deployment web (2 replicas, port 8080) calls the Deployment api (port 3000) at the ' +
  'SERVICE:PORT in its variable API_ADDRESS. The api calls the Deployment db (port 5432) at DB_ADDRESS, and both need the same ' +
  'DB_PASSWORD. The db stores its data on a PersistentVolumeClaim at /data. Only the api may list ConfigMaps, and it needs to. ' +
  'The api and the db must accept no other connections.'

const rbac = 'rbac.authorization.k8s.io'

function object(apiVersion: string, kind: string, name: string, fields: object = {}): UnknownObject {
  return { apiVersion, kind, metadata: { name }, ...fields }
}

function service({ name }: Tier, port: number, targetPort: number | string): UnknownObject {
  return object('v1', 'Service', name, { spec: { selector: { app: name }, ports: [{ port, targetPort }] } })
}

function policy(name: string, spec: object): UnknownObject {
  return object('networking.k8s.io/v1', 'NetworkPolicy', name, { spec })
}

function allow(client: Tier, { name, port }: Tier): UnknownObject {
  const ingress = [{ from: [{ podSelector: { matchLabels: { app: client.name } } }], ports: [{ port }] }]
  return policy(`${client.name}-to-${name}`, { podSelector: { matchLabels: { app: name } }, ingress })
}

export function bookshopObjects(namespace: string): UnknownObject[] {
  const password: EnvVar = { name: 'DB_PASSWORD', valueFrom: { secretKeyRef: { name: 'db-login', key: 'password' } } }
  const deployments = [
    app({
      ...web,
      container: {
        ports: [{ name: 'http', containerPort: web.port }],
        env: [{ name: 'API_ADDRESS', value: 'api:80' }],
        resources: { requests: { cpu: '100m', memory: '128Mi' } },
      },
      pod: { nodeSelector: { 'kubernetes.io/os': 'linux' } },
    }),
    app({
      ...api,
      container: { env: [{ name: 'DB_ADDRESS', valueFrom: { configMapKeyRef: { name: 'api-settings', key: 'database' } } }, password] },
      pod: { serviceAccountName: 'api' },
    }),
    app({
      ...db,
      container: { env: [password], volumeMounts: [{ name: 'data', mountPath: '/data' }] },
      pod: { volumes: [{ name: 'data', persistentVolumeClaim: { claimName: 'db-data' } }] },
    }),
  ]
  return [
    object('v1', 'ServiceAccount', 'api'),
    object(`${rbac}/v1`, 'Role', 'config-reader', { rules: [{ apiGroups: [''], resources: ['configmaps'], verbs: ['list'] }] }),
    object(`${rbac}/v1`, 'RoleBinding', 'api-config', {
      roleRef: { apiGroup: rbac, kind: 'Role', name: 'config-reader' },
      subjects: [{ kind: 'ServiceAccount', name: 'api', namespace }],
    }),
    object('v1', 'Secret', 'db-login', { data: { password: btoa('paperback') } }),
    object('v1', 'ConfigMap', 'api-settings', { data: { database: 'db:5432' } }),
    object('v1', 'PersistentVolumeClaim', 'db-data', {
      spec: { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '1Gi' } } },
    }),
    service(web, 80, 'http'),
    service(api, 80, api.port),
    service(db, db.port, db.port),
    policy('backend-deny', { podSelector: { matchExpressions: [{ key: 'app', operator: 'NotIn', values: [web.name] }] } }),
    allow(web, api),
    allow(api, db),
    ...deployments.map((deployment) => ({ ...deployment })),
  ]
}
