/** Makes each new pod behave as the source's pods of its workload did: as slow to start, and with the changes that admission made. */
import { findCondition } from '../../api/conditions.js'
import { controllerOf } from '../../api/owner.js'
import { restartsOf } from '../../api/pods/pod-state.js'
import { sameJson } from '../../api/same-json.js'
import type { Container, Pod, PodSpec } from '../../api/types/core-v1.js'
import { simulationPrefix } from '../../api/well-known.js'
import { type Inventory, isServing } from '../inventory.js'
import { slimSpec } from '../essentials.js'

/** The time to pull an image and start a container, for a workload without a history. */
export const assumedStartSeconds = 10
/** A pod that became ready later than this after its start has probably failed a probe in between. */
const startSecondsMax = 1800
const never = '87600h'

export class Replacements {
  /** The start-up time of each workload that has a history, by its ID. */
  readonly startSeconds = new Map<string, number>()
  readonly #source: Inventory

  constructor(source: Inventory) {
    this.#source = source
    for (const { id, pods } of source.workloads.values()) {
      const times = pods.flatMap((pod) => observedStartSeconds(pod) ?? []).toSorted((a, b) => a - b)
      const median = times[Math.floor(times.length / 2)]
      if (median !== undefined) this.startSeconds.set(id, Math.max(1, median))
    }
  }

  /** Changes a pod that is being created, and returns the seconds that it will take to start. */
  prepare(pod: Pod): number {
    const { metadata, spec } = pod
    if (!spec) return 0
    const id = this.#source.workloadIdOf(pod)
    const earlier = this.#source.workloads.get(id)?.pods ?? []
    const seconds = this.startSeconds.get(id) ?? assumedStartSeconds + probeDelaySeconds(spec)
    const isScripted = ['start-delay', 'ready-after'].some((key) => metadata.annotations?.[simulationPrefix + key])
    metadata.annotations = {
      ...(isScripted ? {} : { [`${simulationPrefix}ready-after`]: isKnownToFail(pod, earlier) ? never : `${seconds}s` }),
      ...(controllerOf(pod)?.kind === 'Job' ? { [`${simulationPrefix}exit-after`]: never } : {}),
      ...metadata.annotations,
    }
    // The controllers that open these gates do not run. Their delay is part of the start-up time.
    spec.readinessGates = undefined
    const model = earlier.find((each) => this.#templateOf(each))
    const template = model && this.#templateOf(model)
    if (model?.spec && template) repeatAdmission(spec, template, model.spec)
    // The API server does not track the later updates of an object without field managers.
    delete metadata.managedFields
    pod.spec = JSON.parse(JSON.stringify(slimSpec(spec))) as PodSpec
    return seconds
  }

  /** Returns the template from which a pod was created, unless its controller may have another one by now. */
  #templateOf(pod: Pod): PodSpec | undefined {
    const controller = this.#source.controllerOf(pod)
    const isCurrent = pod.metadata.labels?.['controller-revision-hash'] === controller?.status?.updateRevision
    return isCurrent ? controller?.spec?.template?.spec : undefined
  }
}

function observedStartSeconds(pod: Pod): number | undefined {
  if (!isServing(pod) || restartsOf(pod) > 0) return undefined
  const timeOf = (type: string): number => Date.parse(findCondition(pod, type)?.lastTransitionTime ?? '')
  const startMs = timeOf('PodScheduled') || Date.parse(pod.status?.startTime ?? pod.metadata.creationTimestamp ?? '')
  // A node that is briefly unreachable resets the time of Ready, but not that of ContainersReady.
  return ['Ready', 'ContainersReady']
    .map((type) => (timeOf(type) - startMs) / 1000)
    .find((seconds) => seconds >= 0 && seconds <= startSecondsMax)
}

function probeDelaySeconds({ containers }: PodSpec): number {
  const probes = containers.flatMap(({ startupProbe, readinessProbe }) => [startupProbe, readinessProbe])
  return Math.max(0, ...probes.map((probe) => probe?.initialDelaySeconds ?? 0))
}

/** Returns true if pods of the same revision have been placed and none of them is ready, as in a rollout of a broken image. */
function isKnownToFail(pod: Pod, earlier: readonly Pod[]): boolean {
  const revisionOf = (each: Pod): string => `${controllerOf(each)?.uid}/${each.metadata.labels?.['controller-revision-hash']}`
  const revision = revisionOf(pod)
  const placed = earlier.filter((each) => each.spec?.nodeName && !each.metadata.deletionTimestamp && revisionOf(each) === revision)
  return placed.length > 0 && !placed.some(isServing)
}

/** The source's webhooks are never called, so the differences between an earlier pod and its template stand in for them. */
function repeatAdmission(spec: PodSpec, template: PodSpec, admitted: PodSpec): void {
  for (const field of ['nodeSelector', 'tolerations', 'schedulerName'] as const)
    if (sameJson(spec[field], template[field])) Object.assign(spec, { [field]: admitted[field] })
  spec.containers = admittedContainers(spec.containers, template.containers, admitted.containers)
  if (admitted.initContainers)
    spec.initContainers = admittedContainers(spec.initContainers ?? [], template.initContainers ?? [], admitted.initContainers)
}

function admittedContainers(containers: readonly Container[], template: readonly Container[], admitted: readonly Container[]): Container[] {
  const find = (list: readonly Container[], name: string): Container | undefined => list.find((each) => each.name === name)
  const resized = containers.map((container) => {
    const { name, resources } = container
    const isUnchanged = sameJson(resources, find(template, name)?.resources)
    return isUnchanged ? { ...container, resources: find(admitted, name)?.resources ?? resources } : container
  })
  return [...resized, ...admitted.filter(({ name }) => !find(template, name) && !find(containers, name))]
}
