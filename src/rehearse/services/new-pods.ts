/** Names what a pass assumes of new pods: a rehearsal runs no container, so it knows only what Kubernetes would. */
import type { Workload } from '../inventory.js'
import { isInNamespaces } from '../namespaces.js'
import { someOf } from '../phrases.js'
import type { Start } from '../play/simulation.js'
import type { Scenario } from '../scenarios.js'
import { backendsOf } from './backends.js'
import { hasDataVolume } from './peers.js'
import { isVoting } from './quorum-systems.js'

/** Returns a sentence if a drain could evict the last working replica while the new ones still start. */
export function readinessCaveats(start: Start, scenarios: readonly Scenario[], namespaces: readonly string[]): string[] {
  if (!scenarios.some(({ type }) => type === 'drain')) return []
  const served = new Set(backendsOf(start).flatMap(({ workloads }) => workloads))
  const ids = [...served].filter((each) => isInNamespaces(each.namespace, namespaces) && lacksProbe(each)).map(({ id }) => id)
  return ids.length > 0 ? [`It assumes that new pods of ${someOf(ids)} serve at once, because they have no readiness probe.`] : []
}

/** Returns a sentence if a voter loses its data with its pod. etcd, for one, rejects such a member unless a script adds it again. */
export function rejoinCaveats({ inventory }: Start, namespaces: readonly string[]): string[] {
  const ids = [...inventory.workloads.values()]
    .filter((each) => isInNamespaces(each.namespace, namespaces) && isVoting(each) && !keepsData(each))
    .map(({ id }) => id)
  return ids.length > 0 ? [`It assumes that new pods of ${someOf(ids)} rejoin their peers, although no volume keeps their data.`] : []
}

function keepsData({ pods }: Workload): boolean {
  return pods.every(({ spec }) => hasDataVolume(spec))
}

function lacksProbe({ kind, object }: Workload): boolean {
  const spec = object?.spec?.template?.spec
  if (!spec || kind === 'DaemonSet' || spec.readinessGates?.length) return false
  return !spec.containers.some(({ readinessProbe, startupProbe }) => readinessProbe ?? startupProbe)
}
