import { CoreV1Api, KubeConfig, RbacAuthorizationV1Api } from '@kubernetes/client-node'
import { expect, it } from 'vitest'
import { type Cluster, resources, withCluster } from '../index.js'

const options = { nodes: 0, faults: true, timeout: '15s' }
const namespace = 'default'
const forbidden = { code: 403 }
const rbac = 'rbac.authorization.k8s.io'
const account = { apiVersion: 'v1', kind: 'ServiceAccount', metadata: { name: 'operator' } }
const binding = (role: string) => ({
  apiVersion: `${rbac}/v1`,
  kind: 'RoleBinding',
  metadata: { name: role },
  roleRef: { apiGroup: rbac, kind: 'ClusterRole', name: role },
  subjects: [{ kind: 'ServiceAccount', name: 'operator' }],
})
const role = (name: string, resource: string) => ({
  apiVersion: `${rbac}/v1`,
  kind: 'ClusterRole',
  metadata: { name },
  rules: [{ apiGroups: ['*'], resources: [resource], verbs: ['create', 'list'] }],
})

async function connect(cluster: Cluster, allowDenials?: boolean): Promise<KubeConfig> {
  await cluster.apply(account)
  const config = new KubeConfig()
  config.loadFromString(await cluster.kubeconfigFor('default/operator', { allowDenials }))
  return config
}

const listSecrets = (config: KubeConfig) => config.makeApiClient(CoreV1Api).listNamespacedSecret({ namespace })

it('fails a test whose operator ignores a missing permission', async () => {
  const test = withCluster(options, async (cluster) => listSecrets(await connect(cluster)).catch(() => undefined))
  await expect(test()).rejects.toThrow(/lacks a permission.*cannot list resource "secrets".*allowDenials/s)
})

it('fails a test whose operator grants a permission that it does not hold', async () => {
  const test = withCluster(options, async (cluster) => {
    const api = (await connect(cluster)).makeApiClient(RbacAuthorizationV1Api)
    await cluster.apply([role('binder', 'rolebindings'), binding('binder')])
    await api.createNamespacedRoleBinding({ namespace, body: binding('cluster-admin') }).catch(() => undefined)
  })
  await expect(test()).rejects.toThrow('attempting to grant RBAC permissions')
})

it(
  'passes a test that expects its denials',
  withCluster(options, async (cluster) => {
    await connect(cluster)
    await expect(listSecrets(await connect(cluster, true))).rejects.toMatchObject(forbidden)
    const direct = cluster.clientAs({ name: 'system:serviceaccount:default:operator', groups: [] })
    await expect(direct.resource(resources.secrets).list()).rejects.toMatchObject(forbidden)
  }),
)

it(
  'passes a test whose operator gets the permission later, or an injected 403',
  withCluster(options, async (cluster) => {
    const config = await connect(cluster)
    await expect(listSecrets(config)).rejects.toMatchObject(forbidden)
    await cluster.apply([role('reader', 'secrets'), binding('reader')])
    await listSecrets(config)
    await cluster.inject({ effect: 'Forbidden', resource: 'secrets', verbs: ['list'] })
    await expect(listSecrets(config)).rejects.toMatchObject(forbidden)
  }),
)
