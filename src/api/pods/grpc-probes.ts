/**
 * Stored objects may have `service: null` in a gRPC probe, where the default is "". The two mean the same. Treating them as a change
 * would reject updates of pods and Jobs, whose specs are immutable, and would start rollouts of other workloads.
 */
import { cloneJson } from '../clone-json.js'
import type { UnknownObject } from '../object.js'
import type { GRPCAction, PodSpec, PodTemplateSpec } from '../types/core-v1.js'
import { allContainers } from './containers.js'

const probeFields = ['livenessProbe', 'readinessProbe', 'startupProbe'] as const

/** Returns the gRPC actions of a pod spec by container name and probe. */
function grpcActions(spec: PodSpec | undefined): (readonly [string, GRPCAction])[] {
  const actions: (readonly [string, GRPCAction])[] = []
  for (const container of allContainers(spec))
    for (const field of probeFields) {
      const action = container[field]?.grpc
      if (action) actions.push([`${container.name}/${field}`, action])
    }
  return actions
}

const nullServices = (spec: PodSpec | undefined) => grpcActions(spec).filter(([, { service }]) => service === null)

interface Workload {
  readonly template?: PodTemplateSpec
  readonly spec?: { readonly template?: PodTemplateSpec; readonly jobTemplate?: Workload }
}

function templateOf(workload: Workload | undefined): PodTemplateSpec | undefined {
  return workload && (workload.template ?? workload.spec?.template ?? templateOf(workload.spec?.jobTemplate))
}

/** Keeps the nulls of the stored built-in object `old` in its update `object`, in place. */
export function keepNullGrpcServices(kind: string, object: UnknownObject, old: UnknownObject): void {
  const specOf = (each: UnknownObject) => (kind === 'Pod' ? (each.spec as PodSpec | undefined) : templateOf(each as Workload)?.spec)
  const stored = nullServices(specOf(old))
  if (stored.length === 0) return
  const places = new Set(stored.map(([place]) => place))
  for (const [place, action] of grpcActions(specOf(object)))
    if (action.service === '' && places.has(place)) Object.assign(action, { service: null })
}

/** Returns the template with "" for every null service, for comparisons. Copies it only if it has one. */
export function withDefaultGrpcServices(template: PodTemplateSpec | undefined): PodTemplateSpec | undefined {
  if (nullServices(template?.spec).length === 0) return template
  const copy = cloneJson(template)
  for (const [, action] of nullServices(copy?.spec)) action.service = ''
  return copy
}
