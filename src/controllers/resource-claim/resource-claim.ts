/**
 * Creates ResourceClaims from the templates in pod specs, reserves claims for pods that bypassed the scheduler, and releases the claims of
 * finished pods.
 */
import { keyOf, type KubeObject } from '../../api/object.js'
import { ignoreNotFound } from '../../api/status.js'
import type { Pod, PodResourceClaim, PodResourceClaimStatus } from '../../api/types/core-v1.js'
import type { ResourceClaim, ResourceClaimConsumerReference, ResourceClaimTemplate } from '../../api/types/resource-v1.js'
import { allocationFinalizer } from '../../api/well-known.js'
import { messageOf } from '../../base/errors.js'
import { resources } from '../../client/resources.js'
import { applyStatus } from '../common/apply-status.js'
import { controllerOf } from '../../api/owner.js'
import { isNamespaceTerminatingError } from '../common/namespaces.js'
import type { Controller, View } from '../controller.js'
import { claimFromTemplate, claimMadeFor, claimNames, consumerOf, isPodDone, remainingReservations } from './claims.js'

const ownerIndex = 'claimOwner'
const podsByClaim = 'podsByResourceClaim'
const podsByTemplate = 'podsByResourceClaimTemplate'
/** Keys: "pod/NAMESPACE/NAME" and "claim/NAMESPACE/NAME". */
const podKey = (pod: KubeObject): string => `pod/${keyOf(pod)}`
const claimKeys = (pod: Pod): readonly string[] => claimNames(pod).map((name) => `claim/${pod.metadata.namespace}/${name}`)

export function resourceClaimController(): Controller {
  /**
   * Newly created ResourceClaims, by pod UID and entry, until they reach the cache. Their names are generated, so the API server would
   * accept a duplicate.
   */
  const made = new Map<string, ResourceClaim>()
  return {
    name: 'resourceclaim-controller',
    eventSource: 'resource_claim',
    workers: 10,
    watches: [
      { resource: resources.pods, toKeys: (object, view, change) => keysOfPod(object as Pod, view, change) },
      {
        resource: resources.resourceClaims,
        toKeys: (object, view, change) => [
          `claim/${keyOf(object)}`,
          ...(change === 'delete' ? view.lister<Pod>(resources.pods).by(podsByClaim, keyOf(object)).map(podKey) : []),
        ],
      },
      {
        resource: resources.resourceClaimTemplates,
        toKeys: (object, view, change) =>
          change === 'add' ? view.lister<Pod>(resources.pods).by(podsByTemplate, keyOf(object)).map(podKey) : [],
      },
    ],
    start(view) {
      view.informer<ResourceClaim>(resources.resourceClaims).addIndex(ownerIndex, (claim) => {
        const owner = controllerOf(claim)
        return owner?.kind === 'Pod' ? [owner.uid] : []
      })
      const pods = view.informer<Pod>(resources.pods)
      pods.addIndex(podsByClaim, (pod) => claimNames(pod).map((name) => `${pod.metadata.namespace}/${name}`))
      pods.addIndex(podsByTemplate, ({ metadata, spec }) =>
        (spec?.resourceClaims ?? []).flatMap(({ resourceClaimTemplateName: name }) => (name ? [`${metadata.namespace}/${name}`] : [])),
      )
    },
    async reconcile(key, view) {
      const slash = key.indexOf('/')
      const name = key.slice(slash + 1)
      if (key.startsWith('pod/')) await syncPod(name, view, made)
      else await syncClaim(name, view)
    },
  }
}

function keysOfPod(pod: Pod, view: View, change: string): readonly string[] {
  if (change !== 'delete' && !isPodDone(pod)) return pod.spec?.resourceClaims?.length ? [podKey(pod)] : []
  const made = view.lister<ResourceClaim>(resources.resourceClaims).by(ownerIndex, pod.metadata.uid ?? '')
  return [...claimKeys(pod), ...made.map((claim) => `claim/${keyOf(claim)}`)]
}

type CreatedClaims = Map<string, ResourceClaim>

async function syncPod(key: string, view: View, made: CreatedClaims): Promise<void> {
  const pod = view.lister<Pod>(resources.pods).get(key)
  if (!pod || pod.metadata.deletionTimestamp || isPodDone(pod)) return
  const statuses: PodResourceClaimStatus[] = []
  for (const entry of pod.spec?.resourceClaims ?? []) {
    if (!entry.resourceClaimTemplateName) continue
    try {
      const name = await ensureClaim(pod, entry, view, made)
      if (name !== undefined) statuses.push({ name: entry.name, resourceClaimName: name })
    } catch (error) {
      if (isNamespaceTerminatingError(error)) return
      const about = { ...pod, apiVersion: 'v1', kind: 'Pod' }
      view.events.event(about, 'Warning', 'FailedResourceClaimCreation', `PodResourceClaim ${entry.name}: ${messageOf(error)}`)
      throw error
    }
  }
  if (statuses.length > 0) await writeStatuses(pod, statuses, view)
  if (pod.spec?.nodeName) for (const name of claimNames(pod)) await reserve(pod, name, view)
}

