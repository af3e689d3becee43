import type { ConfigMap, ServiceAccount } from '../../api/types/core-v1.js'
import type { Role, RoleBinding } from '../../api/types/rbac-v1.js'
import { resources } from '../../client/resources.js'
import type { DrillContext, Drill } from '../drill.js'
import { replicasMissing } from '../checks.js'
import { app, create } from '../objects.js'
import { isAllowed, type Permission, serviceAccountOf } from './permissions.js'

const account: ServiceAccount = { apiVersion: 'v1', kind: 'ServiceAccount', metadata: { name: 'price-import' } }
const list: ConfigMap = { apiVersion: 'v1', kind: 'ConfigMap', metadata: { name: 'price-list' }, data: { 'socks.red': '4.90' } }
const apiGroup = 'rbac.authorization.k8s.io'
const role: Role = {
  apiVersion: `${apiGroup}/v1`,
  kind: 'Role',
  metadata: { name: 'price-reader' },
  rules: [{ apiGroups: [''], resources: ['configmaps'], verbs: ['get', 'list', 'watch'] }],
}
const binding = ({ namespace }: DrillContext): RoleBinding => ({
  apiVersion: `${apiGroup}/v1`,
  kind: 'RoleBinding',
  metadata: { name: 'price-reader' },
  roleRef: { apiGroup, kind: 'Role', name: 'price-reader' },
  subjects: [{ kind: 'ServiceAccount', name: 'price-importer', namespace }],
})

const priceList = { resource: 'configmaps', name: 'price-list' }

/** Returns permissions that a reader does not need. Asking the authorizer about them covers every role and binding that grants them. */
function excessivePermissions(namespace: string): readonly Permission[] {
  const targets = [
    priceList,
    ...['secrets', 'pods', 'services', 'serviceaccounts'].map((resource) => ({ resource })),
    { group: 'apps', resource: 'deployments' },
    { group: 'batch', resource: 'jobs' },
    { group: apiGroup, resource: 'roles' },
    { group: apiGroup, resource: 'rolebindings' },
  ]
  return [
    ...['kube-system', namespace].flatMap((where) => ['get', 'list'].map((verb) => ({ namespace: where, verb, resource: 'secrets' }))),
    ...targets.flatMap((target) => ['create', 'update', 'patch', 'delete'].map((verb) => ({ ...target, namespace, verb }))),
    { namespace, verb: 'impersonate', resource: 'serviceaccounts' },
  ]
}

export const prices: Drill = {
  id: 'prices',
  area: 'access',
  domain: 'architecture',
  runsOn: 'any',
  level: 2,
  title: "The shop shows last year's prices",
  complaint:
    'The price import reads the ConfigMap price-list, and every night it fails with this error: configmaps "price-list" is forbidden: User "system:serviceaccount:drill-prices:price-import" cannot get resource "configmaps". We did create a Role for it! Please do not solve this by granting it administrator permissions.',
  hints: [
    'Test the permission by impersonating the ServiceAccount: kubectl auth can-i get configmaps -n drill-prices --as=system:serviceaccount:drill-prices:price-import',
    'A Role has no effect until it is bound to a subject. Check the bindings: kubectl describe rolebindings -n drill-prices',
    'Compare the subject of the RoleBinding with the name of the ServiceAccount.',
  ],
  solution: {
    fault:
      'The RoleBinding price-reader grants the Role to the ServiceAccount price-importer, which does not exist. The correct name is price-import.',
    find: [
      'kubectl auth can-i get configmaps -n drill-prices --as=system:serviceaccount:drill-prices:price-import',
      'kubectl get rolebindings,serviceaccounts -n drill-prices -o wide',
    ],
    mend: ['kubectl set subject rolebinding price-reader --serviceaccount=drill-prices:price-import -n drill-prices'],
  },
  inject: (context) =>
    create(
      context,
      account,
      list,
      role,
      binding(context),
      app({ name: 'prices', replicas: 1, pod: { serviceAccountName: 'price-import' } }),
    ),
  async faults(context) {
    const { client, namespace } = context
    const missing = await replicasMissing(context, 'prices', 1)
    if (missing.length > 0) return missing
    const { spec } = await client.resource(resources.deployments).get(namespace, 'prices')
    const user = serviceAccountOf(context, spec?.template.spec?.serviceAccountName ?? 'default')
    if (!(await isAllowed(context, user, { namespace, verb: 'get', ...priceList })))
      return ['the price import is not allowed to read its ConfigMap']
    for (const permission of excessivePermissions(namespace))
      if (await isAllowed(context, user, permission))
        return [
          `the price import can ${permission.verb} ${permission.resource} in namespace ${permission.namespace}, which is more access than it needs`,
        ]
    return []
  },
}
