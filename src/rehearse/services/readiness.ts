/** Kubernetes takes a pod without a readiness probe for ready as soon as it starts, and so does a rehearsal. */
import type { Workload } from '../inventory.js'
import { isInNamespaces } from '../namespaces.js'
import { someOf } from '../phrases.js'
import type { Start } from '../play/simulation.js'
import type { Scenario } from '../scenarios.js'
import { backendsOf } from './backends.js'

/** Returns a sentence if a drain could evict the last working replica while the new ones still start. */
export function readinessCaveats(start: Start, scenarios: readonly Scenario[], namespaces: readonly string[]): string[] {
  if (!scenarios.some(({ type }) => type === 'drain')) return []
  const served = new Set(backendsOf(start).flatMap(({ workloads }) => workloads))
  const ids = [...served].filter((each) => isInNamespaces(each.namespace, namespaces) && lacksProbe(each)).map(({ id }) => id)
  return ids.length > 0 ? [`It assumes that new pods of ${someOf(ids)} serve at once, because they have no readiness probe.`] : []
}

function lacksProbe({ kind, object }: Workload): boolean {
  const spec = object?.spec?.template?.spec
  if (!spec || kind === 'DaemonSet' || spec.readinessGates?.length) return false
  return !spec.containers.some(({ readinessProbe, startupProbe }) => readinessProbe ?? startupProbe)
}
