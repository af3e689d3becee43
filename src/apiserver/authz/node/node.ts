import { keyOf } from '../../../api/object.js'
import type { PersistentVolume, Pod } from '../../../api/types/core-v1.js'
import type { PolicyRule } from '../../../api/types/rbac-v1.js'
import type { ResourceSlice } from '../../../api/types/resource-v1.js'
import type { VolumeAttachment } from '../../../api/types/storage-v1.js'
import { nodeLeaseNamespace } from '../../../api/well-known.js'
import { resources } from '../../../client/resources.js'
import type { ServerAccess } from '../../access.js'
import type { Attributes, Authorizer, Decision } from '../authorizer.js'
import { requiresFieldValue } from '../selectors.js'
import { compileRule, ruleAllows } from '../rbac/rule.js'
import { nodeNameOf } from './identity.js'
import { NodeReferences, type ReferencedResource } from './references.js'
import type { PodCertificateRequest } from '../../../api/types/certificates-v1.js'

type Resource = NonNullable<Attributes['resource']>
type Rule = (node: string, asked: Attributes, of: Resource) => Decision

export interface NodeAuthorizer extends Authorizer {
  synced(): Promise<void>
  stop(): void
}

const allow: Decision = { outcome: 'allow', reason: '' }
const noOpinion = (reason: string): Decision => ({ outcome: 'no opinion', reason })

/**
 * Lets a kubelet read the objects that its pods use and write its own objects (KEP-279, and KEP-4601 for selectors). Other requests fall
 * back to `nodeRules`, the rules of the ClusterRole system:node.
 */
export function nodeAuthorizer(access: ServerAccess, nodeRules: readonly PolicyRule[]): NodeAuthorizer {
  const references = new NodeReferences()
  const pods = access.lister<Pod>(resources.pods)
  const volumes = access.lister<PersistentVolume>(resources.persistentVolumes)
  const attachments = access.lister<VolumeAttachment>(resources.volumeAttachments)
  const slices = access.lister<ResourceSlice>(resources.resourceSlices)
  const certificateRequests = access.lister<PodCertificateRequest>(resources.podCertificateRequests)
  const stops = [
    pods.onChange((key, pod, old) => {
      if (!old || !pod || changesReferences(pod, old)) references.setPod(key, pod)
    }),
    volumes.onChange((key, volume) => references.setVolume(key, volume)),
  ]
  for (const pod of pods.list()) references.setPod(keyOf(pod), pod)
  for (const volume of volumes.list()) references.setVolume(keyOf(volume), volume)

  const compiled = nodeRules.map(compileRule)
  const byRules = (asked: Attributes): Decision => (compiled.some((rule) => ruleAllows(rule, asked)) ? allow : noOpinion(''))
  const rules = rulesOf({ references, pods, attachments, slices, certificateRequests, byRules })
  return {
    name: 'Node',
    authorize(asked) {
      const node = nodeNameOf(asked.user)
      if (node === undefined) return noOpinion('')
      if (node === '') return noOpinion(`unknown node for user ${JSON.stringify(asked.user.name)}`)
      const of = asked.resource
      const rule = of && rules.get(of.group ? `${of.resource}.${of.group}` : of.resource)
      return rule ? rule(node, asked, of) : byRules(asked)
    },
    rulesFor(user) {
      const isNode = nodeNameOf(user) !== undefined
      const evaluationError = 'node authorizer does not support user rule resolution'
      return { resourceRules: [], nonResourceRules: [], incomplete: isNode, ...(isNode ? { evaluationError } : {}) }
    },
    async synced() {
      await Promise.all([pods.synced(), volumes.synced(), attachments.synced(), slices.synced(), certificateRequests.synced()])
    },
    stop() {
      for (const stop of stops) stop()
    },
  }
}

/** Returns true if an update can change the objects that a pod references. This skips most of the frequent status updates. */
function changesReferences(pod: Pod, old: Pod): boolean {
  return (
    pod.metadata.uid !== old.metadata.uid ||
    pod.spec?.nodeName !== old.spec?.nodeName ||
    pod.spec?.ephemeralContainers?.length !== old.spec?.ephemeralContainers?.length ||
    JSON.stringify(pod.status?.resourceClaimStatuses) !== JSON.stringify(old.status?.resourceClaimStatuses) ||
    pod.status?.extendedResourceClaimStatus?.resourceClaimName !== old.status?.extendedResourceClaimStatus?.resourceClaimName
  )
}

interface RuleDeps {
  readonly references: NodeReferences
  readonly pods: { get(key: string): Pod | undefined }
  readonly attachments: { get(key: string): VolumeAttachment | undefined }
  readonly slices: { get(key: string): ResourceSlice | undefined }
  readonly certificateRequests: { get(key: string): PodCertificateRequest | undefined }
  readonly byRules: (asked: Attributes) => Decision
}

const reading = new Set(['get', 'list', 'watch'])
const noRelation = (node: string) => noOpinion(`no relationship found between node '${node}' and this object`)

