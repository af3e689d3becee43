import type { SubjectAccessReview } from '../../api/types/authorization-v1.js'
import { resources } from '../../client/resources.js'
import { testAccount } from '../../test-pods/scratch.js'
import { type CheckContext, type E2eCheck, eventually } from '../check.js'

const reviews = { group: 'authorization.k8s.io', version: 'v1', resource: 'localsubjectaccessreviews' }
const propagationMs = 15_000

export const roleBinding: E2eCheck = {
  id: 'role-binding',
  area: 'rbac',
  async run(context) {
    const { client, namespace } = context
    const metadata = { name: 'updater', namespace }
    const bindings = client.resource(resources.roleBindings)
    if (await isAllowed(context, 'update')) throw new Error('a new ServiceAccount can update ConfigMaps without any RoleBinding')
    await client.resource(resources.roles).create({ metadata, rules: [{ apiGroups: [''], resources: ['configmaps'], verbs: ['update'] }] })
    await bindings.create({
      metadata,
      roleRef: { apiGroup: 'rbac.authorization.k8s.io', kind: 'Role', name: metadata.name },
      subjects: [{ kind: 'ServiceAccount', name: testAccount, namespace }],
    })
    await eventually(context, propagationMs, async () => ((await isAllowed(context, 'update')) ? undefined : 'a RoleBinding has no effect'))
    if (await isAllowed(context, 'delete')) throw new Error('a Role that allows only updates also allows deletion')
    await bindings.delete(namespace, metadata.name)
    await eventually(context, propagationMs, async () =>
      (await isAllowed(context, 'update')) ? 'a deleted RoleBinding still applies' : undefined,
    )
    return 'a RoleBinding granted only the verb in its Role, until it was deleted'
  },
}

/** Asks the API server's authorizers whether the test ServiceAccount may use the verb on ConfigMaps. */
async function isAllowed({ client, namespace }: CheckContext, verb: string): Promise<boolean> {
  const { status } = await client.resource<SubjectAccessReview>(reviews).create({
    metadata: { namespace },
    spec: {
      user: `system:serviceaccount:${namespace}:${testAccount}`,
      groups: ['system:serviceaccounts', `system:serviceaccounts:${namespace}`, 'system:authenticated'],
      resourceAttributes: { namespace, verb, resource: 'configmaps' },
    },
  })
  return status?.allowed ?? false
}
