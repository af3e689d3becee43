import type { UnknownObject } from '../../../api/object.js'
import { isMirrorPod } from '../../../api/pods/pod-state.js'
import { notFound } from '../../../api/status.js'
import type { CertificateSigningRequest } from '../../../api/types/certificates-v1.js'
import type { Node, PersistentVolumeClaim, Pod } from '../../../api/types/core-v1.js'
import { nodeLeaseNamespace } from '../../../api/well-known.js'
import { resources } from '../../../client/resources.js'
import { readRequest } from '../../../pki/signing-requests.js'
import { boundNode, userName } from '../../authn/service-account/claims.js'
import { nodeNameOf } from '../../authz/node/identity.js'
import { sameJson } from '../../../api/same-json.js'
import type { AdmissionPlugin, AdmissionRequest } from '../admission.js'
import { type AdmissionDeps, nameOf, admissionForbidden, resourceText } from '../plugin.js'
import { checkTokenRequest } from './token.js'
import { forbiddenLabels } from './labels.js'
import { checkMirrorPodReferences } from './mirror-pod-references.js'
import { checkPodCertificateRequest } from './pod-certificate.js'

/** Resources that are checked only on creation, because the relevant fields are immutable. */
const createdOnly = new Set(['certificatesigningrequests.certificates.k8s.io'])

type Rule = (node: string, request: AdmissionRequest) => void | Promise<void>

/** Limits a kubelet's writes to its own Node, its mirror pods, the status of its pods and related objects. */
export function nodeRestriction({ access, authorizer }: AdmissionDeps): AdmissionPlugin {
  const pods = access.lister<Pod>(resources.pods)
  const nodes = access.lister<Node>(resources.nodes)
  const ownName =
    (what: string): Rule =>
    (node, request) => {
      if (nameOf(request) !== node)
        throw admissionForbidden(request, `node "${node}" is not allowed to access ${what} "${nameOf(request)}"`)
    }
  const rules = new Map<string, Rule>([
    ['pods', (node, request) => onPod(node, request, nodes)],
    ['pods/status', onPodStatus],
    ['pods/eviction', (node, request) => onEviction(node, request, pods)],
    ['certificatesigningrequests.certificates.k8s.io', onCertificateRequest],
    ['podcertificaterequests.certificates.k8s.io', (node, request) => checkPodCertificateRequest({ access, authorizer }, node, request)],
    ['nodes', onNode],
    ['nodes/status', onNode],
    ['persistentvolumeclaims/status', onClaimStatus],
    ['serviceaccounts/token', (node, request) => checkTokenRequest({ access, authorizer }, node, request)],
    ['leases.coordination.k8s.io', onLease],
    ['csinodes.storage.k8s.io', ownName('CSINode')],
    ['resourceslices.resource.k8s.io', onResourceSlice],
  ])
  return {
    name: 'NodeRestriction',
    handles(operation, resource, subresource) {
      const text = resourceText(resource, subresource)
      return rules.has(text) && (operation === 'CREATE' || !createdOnly.has(text))
    },
    // As upstream, this runs before validation, so a forbidden write gets 403 instead of a validation error.
    mutate(request) {
      const node = nodeNameOf(request.user)
      if (node === undefined) return checkPodNetwork(request)
      if (node === '') throw admissionForbidden(request, `could not determine node from user "${request.user.name}"`)
      return rules.get(resourceText(request.resource, request.subresource))?.(node, request)
    },
  }
}

const podNetworkUser = userName('kube-system', 'quorate-network')

/** RBAC must let Quorate's pod network patch the status of every Node. Each of its agents needs only the Node in its token. */
function checkPodNetwork(request: AdmissionRequest): void {
  if (request.user.name !== podNetworkUser || resourceText(request.resource, request.subresource) !== 'nodes/status') return
  const node = boundNode(request.user.extra)
  if (node !== undefined && node !== nameOf(request))
    throw admissionForbidden(request, `the pod network of node "${node}" is not allowed to modify node "${nameOf(request)}"`)
}

const podOf = (object: UnknownObject | undefined) => object as unknown as Pod | undefined

function onPod(node: string, request: AdmissionRequest, nodes: { get(key: string): Node | undefined }): void {
  if (request.operation === 'DELETE') {
    const pod = podOf(request.oldObject)
    if (pod && pod.spec?.nodeName !== node)
      throw admissionForbidden(request, `node "${node}" can only delete pods with spec.nodeName set to itself`)
    return
  }
  if (request.operation !== 'CREATE')
    throw admissionForbidden(request, `unexpected operation "${request.operation}", node "${node}" can only create and delete mirror pods`)
  const pod = podOf(request.object)
  if (!pod) return
  if (!isMirrorPod(pod))
    throw admissionForbidden(
      request,
      `pod does not have "kubernetes.io/config.mirror" annotation, node "${node}" can only create mirror pods`,
    )
  if (pod.spec?.nodeName !== node) throw admissionForbidden(request, `node "${node}" can only create pods with spec.nodeName set to itself`)
  checkMirrorPodOwner(node, request, pod, nodes)
  checkMirrorPodReferences(node, request, pod)
}

/** Requires that a mirror pod is owned by its Node, so that it is garbage collected with the Node. */
function checkMirrorPodOwner(node: string, request: AdmissionRequest, pod: Pod, nodes: { get(key: string): Node | undefined }): void {
  const refuse = (why: string) => admissionForbidden(request, `node "${node}" can only create pods with ${why}`)
  const [owner, ...more] = pod.metadata.ownerReferences ?? []
  if (!owner || more.length > 0) throw refuse('a single owner reference set to itself')
  if (owner.apiVersion !== 'v1' || owner.kind !== 'Node' || owner.name !== node) throw refuse('an owner reference set to itself')
  if (owner.controller !== true) throw refuse('an owner reference with controller set to true')
  if (owner.blockOwnerDeletion === true) throw refuse('an owner reference that does not set blockOwnerDeletion')
  const known = nodes.get(node)
  if (!known) throw notFound({ group: '', resource: 'node' }, node)
  if (known.metadata.uid !== owner.uid) throw refuse('an owner reference with the UID of its Node')
}

