/**
 * The state of a cluster as the checks see it, whether it comes from an API server, a bundle or exported files. The kinds that every run
 * needs are read in advance. A kind that could not be read is unknown, which is never the same as empty.
 */
import { groupBy } from '../../api/lists.js'
import type { KubeObject, TypedResource } from '../../api/object.js'
import type { Event, Pod } from '../../api/types/core-v1.js'
import { lazily } from '../../base/lazily.js'
import { resources } from '../../client/resources.js'
import { DependencyGraph } from '../../dependencies/graph.js'
import { type ClusterView, seenAt } from '../reads/cluster-view.js'
import { type LogReader, logReader } from '../logs/read.js'
import { type Subject, subjectText } from '../objects/subject.js'
import { activeContainersOf, type PodContainer, workloadFinder } from '../objects/workloads.js'

const kinds = [
  'pods',
  'services',
  'events',
  'nodes',
  'namespaces',
  'deployments',
  'replicaSets',
  'statefulSets',
  'daemonSets',
  'replicationControllers',
  'jobs',
  'cronJobs',
  'ingresses',
  'networkPolicies',
  'persistentVolumeClaims',
  'validatingWebhookConfigurations',
  'mutatingWebhookConfigurations',
  'apiServices',
] as const

type ObjectOf<R> = R extends TypedResource<infer T> ? T : never
type Lists = { readonly [Kind in (typeof kinds)[number]]: readonly ObjectOf<(typeof resources)[Kind]>[] }

/** A list such as `nodes` throws the error of its request if it is unknown, so that its check is reported as not checked. */
export interface Snapshot extends ClusterView, Lists, LogReader {
  /** The same lists for a check that can do without them. An unknown list is undefined. */
  readonly known: Partial<Lists>
  /** The containers of all active pods, with each pod's init containers first. It throws if pods are unknown. */
  readonly containers: readonly PodContainer[]
  /** The Services and their backends. It throws if pods or Services are unknown. */
  readonly graph: DependencyGraph
  /** Returns a pod's topmost known owner, such as a Deployment or CronJob, or else the pod itself. */
  readonly workloadOf: (pod: Pod) => Subject
  /** Returns the name of that owner, such as "Deployment shop/web". */
  readonly ownerText: (pod: Pod) => string
  /** Returns an object's known events, newest first. */
  readonly eventsOf: (subject: Subject) => readonly Event[]
}

/** Reads the common kinds. A request that fails makes only its own kind unknown. */
export async function takeSnapshot(view: ClusterView): Promise<Snapshot> {
  const known: Partial<Lists> = {}
  const lists = {} as Lists & Pick<Snapshot, 'containers' | 'graph'>
  const reads = kinds.map(async (kind) => {
    try {
      const value = await view.list<KubeObject>(resources[kind])
      for (const target of [known, lists]) Object.assign(target, { [kind]: value })
    } catch (error) {
      Object.defineProperty(lists, kind, {
        get() {
          throw error
        },
      })
    }
  })
  await Promise.all(reads)
  Object.defineProperties(lists, {
    containers: { get: lazily(() => activeContainersOf(lists.pods)) },
    graph: { get: lazily(() => new DependencyGraph({ ...known, pods: lists.pods, services: lists.services })) },
  })
  const workloadOf = workloadFinder(known.replicaSets, known.jobs)
  const events = groupBy(
    (known.events ?? []).toSorted((a, b) => seenAt(b).localeCompare(seenAt(a))),
    ({ involvedObject: { kind = '', namespace = '', name = '' } }) => subjectText({ kind, namespace, name }),
  )
  return Object.assign(lists, view, {
    known,
    workloadOf,
    ...logReader(view, known.pods ?? []),
    ownerText: (pod: Pod) => subjectText(workloadOf(pod)),
    eventsOf: (subject: Subject) => events.get(subjectText(subject)) ?? [],
  })
}
