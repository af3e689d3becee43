import { isNonNil } from '../../../api/codec/emptied.js'
import { groupBy } from '../../../api/lists.js'
import { cloneJson } from '../../../api/clone-json.js'
import type { LabelSelector } from '../../../api/types/meta-v1.js'
import type { Container, Pod, PodAffinityTerm, PodSpec, PodStatus } from '../../../api/types/core-v1.js'
import { keepAbsentHttpProtocols } from '../../../api/pods/http-protocols.js'
import { qosClassOf } from '../../../api/pods/qos.js'
import { appArmorAdvice, appArmorProfileOf, namesProfiles } from '../../../api/validation/core/pod-annotations.js'
import { appArmorContainerPrefix } from '../../../api/well-known.js'
import { timestamp } from '../../../base/clock.js'
import { sameJson } from '../../../api/same-json.js'
import type { Strategy } from '../strategy.js'
import { bindPod } from './pod-binding.js'
import { defaultPodResources } from '../../../api/defaulting/pod-resources.js'
import { resetMetadata } from '../status-writes.js'

/** A longer grace period could give a deletionTimestamp beyond the range of RFC 3339. */
const graceSecondsMax = 200_000_000_000

/** A pod's spec is mostly immutable, and a scheduled pod is deleted gracefully. */
export const podStrategy: Strategy<Pod> = {
  resource: { group: '', resource: 'pods' },
  // Binding sets spec.nodeName but does not increase the generation (KEP-5067).
  generation: (pod, old) => !sameJson({ ...pod.spec, nodeName: undefined }, { ...old.spec, nodeName: undefined }),
  allowCreateOnUpdate: false,
  prepareForCreate(pod, { clock, warn }) {
    if (pod.spec) defaultPodResources(pod.spec)
    pod.status = { phase: 'Pending', qosClass: qosClassOf(pod) }
    if (pod.spec?.schedulingGates?.length)
      pod.status.conditions = [
        {
          type: 'PodScheduled',
          status: 'False',
          ...({ lastProbeTime: null } as object),
          lastTransitionTime: timestamp(clock.now()),
          reason: 'SchedulingGated',
          message: 'Scheduling is blocked due to non-empty scheduling gates',
        },
      ]
    if (!pod.spec) return
    mergeMatchLabelKeys(pod.spec, pod.metadata.labels ?? {})
    if (namesProfiles(pod.metadata.annotations)) takeAppArmorProfiles(pod.spec, pod.metadata.annotations, warn)
  },
  prepareForUpdate(pod, old) {
    // This keeps the SchedulingGated condition after the gates are removed, until the scheduler replaces it.
    pod.status = cloneJson(old.status ?? {})
    if (!pod.spec) return
    keepPodResources(pod.spec, old)
    keepAbsentHttpProtocols(pod.spec, old.spec)
  },
  prepareForStatusUpdate(pod, old) {
    if (old.metadata.ownerReferences) pod.metadata.ownerReferences = cloneJson(old.metadata.ownerReferences)
    else delete pod.metadata.ownerReferences
    // Old kubelets send deletionTimestamp in a status update, which must not set it.
    if (!old.metadata.deletionTimestamp) delete pod.metadata.deletionTimestamp
    if (!pod.status) return
    // The server computes qosClass, so keep it if the update omits it.
    if (!pod.status.qosClass && old.status?.qosClass) pod.status.qosClass = old.status.qosClass
    keepObservedGenerations(pod.status, old.status)
    keepClaimStatuses(pod.status, old.status)
  },
  gracePeriod(pod, requested) {
    const { phase } = pod.status ?? {}
    // An unscheduled or finished pod has no containers to stop.
    if (!pod.spec?.nodeName || phase === 'Succeeded' || phase === 'Failed') return 0
    const period = requested ?? pod.spec.terminationGracePeriodSeconds ?? 30
    return period < 0 ? 1 : Math.min(Number(period), graceSecondsMax)
  },
  subresources: {
    ephemeralcontainers: {
      prepareForUpdate(pod, old) {
        const ephemeralContainers = pod.spec?.ephemeralContainers
        restore(pod, old)
        if (!pod.spec) return
        if (ephemeralContainers) pod.spec.ephemeralContainers = ephemeralContainers
        else delete pod.spec.ephemeralContainers
      },
    },
    resize: {
      prepareForUpdate(pod, old) {
        // Leave a changed container list for validation to reject.
        if (containerLists.every((list) => pod.spec?.[list]?.length === old.spec?.[list]?.length)) keepOnlyResize(pod, old)
        if (!pod.spec) return
        keepPodResources(pod.spec, old)
        defaultPodResources(pod.spec)
      },
    },
  },
  actions: { binding: bindPod },
  selectableFields: {
    'spec.nodeName': (pod) => pod.spec?.nodeName ?? '',
    'spec.restartPolicy': (pod) => pod.spec?.restartPolicy ?? '',
    'spec.schedulerName': (pod) => pod.spec?.schedulerName ?? '',
    'spec.serviceAccountName': (pod) => pod.spec?.serviceAccountName ?? '',
    'spec.hostNetwork': (pod) => String(pod.spec?.hostNetwork ?? false),
    'status.phase': (pod) => pod.status?.phase ?? '',
    'status.podIP': (pod) => pod.status?.podIPs?.[0]?.ip ?? pod.status?.podIP ?? '',
    // Upstream accepts this selector but never sets its value.
    'status.podIPs': () => '',
    'status.nominatedNodeName': (pod) => pod.status?.nominatedNodeName ?? '',
  },
}

