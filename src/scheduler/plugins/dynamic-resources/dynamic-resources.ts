/**
 * Restricts a pod to the nodes where its ResourceClaims are allocated or can be allocated from ResourceSlices (KEP-4381). It writes the
 * allocations before the pod is bound. It also creates a claim for extended resources that DRA devices provide (KEP-5004).
 */
import { nodeSelectorMatcher, type NodeMatcher } from '../../../api/selectors/node.js'
import type { Node, Pod } from '../../../api/types/core-v1.js'
import type { AllocationResult, ResourceClaim } from '../../../api/types/resource-v1.js'
import { keyOf } from '../../../api/object.js'
import { sameJson } from '../../../api/same-json.js'
import { parseDurationMs } from '../../../base/duration.js'
import { messageOf } from '../../../base/errors.js'
import { warning } from '../../../base/warning.js'
import type { Lister } from '../../../client/informer.js'
import type { PluginDeps } from '../../config/plugin-deps.js'
import type { PodInfo } from '../../cache/pod-info.js'
import { objectHint } from '../../framework/events.js'
import { always, hints, normalize, type Plugin, skip } from '../../framework/plugin.js'
import { failed, isStatus, type NodeStatus, unresolvable } from '../../framework/status.js'
import { allocate, type DeviceSnapshot, alternativesOf, UnusablePoolError } from './allocator.js'
import { hasBindingFailed } from './binding-conditions.js'
import { ClaimBinder } from './claim-binder.js'
import { deallocate, deleteClaim } from './claim-writer.js'
import type { Devices } from './devices.js'
import { type ExtendedClaim, extendedClaims, ownerOfExtendedClaim } from './extended-claim.js'
import { canSkipOperations } from './node-operations.js'

const name = 'DynamicResources'
const notHere = unresolvable(name, 'resourceclaim not available on the node')
const noDevices = unresolvable(name, 'cannot allocate all claims')
const noResource = unresolvable(name, 'cannot fit resource')
const staleClaim = unresolvable(name, 'cannot schedule extended resource claim')
/** The API's limit on consumers per ResourceClaim. */
const consumersMax = 256
/** The API's limit on firstAvailable alternatives. It is also the score of the first alternative. */
const alternativesMax = 8

export interface DynamicResourcesArgs {
  readonly bindingTimeout?: string
}

/** A node's allocations for the pod's unallocated claims. The one for the extended resource claim comes last. */
interface NodeAllocation {
  /** The UIDs of those claims. */
  readonly open: readonly string[]
  readonly allocations: readonly AllocationResult[]
  readonly extended: ExtendedClaim | undefined
}

