/**
 * EKS removes all old nodes of a pool from load balancers before its first drain. With `externalTrafficPolicy: Local`, the new nodes
 * take no traffic until they have a pod of the Service, so its external clients have no target although every replica is ready.
 */
import type { Service } from '../../api/types/core-v1.js'
import { isOutage, type ScenarioResult, type WorkloadResult } from '../../availability/rehearsal.js'
import { isDaemonPod, isServing, nodeNameOf, workloadId } from '../inventory.js'
import { sentences } from '../phrases.js'
import type { Start } from '../play/simulation.js'
import { worseResultFirst } from '../runs.js'
import type { Scenario } from '../scenarios.js'
import type { Pool } from '../upgrade/pools.js'
import { type Backends, backendsOf } from './backends.js'
import { hasLocalTraffic } from './local-traffic.js'

const fix = 'Use a load balancer with IP targets, a DaemonSet, or externalTrafficPolicy: Cluster, which hides the addresses of clients.'

/** Returns the results with the workloads behind those Services as interrupted. */
export function withExcludedNodes(
  results: readonly ScenarioResult[],
  scenarios: readonly Scenario[],
  start: Pick<Start, 'inventory' | 'services'>,
): ScenarioResult[] {
  const exposed = backendsOf(start).filter(({ service }) => targetsOwnNodes(service))
  return results.map((result) => {
    const pools = scenarios.find(({ name }) => name === result.name)?.pools ?? []
    const reasons = new Map(pools.flatMap((pool) => exposed.flatMap((backends) => reasonsFor(backends, pool))))
    if (reasons.size === 0) return result
    const workloads = result.workloads.map((each) => interrupted(each, reasons.get(workloadId(each))))
    return { ...result, workloads: workloads.toSorted(worseResultFirst) }
  })
}

function targetsOwnNodes(service: Service): boolean {
  return service.spec?.type === 'LoadBalancer' && hasLocalTraffic(service)
}

function reasonsFor({ key, pods, workloads }: Backends, { provider, surge, nodes, title }: Pool): [id: string, reason: string][] {
  const serving = pods.filter(isServing)
  // The new nodes have the pods of a DaemonSet before the old ones are removed.
  const losesAll = serving.length > 0 && serving.every((pod) => nodes.includes(nodeNameOf(pod)) && !isDaemonPod(pod))
  if (!provider.cordonsPool || surge === 0 || !losesAll) return []
  const cause = `${provider.title} first removes all old nodes of ${title} from load balancers.`
  const effect = `Service ${key} has externalTrafficPolicy: Local, so it gets no external traffic until a pod is ready on a new node.`
  return workloads.map(({ id }) => [id, `${cause} ${effect}`])
}

function interrupted(result: WorkloadResult, reason: string | undefined): WorkloadResult {
  if (!reason) return result
  const explained = { ...result, reason: sentences(result.reason, reason) }
  if (isOutage(result.outcome)) return { ...explained, fix: sentences(result.fix, fix, result.fixId && 'That last part is not proven.') }
  return { ...explained, outcome: 'interrupted', possibleOutcomes: undefined, fix, fixId: undefined }
}
