/** Builds the objects that the stand-ins need and the source lacks. */
import type { KubeObject, UnknownObject } from '../../api/object.js'
import { simulatedCsiName } from '../../controllers/simulated-csi/simulated-csi.js'
import { stableUid } from '../seed/inferred.js'

/** Returns `object` with a UID and a creation time if `cause` is a stored object, and unchanged if that is a manifest. */
export function addedFor(cause: KubeObject, object: UnknownObject): UnknownObject {
  if (!cause.metadata.uid) return object
  const uid = stableUid(object)
  return { ...object, metadata: { ...object.metadata, uid, creationTimestamp: cause.metadata.creationTimestamp } }
}

const apiGroup = 'rbac.authorization.k8s.io'
const name = `quorate:${simulatedCsiName}`

/** The role is part of the copy, so that the controller's ServiceAccount has no permissions in any other cluster. */
export const controllerPermissions: readonly UnknownObject[] = [
  {
    apiVersion: `${apiGroup}/v1`,
    kind: 'ClusterRole',
    metadata: { name },
    rules: [
      { apiGroups: [''], resources: ['persistentvolumes'], verbs: ['create', 'delete'] },
      { apiGroups: ['storage.k8s.io'], resources: ['volumeattachments/status'], verbs: ['update'] },
    ],
  },
  {
    apiVersion: `${apiGroup}/v1`,
    kind: 'ClusterRoleBinding',
    metadata: { name },
    roleRef: { apiGroup, kind: 'ClusterRole', name },
    subjects: [{ kind: 'ServiceAccount', namespace: 'kube-system', name: simulatedCsiName }],
  },
]