export function dynamicResources({ bindingTimeout = '600s' }: DynamicResourcesArgs, devices: Devices, deps: PluginDeps): Plugin {
  const { client, clock, logger, random } = deps
  const timeoutMs = parseDurationMs(bindingTimeout) ?? 0
  const binder = new ClaimBinder(devices, deps, timeoutMs)
  const claims = devices.claims.lister
  /** The allocations found in the current cycle, by slot. */
  const found = new Map<number, NodeAllocation>()
  const wantsDevices = ({ requests }: PodInfo) => requests.scalars !== undefined && [...requests.scalars.keys()].some(devices.classOf)

  const checkClaim = (claim: ResourceClaim, { uid }: PodInfo): string | undefined => {
    const { allocation, reservedFor = [] } = claim.status ?? {}
    if (allocation)
      return reservedFor.length >= consumersMax && !reservedFor.some((each) => each.uid === uid) ? 'resourceclaim in use' : undefined
    const { namespace, name: claimName } = claim.metadata
    if (devices.isPending(claim)) return `resource claim ${namespace}/${claimName} is in the process of being allocated`
    const unknown = claim.spec.devices?.requests?.flatMap(alternativesOf).find(({ deviceClassName }) => !devices.hasClass(deviceClassName))
    return unknown && `request ${unknown.name}: device class ${unknown.deviceClassName} does not exist`
  }

  /** Requeue the pod if any claim was deallocated, or if one of its claims was created or changed status. */
  const claimChanged = objectHint<ResourceClaim>((pod, { metadata, status }, before) => {
    const own = claimsOf(pod, claims)
    if (isStatus(own)) return false
    if (before?.status?.allocation && !status?.allocation) return true
    return own.some(({ metadata: { uid } }) => uid === metadata.uid) && !(before && sameJson(status, before.status))
  })

  return {
    name,
    events: hints({
      NodeAdd: always,
      NodeUpdateNodeLabel: always,
      NodeUpdateNodeAllocatable: always,
      NodeUpdateNodeDeclaredFeature: always,
      DeviceClassAdd: always,
      DeviceClassUpdate: always,
      DeviceTaintRuleUpdate: always,
      DeviceTaintRuleDelete: always,
      ResourceSliceAdd: always,
      ResourceSliceUpdate: always,
      ResourceClaimAdd: claimChanged,
      ResourceClaimUpdate: claimChanged,
      ResourceClaimDelete: objectHint<ResourceClaim>((pod, claim) => ownerOfExtendedClaim(claim).includes(pod.uid)),
      PodUpdate: (pod, event) =>
        event.kind === 'PodUpdate' &&
        !sameJson(event.pod.pod.status?.resourceClaimStatuses, event.old.pod.status?.resourceClaimStatuses) &&
        !isStatus(claimsOf(pod, claims)),
    }),
    preEnqueue(pod) {
      const own = claimsOf(pod, claims)
      return isStatus(own) ? own : undefined
    },
    preFilter(pod, { nodes }) {
      found.clear()
      const isExtended = wantsDevices(pod)
      if (!isExtended && !pod.pod.spec?.resourceClaims?.length) return skip
      const own = claimsOf(pod, claims)
      if (isStatus(own)) return own
      for (const claim of own) {
        const problem = checkClaim(claim, pod)
        if (problem) return unresolvable(name, problem)
      }
      // An existing claim is left over from a failed attempt, possibly by another scheduler, and its allocation may be stale.
      if (isExtended && devices.extendedClaimOf(pod.uid)) return { filter: (set) => set.keep(() => staleClaim) }
      const extendedOn = isExtended ? extendedClaims(pod, devices.classOf, random.uuid()) : undefined
      const places = own.flatMap(({ status }): NodeMatcher[] => {
        const selector = status?.allocation?.nodeSelector
        return selector ? [nodeSelectorMatcher(selector)] : []
      })
      const held = own.flatMap(({ status }) => status?.allocation?.devices?.results ?? [])
      const lost = own.some((claim) => claim.status?.allocation && hasBindingFailed(claim, clock.now(), timeoutMs))
      const open = own.filter(({ status }) => !status?.allocation)
      const openUids = uidsOf(open)
      const snapshot = devices.snapshot()
      return {
        filter: (set) =>
          set.keep((slot) => {
            const node = nodes.nodes[slot] as Node
            const extended = extendedOn?.(node)
            if (extended === 'lacking') return noResource
            const wanted = extended ? [...open, extended.claim] : open
            const allocations = wanted.length > 0 ? tryAllocate(wanted, node, snapshot) : []
            if (isStatus(allocations)) return allocations
            found.set(slot, { open: openUids, allocations, extended })
            const isUsable =
              places.every((matches) => matches(node)) && held.every((each) => canSkipOperations(node, each.skipNodeOperations))
            return lost || !isUsable ? notHere : undefined
          }),
      }
    },
    score(pod, slots, _, into) {
      const own = claimsOf(pod, claims)
      if (isStatus(own)) return false
      const open = own.filter(({ status }) => !status?.allocation)
      if (!open.some(({ spec }) => spec.devices?.requests?.some(({ firstAvailable }) => firstAvailable))) return false
      for (const [i, slot] of slots.entries()) into[i] = preferenceOf(open, found.get(slot)?.allocations ?? [])
      normalize(into, slots.length)
      return true
    },
    postFilter(pod, { preFilter, statuses }) {
      // Another plugin rejected the pod in PreFilter. Upstream's plugin then has no cycle state and fails with this message.
      if (preFilter && preFilter.plugin !== name) return { message: 'not found', isLast: true }
      const own = claimsOf(pod, claims)
      const isExtended = wantsDevices(pod)
      if (preFilter || isStatus(own) || (own.length === 0 && !isExtended)) return undefined
      // Deallocate a claim that ties the pod to an unsuitable node, so that it can be allocated elsewhere.
      const unused = statuses.includes(notHere) ? own.find((claim) => isFree(claim, pod)) : undefined
      const left = isExtended ? devices.extendedClaimOf(pod.uid) : undefined
      const freed = unused ?? left
      if (!freed) return { message: 'still not schedulable', isLast: false }
      const done = unused ? deallocate(unused, client) : deleteClaim(freed, client)
      done.catch((error: unknown) =>
        logger.warn(warning('Failed to deallocate a ResourceClaim', { sameAs: 'Kubernetes' }), {
          claim: keyOf(freed),
          error: messageOf(error),
        }),
      )
      return { message: `${unused ? 'deallocation' : 'deletion'} of ResourceClaim completed`, isLast: false }
    },
    reserve(pod, slot) {
      const offer = found.get(slot)
      if (!offer) return undefined
      const own = claimsOf(pod, claims)
      if (isStatus(own)) return own
      const { allocations, extended } = offer
      const open = own.filter(({ status }) => !status?.allocation)
      // The claims can change while the cycle waits for an extender.
      if (!sameJson(uidsOf(open), offer.open)) return unresolvable(name, 'a ResourceClaim changed while the pod was being scheduled')
      binder.reserve(pod, [
        ...own.map((claim) => ({ claim, allocation: allocations[open.indexOf(claim)] })),
        ...(extended ? [{ claim: extended.claim, allocation: allocations[open.length], extended }] : []),
      ])
      return undefined
    },
    unreserve: (pod) => binder.unreserve(pod),
    preBind: (pod, node, signal) => binder.bind(pod, node, signal),
  }
}