/** Finds or creates the entry's ResourceClaim and returns its name. Returns undefined if the pod's status already lists an existing one. */
async function ensureClaim(pod: Pod, entry: PodResourceClaim, view: View, made: CreatedClaims): Promise<string | undefined> {
  const { namespace = '', uid = '' } = pod.metadata
  const claims = view.lister<ResourceClaim>(resources.resourceClaims)
  const recorded = pod.status?.resourceClaimStatuses?.find(({ name }) => name === entry.name)?.resourceClaimName
  if (recorded !== undefined && claims.get(`${namespace}/${recorded}`)) return undefined
  const key = `${uid}/${entry.name}`
  const cached = claimMadeFor(pod, entry, claims.by(ownerIndex, uid))
  if (cached) return cached.metadata.name
  forgetSeen(made, Number(view.informer(resources.resourceClaims).resourceVersion))
  const unseen = made.get(key)
  if (unseen) return unseen.metadata.name
  const templateName = entry.resourceClaimTemplateName ?? ''
  const template = view.lister<ResourceClaimTemplate>(resources.resourceClaimTemplates).get(`${namespace}/${templateName}`)
  if (!template)
    throw new Error(`resource claim template "${templateName}": resourceclaimtemplate.resource.k8s.io "${templateName}" not found`)
  const claim = await view.client.resource<ResourceClaim>(resources.resourceClaims).create(claimFromTemplate(pod, entry, template))
  made.set(key, claim)
  return claim.metadata.name
}

/** Drops the entries that have reached the cache. They are in write order, so the scan stops at the first newer one. */
function forgetSeen(made: CreatedClaims, reached: number): void {
  for (const [key, { metadata }] of made) {
    if (Number(metadata.resourceVersion) > reached) return
    made.delete(key)
  }
}

/** Writes the new statuses together with the existing ones, because server-side apply would remove omitted entries. */
async function writeStatuses(pod: Pod, added: readonly PodResourceClaimStatus[], view: View): Promise<void> {
  const { namespace, name, uid } = pod.metadata
  const recorded = (pod.status?.resourceClaimStatuses ?? []).filter((old) => !added.some((each) => each.name === old.name))
  const status = { resourceClaimStatuses: [...recorded, ...added] }
  const applied = { apiVersion: 'v1', kind: 'Pod', metadata: { namespace, name, uid }, status }
  await ignoreNotFound(applyStatus(view.client, resources.pods, applied, 'ResourceClaimController'))
}

/** Reserves an allocated ResourceClaim for a pod that bypassed the scheduler. */
async function reserve(pod: Pod, name: string, view: View): Promise<void> {
  const claim = view.lister<ResourceClaim>(resources.resourceClaims).get(`${pod.metadata.namespace}/${name}`)
  const reservedFor = claim?.status?.reservedFor ?? []
  if (!claim?.status?.allocation || reservedFor.some(({ uid }) => uid === pod.metadata.uid)) return
  const status = { ...claim.status, reservedFor: [...reservedFor, consumerOf(pod)] }
  await view.client.resource<ResourceClaim>(resources.resourceClaims).updateStatus({ ...claim, status })
}

async function syncClaim(key: string, view: View): Promise<void> {
  const found = view.lister<ResourceClaim>(resources.resourceClaims).get(key)
  if (!found) return
  const resource = view.client.resource<ResourceClaim>(resources.resourceClaims)
  const gone = await goneConsumers(found, view)
  const reservedFor = remainingReservations(found, ({ uid }) => gone.has(uid))
  const isFree = reservedFor.length === 0
  const hasReleasedConsumer = reservedFor.length < (found.status?.reservedFor?.length ?? 0)
  const isScheduled = found.metadata.finalizers?.includes(allocationFinalizer) ?? false
  // The scheduler adds its finalizer before it writes the allocation, so do not deallocate a claim that was never reserved.
  const shouldDeallocate = isFree && isScheduled && (hasReleasedConsumer || found.metadata.deletionTimestamp !== undefined)
  let claim = found
  if (hasReleasedConsumer || (shouldDeallocate && found.status?.allocation)) {
    const { allocation, reservedFor: _, ...status } = found.status ?? {}
    const rest = { ...(isFree ? {} : { reservedFor }), ...(allocation && !shouldDeallocate ? { allocation } : {}) }
    claim = await resource.updateStatus({ ...found, status: { ...status, ...rest } })
  }
  if (shouldDeallocate) {
    const finalizers = claim.metadata.finalizers?.filter((each) => each !== allocationFinalizer) ?? []
    claim = await resource.update({ ...claim, metadata: { ...claim.metadata, finalizers } })
  }
  if (isFree && isOfDonePod(claim, view)) {
    const { namespace = '', name = '', uid } = claim.metadata
    await ignoreNotFound(resource.delete(namespace, name, { preconditions: { uid } }))
  }
}

/** Returns the UIDs of the consumer pods that are finished or deleted. A cache miss is confirmed with a live read. */
async function goneConsumers(claim: ResourceClaim, view: View): Promise<ReadonlySet<string>> {
  const gone = new Set<string>()
  for (const consumer of claim.status?.reservedFor ?? []) {
    if (consumer.apiGroup || consumer.resource !== 'pods') continue
    const pod = await podOf(claim, consumer, view)
    if (!pod || isPodDone(pod)) gone.add(consumer.uid)
  }
  return gone
}

async function podOf(claim: ResourceClaim, { name, uid }: ResourceClaimConsumerReference, view: View): Promise<Pod | undefined> {
  const { namespace = '' } = claim.metadata
  const cached = view.lister<Pod>(resources.pods).get(`${namespace}/${name}`)
  if (cached?.metadata.uid === uid) return cached
  const live = await ignoreNotFound(view.client.resource<Pod>(resources.pods).get(namespace, name))
  return live?.metadata.uid === uid ? live : undefined
}

/**
 * Returns whether the owning pod has finished or been replaced. Its ResourceClaim is then deleted without waiting for garbage collection.
 */
function isOfDonePod(claim: ResourceClaim, view: View): boolean {
  const owner = controllerOf(claim)
  if (owner?.kind !== 'Pod') return false
  const pod = view.lister<Pod>(resources.pods).get(`${claim.metadata.namespace}/${owner.name}`)
  return pod !== undefined && (pod.metadata.uid !== owner.uid || isPodDone(pod))
}
