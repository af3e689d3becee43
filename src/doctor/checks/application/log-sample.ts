/** Chooses the ready pods whose logs a run reads, and reports those that it leaves out. */
import { groupBy } from '../../../api/lists.js'
import type { Pod } from '../../../api/types/core-v1.js'
import { counted } from '../../../base/counted.js'
import { ageMs } from '../../objects/age.js'
import { configMapsIn } from '../../snapshot/config-maps.js'
import type { Snapshot } from '../../snapshot/snapshot.js'
import { subjectOf } from '../../objects/subject.js'

const workloadsMax = 2_000
/** Additional replicas and unrelated workloads fill the sample up to this number of pods. */
const filledTo = { cluster: 1_000, namespace: 200 }
const recentMs = 60 * 60_000

/** Returns one pod of each workload that matters, likeliest to fail first, and as many others as the limits allow. */
export async function sampleOf(cluster: Snapshot, workloads: readonly (readonly Pod[])[]): Promise<ReadonlySet<Pod>> {
  const all = workloads.flat()
  const size = cluster.namespace === undefined ? filledTo.cluster : filledTo.namespace
  if (cluster.isComplete || all.length <= size) return new Set(all)
  const scores = new Map(all.map((pod) => [pod, scoreOf(cluster, pod)]))
  const ranked = (pods: readonly Pod[]): readonly Pod[] => pods.toSorted((a, b) => (scores.get(b) ?? 0) - (scores.get(a) ?? 0))
  const related = await relatedNamespaces(cluster, all)
  const firsts = ranked(workloads.flatMap((pods) => ranked(pods).slice(0, 1)))
  const needed = firsts.filter(({ metadata }) => related?.has(metadata.namespace ?? '') ?? true)
  const sample = new Set(needed.slice(0, workloadsMax))
  const selected = all.filter(({ metadata }) => metadata.namespace === cluster.namespace)
  for (const pod of [...ranked(selected), ...firsts, ...ranked(all)]) if (sample.size < size) sample.add(pod)
  if (needed.length > workloadsMax) {
    const why = `only the logs of ${workloadsMax} of ${needed.length} ready workloads were read`
    cluster.unseen.push({ check: 'logs', why, remedy: 'Pass --complete to read all logs, or --namespace to check one namespace.' })
  } else if (sample.size < all.length) {
    const others = `additional replicas${related ? ' and unrelated namespaces' : ''}`
    cluster.skipped.push({
      check: 'logs',
      why: `only --complete reads the logs of ${others} (${counted(all.length - sample.size, 'pod')})`,
    })
  }
  return sample
}

/** Scores a pod so that each sign outweighs all later ones. One with its own ServiceAccount may be a controller that others need. */
function scoreOf(cluster: Snapshot, pod: Pod): number {
  const events = cluster.eventsOf(subjectOf('Pod', pod))
  const signs = [
    pod.metadata.namespace === cluster.namespace,
    pod.status?.containerStatuses?.some(({ restartCount }) => restartCount > 0),
    events.some(({ type }) => type === 'Warning'),
    ageMs(cluster.nowMs, pod) < recentMs,
    pod.spec?.serviceAccountName !== 'default',
  ]
  return signs.reduce((score, sign) => score * 2 + (sign ? 1 : 0), 0)
}

/** Returns the selected namespace, and those that it names in an address such as db.storage, directly or through others. */
async function relatedNamespaces(cluster: Snapshot, pods: readonly Pod[]): Promise<ReadonlySet<string> | undefined> {
  if (cluster.namespace === undefined) return undefined
  const { services = [] } = cluster.known
  const configMaps = (await configMapsIn(cluster, cluster.namespace)) ?? []
  const addresses = new Set(services.map(({ metadata }) => `${metadata.name}.${metadata.namespace}`))
  const objects = groupBy([...pods, ...services, ...configMaps], ({ metadata }) => metadata.namespace ?? '')
  const related = new Set([cluster.namespace])
  // Iterating over a Set also visits the items added on the way.
  for (const namespace of related)
    for (const word of JSON.stringify(objects.get(namespace) ?? []).split(/[^a-z\d.-]+/)) {
      const labels = word.split('.')
      for (const [at, label] of labels.entries()) if (addresses.has(`${labels[at - 1]}.${label}`)) related.add(label)
    }
  return related
}
