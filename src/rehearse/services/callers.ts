/** Names the workloads that call a Service that has an outage. */
import { groupBy } from '../../api/lists.js'
import { controllerOf } from '../../api/owner.js'
import { isOutage, type ScenarioResult, type WorkloadResult } from '../../availability/rehearsal.js'
import type { ServiceCall } from '../../copy/copy.js'
import { type Inventory, isServing, workloadId } from '../inventory.js'
import { sentences, someOf } from '../phrases.js'
import type { Start } from '../play/simulation.js'
import { backendsOf } from './backends.js'

interface CalledService {
  readonly key: string
  /** Both have the IDs of workloads. */
  readonly servers: readonly string[]
  readonly callers: readonly string[]
}

/** A setting does not show whether the caller works without the Service, so the caller keeps its outcome and gets a condition. */
export function withCallers(results: readonly ScenarioResult[], start: Start, calls: readonly ServiceCall[] = []): ScenarioResult[] {
  const called = calledServices(start, calls)
  return results.map((scenario) => ({ ...scenario, workloads: annotate(scenario.workloads, called) }))
}

function calledServices(start: Start, calls: readonly ServiceCall[]): CalledService[] {
  if (calls.length === 0) return []
  const { inventory } = start
  const callerOf = callerIds(inventory)
  const callsByService = groupBy(calls, ({ service }) => service)
  return backendsOf(start).flatMap(({ key, pods, workloads }) => {
    const callers = new Set(callsByService.get(key)?.flatMap((call) => callerOf(call) ?? []))
    // The members of a cluster name their own Service to find each other.
    for (const { id } of workloads) callers.delete(id)
    const servers = inventory.workloadsOf(pods.filter(isServing)).filter(({ kind }) => kind !== 'Job')
    return callers.size > 0 && servers.length > 0 ? [{ key, servers: servers.map(({ id }) => id), callers: [...callers] }] : []
  })
}

/** Returns a function that finds the ID of the workload that makes a call, if it runs. */
export function callerIds(inventory: Inventory): (call: ServiceCall) => string | undefined {
  const owners = workloadIdsByObject(inventory)
  return ({ caller }) => (caller.kind === 'CronJob' ? workloadId(caller) : owners.get(workloadId(caller)))
}

/** Maps each pod, its controller and its workload to the workload. A revision without pods calls nothing, and is left out. */
function workloadIdsByObject({ workloads }: Inventory): Map<string, string> {
  const ids = new Map<string, string>()
  for (const { id, namespace, pods } of workloads.values()) {
    for (const pod of pods) {
      const owner = controllerOf(pod)
      ids.set(id, id)
      ids.set(workloadId({ kind: 'Pod', namespace, name: pod.metadata.name ?? '' }), id)
      if (owner) ids.set(workloadId({ kind: owner.kind, namespace, name: owner.name }), id)
    }
  }
  return ids
}

function annotate(results: readonly WorkloadResult[], called: readonly CalledService[]): readonly WorkloadResult[] {
  const failed = new Set(results.filter(({ outcome }) => isOutage(outcome)).map(workloadId))
  const outages = called.filter(({ servers }) => servers.every((id) => failed.has(id)))
  if (outages.length === 0) return results
  const served = outages.flatMap(({ servers, callers }) => servers.map((id) => ({ id, callers })))
  const missed = outages.flatMap(({ key, callers }) => callers.map((id) => ({ id, key })))
  const byServer = groupBy(served, ({ id }) => id)
  const byCaller = groupBy(missed, ({ id }) => id)
  return results.map((result) => {
    const id = workloadId(result)
    const callers = byServer.get(id)?.flatMap((each) => each.callers)
    const named = callers ? { ...result, callers: [...new Set(callers)].toSorted() } : result
    const services = byCaller.get(id)?.map(({ key }) => `Service ${key}`)
    if (!services || failed.has(id)) return named
    const condition = `This holds only if it works without ${someOf(services)}, which its settings name.`
    return { ...named, condition: sentences(result.condition, condition) }
  })
}
