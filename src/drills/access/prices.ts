import type { ConfigMap, ServiceAccount } from '../../api/types/core-v1.js'
import type { Role, RoleBinding } from '../../api/types/rbac-v1.js'
import { resources } from '../../client/resources.js'
import type { DrillContext, Drill } from '../drill.js'
import { replicasMissing } from '../checks.js'
import { app, create } from '../objects.js'
import { firstExcess, type Permission } from './granted.js'
import { excessText, isAllowed, serviceAccountOf } from './permissions.js'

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

/** Accepts what the `view` role grants in the drill's namespace. A GET of another subresource, such as pods/exec, can run commands. */
function isHarmlessRead({ namespace, verb, resource, subresource = '' }: Permission, own: string): boolean {
  const isRead = ['get', 'list', 'watch'].includes(verb) && ['', 'log', 'scale', 'status'].includes(subresource)
  return isRead && namespace === own && !['*', 'secrets'].includes(resource)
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
    const excess = await firstExcess(context, user, (permission) => isHarmlessRead(permission, namespace))
    return excess ? [excessText('the price import', excess)] : []
  },
}