function rulesOf({ references, pods, attachments, slices, certificateRequests, byRules }: RuleDeps): ReadonlyMap<string, Rule> {
  const used = (resource: ReferencedResource) => (node: string, of: Resource) =>
    references.uses(node, resource, `${of.namespace}/${of.name}`) ? allow : noRelation(node)
  const whole =
    (verbs: ReadonlySet<string>, check: (node: string, of: Resource) => Decision): Rule =>
    (node, asked, of) => {
      if (!verbs.has(asked.verb)) return noOpinion(`can only read resources of this type`)
      if (of.subresource !== '') return noOpinion(`cannot read subresource`)
      if (of.name === '') return noOpinion('No Object name found')
      return check(node, of)
    }
  const get = new Set(['get'])
  const claim = whole(get, used('persistentvolumeclaims'))
  return new Map<string, Rule>([
    ['secrets', whole(reading, used('secrets'))],
    ['configmaps', whole(reading, used('configmaps'))],
    ['resourceclaims.resource.k8s.io', whole(get, used('resourceclaims'))],
    [
      'persistentvolumeclaims',
      (node, asked, of) => {
        if (of.subresource !== 'status') return claim(node, asked, of)
        if (!['update', 'patch'].includes(asked.verb)) return noOpinion('can only get/update/patch this type')
        return of.name === '' ? noOpinion('No Object name found') : used('persistentvolumeclaims')(node, of)
      },
    ],
    ['persistentvolumes', whole(get, (node, of) => (references.usesVolume(node, of.name) ? allow : noRelation(node)))],
    [
      'volumeattachments.storage.k8s.io',
      whole(get, (node, of) => (attachments.get(of.name)?.spec?.nodeName === node ? allow : noRelation(node))),
    ],
    [
      'serviceaccounts',
      (node, asked, of) => {
        const permitted = of.subresource === 'token' ? asked.verb === 'create' : of.subresource === '' && asked.verb === 'get'
        if (!permitted) return noOpinion('can only get service accounts and create their tokens')
        return of.name === '' ? noOpinion('No Object name found') : used('serviceaccounts')(node, of)
      },
    ],
    ['leases.coordination.k8s.io', ownLease],
    ['csinodes.storage.k8s.io', ownCsiNode],
    ['resourceslices.resource.k8s.io', ownSlices(slices)],
    ['podcertificaterequests.certificates.k8s.io', ownCertificateRequests(certificateRequests)],
    ['nodes', (node, asked, of) => ownNode(node, asked, of, byRules)],
    ['pods', (node, asked, of) => ownPod(node, asked, of, pods, byRules)],
  ])
}

const ownLease: Rule = (node, asked, of) => {
  if (!['get', 'create', 'update', 'patch', 'delete'].includes(asked.verb))
    return noOpinion('can only get, create, update, patch, or delete a node lease')
  if (of.namespace !== nodeLeaseNamespace) return noOpinion(`can only access leases in the "kube-node-lease" system namespace`)
  // A create request has the name in its body, which NodeRestriction checks.
  return asked.verb === 'create' || of.name === node
    ? allow
    : noOpinion('can only access node lease with the same name as the requesting node')
}

const ownCsiNode: Rule = (node, asked, of) => {
  if (!['get', 'create', 'update', 'patch', 'delete'].includes(asked.verb))
    return noOpinion('can only get, create, update, patch, or delete a CSINode')
  if (of.subresource !== '') return noOpinion('cannot authorize CSINode subresources')
  return asked.verb === 'create' || of.name === node
    ? allow
    : noOpinion('can only access CSINode with the same name as the requesting node')
}

const ownSlices =
  (slices: RuleDeps['slices']): Rule =>
  (node, asked, of) => {
    if (of.subresource !== '') return noOpinion('cannot authorize ResourceSlice subresources')
    // A create request has the node name in its body, which NodeRestriction checks.
    if (asked.verb === 'create') return allow
    if (['get', 'update', 'patch', 'delete'].includes(asked.verb))
      return slices.get(of.name)?.spec?.nodeName === node ? allow : noRelation(node)
    if (!['list', 'watch', 'deletecollection'].includes(asked.verb))
      return noOpinion(
        'only the following verbs are allowed for a ResourceSlice: create, delete, deletecollection, get, list, patch, update, watch',
      )
    return requiresFieldValue(of.fieldSelector, 'spec.nodeName', node)
      ? allow
      : noOpinion('can only list/watch/deletecollection resourceslices with nodeName field selector')
  }

const ownCertificateRequests =
  (requests: RuleDeps['certificateRequests']): Rule =>
  (node, { verb }, of) => {
    if (of.subresource !== '') return noOpinion('nodes may not access the status subresource of PodCertificateRequests')
    // NodeRestriction checks the body of a new request.
    if (verb === 'create') return allow
    if (verb === 'get') return requests.get(`${of.namespace}/${of.name}`)?.spec.nodeName === node ? allow : noRelation(node)
    if (!reading.has(verb)) return noOpinion(`nodes may not ${verb} podcertificaterequests`)
    return requiresFieldValue(of.fieldSelector, 'spec.nodeName', node)
      ? allow
      : noOpinion('can only list/watch podcertificaterequests with nodeName field selector')
  }

function ownNode(node: string, asked: Attributes, of: Resource, byRules: (asked: Attributes) => Decision): Decision {
  // A list or watch that selects one name has that name in its attributes.
  if (reading.has(asked.verb) && of.subresource === '' && of.name !== node)
    return noOpinion(`node '${node}' cannot read ${of.name === '' ? 'all nodes' : `'${of.name}'`}, only its own Node object`)
  return byRules(asked)
}

function ownPod(node: string, asked: Attributes, of: Resource, pods: RuleDeps['pods'], byRules: (asked: Attributes) => Decision): Decision {
  if (of.subresource !== '' || !reading.has(asked.verb)) return byRules(asked)
  if (pods.get(`${of.namespace}/${of.name}`)?.spec?.nodeName === node) return allow
  if (asked.verb === 'get') return noRelation(node)
  return requiresFieldValue(of.fieldSelector, 'spec.nodeName', node)
    ? allow
    : noOpinion(`can only list/watch pods with spec.nodeName field selector`)
}
