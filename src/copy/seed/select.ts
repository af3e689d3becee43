/** Leaves out the objects that belong to the source's own control plane, that would make a copy call the source, or that it cannot store. */
import { keyOf, type UnknownObject } from '../../api/object.js'
import type { APIService } from '../../api/types/apiregistration-v1.js'
import type { Subject } from '../../api/types/rbac-v1.js'
import type { ClusterCopy } from '../copy.js'
import { effectOfObject } from '../omissions.js'
import { Gaps } from '../read/gaps.js'
import { isControlPlaneLease } from '../read/regenerated.js'
import { typeOf } from './draft.js'
import { storePrefixes } from './write.js'

/** The copy's control plane creates its own objects of these types, or must not act on the source's. */
const controlPlaneTypes = new Set([
  'v1/ComponentStatus',
  'certificates.k8s.io/v1/CertificateSigningRequest',
  'flowcontrol.apiserver.k8s.io/v1/FlowSchema',
  'flowcontrol.apiserver.k8s.io/v1/PriorityLevelConfiguration',
  'networking.k8s.io/v1/IPAddress',
])
const controlPlaneObjects = new Set([
  'Endpoints default/kubernetes',
  'EndpointSlice default/kubernetes',
  'ConfigMap kube-public/cluster-info',
  'ConfigMap kube-system/extension-apiserver-authentication',
  'ConfigMap kube-system/kubelet-config',
])
const apiServiceType = 'apiregistration.k8s.io/v1/APIService'
const rbacVersion = 'rbac.authorization.k8s.io/v1'

/** Returns the copy without those objects, and with a Gap for the ones that a user could miss. */
export function selectObjects(copy: ClusterCopy): ClusterCopy {
  const prefixes = storePrefixes(copy.objects)
  const gaps = new Gaps()
  const select = (all: readonly UnknownObject[], reasonOf: (object: UnknownObject) => string | undefined): UnknownObject[] =>
    all.flatMap((object) => {
      // Only an export can have the source's own roles. A manifest with such a name or label asks for a change.
      const isRequested = object.apiVersion === rbacVersion && !object.metadata.uid
      if (isOfControlPlane(object) && !isRequested) return []
      const { kind = '' } = object
      const reason = reasonOf(object)
      if (!reason) return withoutConversionWebhook(object)
      gaps.add(kind, `The copy leaves out these objects of kind ${kind}`, keyOf(object), reason, effectOfObject(object))
      return []
    })
  const noCrd = 'The source has no stored CRD for this kind. To load such objects, export their CRD too.'
  const objects = select(copy.objects, (object) => (prefixes.has(typeOf(object)) ? objectionTo(object) : noCrd))
  const manifests = select(copy.manifests, objectionTo)
  return { ...copy, objects, manifests, gaps: [...copy.gaps, ...gaps.list()] }
}

function isOfControlPlane(object: UnknownObject): boolean {
  const { name = '', labels } = object.metadata
  if (typeOf(object) === apiServiceType) return !(object as APIService).spec?.service
  if (typeOf(object) === 'v1/Secret') return object.type === 'bootstrap.kubernetes.io/token'
  if (typeOf(object) === 'coordination.k8s.io/v1/Lease') return isControlPlaneLease(object)
  if (object.apiVersion === rbacVersion) return labels?.['kubernetes.io/bootstrapping'] !== undefined || /^(kubeadm|quorate):/.test(name)
  return controlPlaneTypes.has(typeOf(object)) || controlPlaneObjects.has(`${object.kind} ${keyOf(object)}`)
}

/** Returns the reason to leave out the object, if there is one. */
function objectionTo(object: UnknownObject): string | undefined {
  if (typeOf(object) === apiServiceType) return 'A copy does not call aggregated API servers.'
  if (isOfControlPlane(object)) return "The copy's control plane has its own roles and bindings. Change them with kubectl."
  const subjects = object.apiVersion === rbacVersion && Array.isArray(object.subjects) ? (object.subjects as Subject[]) : []
  const isPublic = subjects.some(({ name }) => name === 'system:anonymous' || name === 'system:unauthenticated')
  return isPublic ? 'A copy grants no permissions to unauthenticated users.' : undefined
}

function withoutConversionWebhook(object: UnknownObject): UnknownObject {
  if (typeOf(object) !== 'apiextensions.k8s.io/v1/CustomResourceDefinition') return object
  return { ...object, spec: { ...(object.spec as object), conversion: { strategy: 'None' } } }
}