const uidsOf = (claims: readonly ResourceClaim[]): readonly string[] => claims.map(({ metadata }) => metadata.uid ?? '')

function tryAllocate(claims: readonly ResourceClaim[], node: Node, snapshot: DeviceSnapshot): AllocationResult[] | NodeStatus {
  try {
    return allocate(claims, node, snapshot) ?? noDevices
  } catch (error) {
    return error instanceof UnusablePoolError ? unresolvable(name, error.message) : failed(name, messageOf(error))
  }
}

/** Scores the allocations. Earlier firstAvailable alternatives score higher. */
function preferenceOf(claims: readonly ResourceClaim[], allocations: readonly AllocationResult[]): number {
  let sum = 0
  for (const [i, { spec }] of claims.entries()) {
    const given = new Set(allocations[i]?.devices?.results?.map(({ request }) => request))
    for (const { name: request, firstAvailable = [] } of spec.devices?.requests ?? [])
      for (const [k, each] of firstAvailable.entries()) if (given.has(`${request}/${each.name}`)) sum += alternativesMax - k
  }
  return sum
}

/** Returns whether the claim is allocated and not reserved for any other pod. */
function isFree({ status }: ResourceClaim, { uid }: PodInfo): boolean {
  return status?.allocation !== undefined && (status.reservedFor ?? []).every((each) => each.uid === uid)
}

/** Returns the pod's ResourceClaims, both referenced and generated, or a status if one is not usable. */
function claimsOf(pod: PodInfo, lister: Lister<ResourceClaim>): readonly ResourceClaim[] | NodeStatus {
  const found: ResourceClaim[] = []
  for (const { name: entry, resourceClaimName } of pod.pod.spec?.resourceClaims ?? []) {
    const made = generatedClaim(pod.pod, entry)
    if (!resourceClaimName && !made) return unresolvable(name, `pod "${pod.key}": ResourceClaim not created yet`)
    const claimName = resourceClaimName ?? made?.resourceClaimName
    // A status entry without a name means that no claim is needed.
    if (!claimName) continue
    const claim = lister.get(`${pod.namespace}/${claimName}`)
    if (!claim) return unresolvable(name, `resourceclaim.resource.k8s.io "${claimName}" not found`)
    if (claim.metadata.deletionTimestamp) return unresolvable(name, `resourceclaim "${claimName}" is being deleted`)
    const isOwn = claim.metadata.ownerReferences?.some(({ controller, uid }) => controller && uid === pod.uid)
    if (!resourceClaimName && !isOwn)
      return unresolvable(name, `ResourceClaim ${pod.namespace}/${claimName} was not created for Pod ${pod.key} (Pod is not owner)`)
    found.push(claim)
  }
  return found
}

function generatedClaim({ status }: Pod, entry: string) {
  return status?.resourceClaimStatuses?.find((each) => each.name === entry)
}