function restore(pod: Pod, old: Pod): void {
  resetMetadata(pod, old)
  const copy = cloneJson(old)
  pod.spec = copy.spec
  pod.status = copy.status
}

const containerLists = ['containers', 'initContainers'] as const
const namesOf = (containers: readonly Container[] = []) => JSON.stringify(containers.map(({ name }) => name))

/** A client that predates pod-level resources drops them, so their absence changes nothing. */
function keepPodResources(spec: PodSpec, old: Pod): void {
  if (old.spec?.resources) spec.resources ??= cloneJson(old.spec.resources)
}

function keepOnlyResize(pod: Pod, old: Pod): void {
  const requested = pod.spec
  restore(pod, old)
  if (!pod.spec || !requested) return
  for (const list of containerLists) {
    if (namesOf(requested[list]) === namesOf(pod.spec[list])) takeResources(pod.spec[list], requested[list])
    else Object.assign(pod.spec, { [list]: requested[list] })
  }
  if (requested.resources) pod.spec.resources = requested.resources
  // Validation rejects every change to a volume other than a new size limit.
  if (requested.volumes) pod.spec.volumes = requested.volumes
  else delete pod.spec.volumes
}

function takeResources(into: readonly Container[] = [], from: readonly Container[] = []): void {
  for (const [i, container] of into.entries())
    for (const field of ['resources', 'resizePolicy'] as const) {
      const given = from[i]?.[field]
      if (given) Object.assign(container, { [field]: given })
      else delete container[field]
    }
}

/** Keeps observedGeneration if an older kubelet omits it (KEP-5067). */
function keepObservedGenerations(status: PodStatus, old: PodStatus = {}): void {
  if (!status.observedGeneration && old.observedGeneration) status.observedGeneration = old.observedGeneration
  const before = groupBy(old.conditions?.toReversed(), ({ type }) => type)
  for (const condition of status.conditions ?? []) {
    const known = before.get(condition.type)?.pop()
    if (!condition.observedGeneration && known?.observedGeneration) condition.observedGeneration = known.observedGeneration
  }
}

/** A client that does not know these fields drops them, and the pod could then never release its claims. An empty list clears them. */
function keepClaimStatuses(status: PodStatus, { resourceClaimStatuses, extendedResourceClaimStatus }: PodStatus = {}): void {
  if (resourceClaimStatuses && !isNonNil(status, 'resourceClaimStatuses')) status.resourceClaimStatuses = cloneJson(resourceClaimStatuses)
  if (extendedResourceClaimStatus) status.extendedResourceClaimStatus ??= cloneJson(extendedResourceClaimStatus)
}

/** Copies legacy AppArmor annotations to the containers' appArmorProfile fields (KEP-24). */
function takeAppArmorProfiles(spec: PodSpec, annotations: Readonly<Record<string, string>>, warn: (message: string) => void): void {
  if (spec.os?.name === 'windows') return
  for (const container of [...(spec.containers ?? []), ...(spec.initContainers ?? [])]) {
    const key = appArmorContainerPrefix + container.name
    if (!Object.hasOwn(annotations, key)) continue
    const profile = appArmorProfileOf(annotations[key])
    const isTaken = profile && !container.securityContext?.appArmorProfile && !sameJson(profile, spec.securityContext?.appArmorProfile)
    if (isTaken) container.securityContext = { ...container.securityContext, appArmorProfile: profile }
    if (isTaken || !profile) warn(`metadata.annotations[${key}]: ${appArmorAdvice}`)
  }
}

/** Adds the pod's values for matchLabelKeys and mismatchLabelKeys to its selectors (KEP-3243, KEP-3633). */
function mergeMatchLabelKeys(spec: PodSpec, labels: Readonly<Record<string, string>>): void {
  for (const constraint of spec.topologySpreadConstraints ?? [])
    if (constraint.labelSelector) addExpressions(constraint.labelSelector, constraint.matchLabelKeys, labels, 'In')
  if (!spec.affinity) return
  for (const side of [spec.affinity.podAffinity, spec.affinity.podAntiAffinity]) {
    const terms: (PodAffinityTerm | undefined)[] = [
      ...(side?.requiredDuringSchedulingIgnoredDuringExecution ?? []),
      ...(side?.preferredDuringSchedulingIgnoredDuringExecution ?? []).map((weighted) => weighted.podAffinityTerm),
    ]
    for (const term of terms) {
      if (!term?.labelSelector) continue
      addExpressions(term.labelSelector, term.matchLabelKeys, labels, 'In')
      addExpressions(term.labelSelector, term.mismatchLabelKeys, labels, 'NotIn')
    }
  }
}

function addExpressions(
  selector: LabelSelector,
  keys: readonly string[] | undefined,
  labels: Readonly<Record<string, string>>,
  operator: 'In' | 'NotIn',
): void {
  const added = (keys ?? []).flatMap((key) => (Object.hasOwn(labels, key) ? [{ key, operator, values: [labels[key] ?? ''] }] : []))
  if (added.length > 0) selector.matchExpressions = [...(selector.matchExpressions ?? []), ...added]
}
