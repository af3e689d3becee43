import { expect, it } from 'vitest'
import type { ConfigMap } from '../../../api/types/core-v1.js'
import type { Role, RoleBinding } from '../../../api/types/rbac-v1.js'
import { resources } from '../../../client/resources.js'
import { restClient } from '../../../client/rest-client.js'
import { makeApiServer } from '../../../client/testdata/api-server.js'

it("changing owners needs the delete permission, and blockOwnerDeletion needs access to the owner's finalizers", async () => {
  const server = makeApiServer({ admission: { enable: ['OwnerReferencesPermissionEnforcement'] } })
  await server.start()
  const admin = restClient(server.transport({ name: 'admin', groups: ['system:masters'] }))
  const metadata = { name: 'maker', namespace: 'default' }
  const rule = (verbs: string[], resource: string) => ({ apiGroups: [''], resources: [resource], verbs })
  await admin.resource<Role>(resources.roles).create({ metadata, rules: [rule(['create', 'patch'], 'configmaps')] })
  await admin.resource<RoleBinding>(resources.roleBindings).create({
    metadata,
    subjects: [{ apiGroup: 'rbac.authorization.k8s.io', kind: 'User', name: 'tom' }],
    roleRef: { apiGroup: 'rbac.authorization.k8s.io', kind: 'Role', name: 'maker' },
  })
  const { uid = '' } = (await admin.resource(resources.configMaps).create({ metadata: { name: 'owner', namespace: 'default' } })).metadata
  const owned = (kind: string, blockOwnerDeletion: boolean): ConfigMap => ({
    metadata: {
      name: 'owned',
      namespace: 'default',
      ownerReferences: [{ apiVersion: 'v1', kind, name: 'owner', uid, blockOwnerDeletion }],
    },
  })
  const maps = restClient(server.transport({ name: 'tom', groups: [] })).resource<ConfigMap>(resources.configMaps)
  await expect(maps.create(owned('ConfigMap', true))).rejects.toThrow("a resource you can't set finalizers on: , <nil>")
  await expect(maps.create(owned('Nothing', true))).rejects.toThrow('cannot find RESTMapping for APIVersion v1 Kind Nothing')
  await maps.create(owned('ConfigMap', false))
  const disown = () => maps.patch('default', 'owned', { type: 'merge', body: { metadata: { ownerReferences: null } } })
  await expect(disown()).rejects.toThrow("cannot set an ownerRef on a resource you can't delete: , <nil>")
  await admin.resource<Role>(resources.roles).update({ metadata, rules: [rule(['create', 'patch', 'delete'], 'configmaps')] })
  await disown()
  await server.stop()
})