function onPodStatus(node: string, request: AdmissionRequest): void {
  if (request.operation !== 'UPDATE') throw admissionForbidden(request, `unexpected operation "${request.operation}"`)
  const [pod, old] = [podOf(request.object), podOf(request.oldObject)]
  if (old?.spec?.nodeName !== node)
    throw admissionForbidden(request, `node "${node}" can only update pod status for pods with spec.nodeName set to itself`)
  if (!sameJson(pod?.metadata.labels ?? {}, old.metadata.labels ?? {}))
    throw admissionForbidden(request, `node "${node}" cannot update labels through pod status`)
  if (!sameJson(pod?.status?.resourceClaimStatuses ?? [], old.status?.resourceClaimStatuses ?? []))
    throw admissionForbidden(request, `node "${node}" cannot update resource claim statuses`)
  if (!sameJson(pod?.status?.extendedResourceClaimStatus, old.status?.extendedResourceClaimStatus))
    throw admissionForbidden(request, `node "${node}" cannot update extended resource claim status`)
}

function onEviction(node: string, request: AdmissionRequest, pods: { get(key: string): Pod | undefined }): void {
  const name = nameOf(request)
  const pod = pods.get(`${request.namespace}/${name}`)
  // Upstream's listers use the singular "pod" in this error.
  if (!pod) throw notFound({ group: '', resource: 'pod' }, name)
  if (pod.spec?.nodeName !== node) throw admissionForbidden(request, `node ${node} can only evict pods with spec.nodeName set to itself`)
}

function onNode(node: string, request: AdmissionRequest): void {
  if (nameOf(request) !== node) throw admissionForbidden(request, `node "${node}" is not allowed to modify node "${nameOf(request)}"`)
  const now = request.object as unknown as Node | undefined
  const old = request.oldObject as unknown as Node | undefined
  if (request.operation === 'CREATE' && now?.spec?.configSource)
    throw admissionForbidden(request, `node "${node}" is not allowed to create pods with a non-nil configSource`)
  if (request.operation === 'UPDATE') {
    if (now?.spec?.configSource && !sameJson(now.spec.configSource, old?.spec?.configSource))
      throw admissionForbidden(request, `node "${node}" is not allowed to update configSource to a new non-nil configSource`)
    // A node that could remove its own taints could attract pods that are not meant for it.
    if (!sameJson(now?.spec?.taints ?? [], old?.spec?.taints ?? []))
      throw admissionForbidden(request, `node "${node}" is not allowed to modify taints`)
    if (!sameJson(now?.metadata.ownerReferences ?? [], old?.metadata.ownerReferences ?? []))
      throw admissionForbidden(request, `node "${node}" is not allowed to modify ownerReferences`)
  }
  if (request.operation === 'DELETE') return
  const labels = forbiddenLabels(now?.metadata.labels, old?.metadata.labels)
  if (labels.length > 0) throw admissionForbidden(request, `is not allowed to modify labels: ${labels.join(', ')}`)
}

const kubeletSigners = new Set(['kubernetes.io/kubelet-serving', 'kubernetes.io/kube-apiserver-client-kubelet'])

/** Requires the node's own name in a CSR for a kubelet signer, because those certificates identify a node. */
function onCertificateRequest(node: string, request: AdmissionRequest): void {
  const { spec } = request.object as unknown as CertificateSigningRequest
  if (!kubeletSigners.has(spec?.signerName ?? '')) return
  let commonName: string
  try {
    ;({ commonName } = readRequest(atob(spec.request)))
  } catch (error) {
    throw admissionForbidden(request, `unable to parse csr: ${(error as Error).message}`)
  }
  if (commonName !== `system:node:${node}`) throw admissionForbidden(request, `can only create a node CSR with CN=system:node:${node}`)
}

function onClaimStatus(node: string, request: AdmissionRequest): void {
  const strip = (object: UnknownObject | undefined) => {
    const { metadata, status, ...rest } = object as unknown as PersistentVolumeClaim
    const { capacity: _, conditions: __, allocatedResources: ___, allocatedResourceStatuses: ____, ...others } = status ?? {}
    const { managedFields: _____, resourceVersion: ______, ...meta } = metadata
    return { ...rest, metadata: meta, status: others }
  }
  if (request.operation !== 'UPDATE') throw admissionForbidden(request, `unexpected operation "${request.operation}"`)
  if (!sameJson(strip(request.object), strip(request.oldObject)))
    throw admissionForbidden(request, `node "${node}" is not allowed to update fields other than status.quantity and status.conditions`)
}

function onLease(node: string, request: AdmissionRequest): void {
  if (request.namespace !== nodeLeaseNamespace)
    throw admissionForbidden(request, `can only access leases in the "kube-node-lease" system namespace`)
  if (nameOf(request) !== node) throw admissionForbidden(request, 'can only access node lease with the same name as the requesting node')
}

function onResourceSlice(node: string, request: AdmissionRequest): void {
  const of = (object: UnknownObject | undefined) => (object?.['spec'] as { nodeName?: string } | undefined)?.nodeName
  const object = request.operation === 'DELETE' ? request.oldObject : request.object
  if (object && of(object) !== node)
    throw admissionForbidden(
      request,
      `can only ${request.operation === 'DELETE' ? 'delete' : 'create'} ResourceSlice with the same NodeName as the requesting node`,
    )
}
