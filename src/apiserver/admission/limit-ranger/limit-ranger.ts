import { aggregateText } from '../../../base/errors.js'
import { initAndRegularContainers } from '../../../api/pods/containers.js'
import { amountsOf } from '../../../api/resource-usage/pod.js'
import type { Container, LimitRange, LimitRangeItem, PersistentVolumeClaim, Pod } from '../../../api/types/core-v1.js'
import { resources } from '../../../client/resources.js'
import type { AdmissionPlugin, AdmissionRequest } from '../admission.js'
import { type AdmissionDeps, on, admissionForbidden, resourceText } from '../plugin.js'
import { constraintsOnChanges, limitViolations, podAmounts, type Requirements } from './limits.js'

const annotation = 'kubernetes.io/limit-ranger'

/** Applies LimitRanges: sets default container resources and enforces the constraints on containers, pods and PVCs. */
export function limitRanger({ access }: AdmissionDeps): AdmissionPlugin {
  const ranges = access.lister<LimitRange>(resources.limitRanges)
  const items = (request: AdmissionRequest): LimitRangeItem[] => ranges.list(request.namespace).flatMap((range) => range.spec?.limits ?? [])
  const creates = on(['CREATE'], 'pods', 'persistentvolumeclaims')
  // Only these updates can change the requests of a pod or PVC.
  const updates = on(['UPDATE'], 'pods/resize', 'persistentvolumeclaims')
  return {
    name: 'LimitRanger',
    handles: (...of) => creates(...of) || updates(...of),
    mutate(request) {
      if (resourceText(request.resource) === 'pods' && !request.oldObject?.metadata.deletionTimestamp)
        for (const range of ranges.list(request.namespace)) setDefaults(request.object as unknown as Pod, range.spec?.limits ?? [])
    },
    validate(request) {
      const limits = items(request)
      // Skip terminating objects, so that their finalizers can be removed.
      if (limits.length === 0 || request.oldObject?.metadata.deletionTimestamp) return
      const violations =
        resourceText(request.resource) === 'pods'
          ? podViolations(request.object as unknown as Pod, request.oldObject as Pod | undefined, limits)
          : claimViolations(
              request.object as unknown as PersistentVolumeClaim,
              request.oldObject as PersistentVolumeClaim | undefined,
              limits,
            )
      if (violations.length > 0) throw admissionForbidden(request, aggregateText(violations))
    },
  }
}

/** Sets missing requests and limits, and records them in an annotation. If several LimitRanges have a default, the first one wins. */
function setDefaults(pod: Pod, limits: readonly LimitRangeItem[]): void {
  const ofContainers = limits.filter(({ type }) => type === 'Container')
  if (ofContainers.length === 0) return
  const requests = Object.assign({}, ...ofContainers.map((item) => item.defaultRequest ?? {})) as Record<string, string>
  const maximums = Object.assign({}, ...ofContainers.map((item) => item.default ?? {})) as Record<string, string>
  const notes: string[] = []
  const fill = (container: Container, title: string) => {
    for (const [field, defaults, noun] of [
      ['requests', requests, 'request'],
      ['limits', maximums, 'limit'],
    ] as const) {
      const missing = Object.keys(defaults).filter((name) => container.resources?.[field]?.[name] === undefined)
      if (missing.length === 0) continue
      const added = Object.fromEntries(missing.map((name) => [name, defaults[name] ?? '']))
      container.resources = { ...container.resources, [field]: { ...container.resources?.[field], ...added } }
      notes.push(`${missing.sort().join(', ')} ${noun} for ${title} ${container.name}`)
    }
  }
  for (const container of pod.spec?.containers ?? []) fill(container, 'container')
  for (const container of pod.spec?.initContainers ?? []) fill(container, 'init container')
  if (notes.length > 0)
    pod.metadata.annotations = { ...pod.metadata.annotations, [annotation]: `LimitRanger plugin set: ${notes.join('; ')}` }
}

function podViolations(pod: Pod, old: Pod | undefined, limits: readonly LimitRangeItem[]): string[] {
  const containers = initAndRegularContainers(pod.spec)
  const oldContainers = new Map(initAndRegularContainers(old?.spec).map((container) => [container.name, containerAmounts(container)]))
  const violations = (item: LimitRangeItem, now: Requirements, before: Requirements | undefined) =>
    limitViolations(constraintsOnChanges(item, now, before), item.type, now.requests, now.limits)
  return limits.flatMap((item) => {
    if (item.type === 'Container')
      return containers.flatMap((container) => violations(item, containerAmounts(container), oldContainers.get(container.name)))
    return item.type === 'Pod' ? violations(item, podAmounts(pod), old && podAmounts(old)) : []
  })
}

function containerAmounts({ resources: of }: Container): Requirements {
  return { requests: amountsOf(of?.requests), limits: amountsOf(of?.limits) }
}

function claimViolations(
  claim: PersistentVolumeClaim,
  old: PersistentVolumeClaim | undefined,
  limits: readonly LimitRangeItem[],
): string[] {
  const now = claimAmounts(claim)
  return limits
    .filter(({ type }) => type === 'PersistentVolumeClaim')
    .map(({ type, min, max }) => constraintsOnChanges({ type, min, max }, now, old && claimAmounts(old)))
    .flatMap((item) => limitViolations(item, item.type, now.requests, now.limits, true))
}

/** The limits of a PVC have no effect. */
function claimAmounts({ spec }: PersistentVolumeClaim): Requirements {
  return { requests: amountsOf(spec?.resources?.requests), limits: new Map() }
}
