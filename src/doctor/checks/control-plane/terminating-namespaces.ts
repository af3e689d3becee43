import { humanDuration } from '../../../api/tables/human-duration.js'
import type { Namespace } from '../../../api/types/core-v1.js'
import { counted } from '../../../base/counted.js'
import { sh } from '../../../base/shell-word.js'
import { type Check, type Finding, withReason } from '../../findings/check.js'
import { gathered } from '../../findings/partly-checked.js'
import type { Snapshot } from '../../snapshot/snapshot.js'
import { controllerManagerSubjects, nodeSubject, subjectOf, subjectText } from '../../objects/subject.js'
import type { Conclusion } from '../../findings/conclusion.js'
import { controllerManagerLog } from './components.js'
import { unremovedText } from './finalizers.js'
import { deletionMs, heldObjects, obstacleOfObject, terminatingMs } from './terminating-objects.js'

/** Reads the obstacles to a namespace's deletion from its conditions. Those omit pods, which are deleted first and not counted. */
export const terminatingNamespaces: Check = {
  id: 'terminating-namespaces',
  area: 'control-plane',
  title: 'namespaces stuck in Terminating',
  explanation: {
    reads: 'Namespaces, pods and APIServices.',
    manually: "Read the namespace's conditions, which name the remaining objects and finalizers.",
    commands: ['kubectl get namespace NAME -o yaml'],
  },
  run(cluster) {
    const stuck = cluster.namespaces.filter((namespace) => terminatingMs(cluster, namespace) > deletionMs)
    return gathered(stuck.map((namespace) => findingOf(cluster, namespace)))
  },
}

async function findingOf(cluster: Snapshot, namespace: Namespace): Promise<Finding> {
  const conditions = (namespace.status?.conditions ?? []).filter(({ status }) => status === 'True')
  const reported = new Map(conditions.map(({ type, message = '' }) => [type, message]))
  const { why, about = [], ...details } = await obstacleOf(cluster, namespace, reported)
  return {
    ...withReason(`namespace ${namespace.metadata.name} has been terminating for ${humanDuration(terminatingMs(cluster, namespace))}`, why),
    about: [subjectOf('Namespace', namespace), ...about],
    evidence: [...reported].map(([type, message]) => `${type}: ${message}`),
    ...details,
  }
}

/** Obstacles that the user can act on come first, because restoring an API does not remove a finalizer. */
async function obstacleOf(cluster: Snapshot, { metadata, spec }: Namespace, reported: ReadonlyMap<string, string>): Promise<Conclusion> {
  const finalizers = reported.get('NamespaceFinalizersRemaining')
  const held = finalizers && (await heldObjects(cluster)).held.find(({ subject }) => subject.namespace === metadata.name)
  if (held) {
    // A finalizer that does its job is a failure here, because it blocks the namespace.
    const { isObservation: _, ...obstacle } = await obstacleOfObject(cluster, held)
    return { ...obstacle, why: `${subjectText(held.subject)} in it cannot be deleted: ${obstacle.why}` }
  }
  const discovery = reported.get('NamespaceDeletionDiscoveryFailure')
  if (discovery && !finalizers) {
    const apis = cluster.known.apiServices?.filter(({ spec }) => spec?.service && discovery.includes(`${spec.group}/${spec.version}`))
    return {
      why: 'API discovery is failing, so its contents cannot be listed',
      because: apis?.map((api) => subjectOf('APIService', api)),
      remedy: 'Restore the unavailable API, or delete its APIService if the add-on was uninstalled.',
      commands: ['kubectl get apiservices'],
    }
  }
  const pods = cluster.pods.filter((pod) => pod.metadata.namespace === metadata.name)
  // Link to the nodes too, because terminating pods remain while their node is unreachable.
  const because = pods
    .filter((pod) => pod.metadata.deletionTimestamp)
    .flatMap((pod) => [subjectOf('Pod', pod), nodeSubject(pod.spec?.nodeName)])
  const remaining = finalizers || reported.get('NamespaceContentRemaining') || reported.get('NamespaceDeletionContentFailure')
  const list = sh`kubectl get "$(kubectl api-resources --verbs=list --namespaced -o name | paste -sd, -)" -n ${metadata.name} --ignore-not-found`
  if (remaining)
    return {
      why: finalizers ? 'objects in it still have finalizers' : 'it still contains objects',
      message: remaining.replace(/^.*?: /, ''),
      because,
      remedy: `${finalizers ? 'Restore the controller that owns the finalizer. ' : ''}List the remaining objects.`,
      commands: [list],
    }
  if (pods.length > 0) {
    const names = [...new Set(pods.flatMap((pod) => pod.metadata.finalizers ?? []))].join(', ')
    const why = `it still contains ${counted(pods.length, 'pod')}${names && ` (finalizers: ${names})`}`
    return { why, because, remedy: 'Check why the pods have not been deleted.', commands: [sh`kubectl describe pods -n ${metadata.name}`] }
  }
  const foreign = [...(spec?.finalizers ?? []), ...(metadata.finalizers ?? [])].filter((finalizer) => finalizer !== 'kubernetes')
  if (foreign.length > 0) return { why: unremovedText(foreign), remedy: 'Restore the controller that owns the finalizer.' }
  const why = 'the namespace controller is not processing it'
  return { why, because: controllerManagerSubjects, remedy: 'Read the controller manager log.', commands: [controllerManagerLog] }
}
