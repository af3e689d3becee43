/** Decides what to do about the finalizers that hold an object. No other file may suggest that one be removed. */
import { isReady } from '../../../api/conditions.js'
import type { KubeObject } from '../../../api/object.js'
import type { Pod } from '../../../api/types/core-v1.js'
import { jsonPatch, kubectlOn, lastResort, logCommand } from '../../objects/kubectl.js'
import type { Snapshot } from '../../snapshot/snapshot.js'
import { type Subject, subjectText } from '../../objects/subject.js'
import type { Conclusion } from '../../findings/conclusion.js'
import { domainWords, hasWord } from '../../resources/controller.js'
import { fieldsOf } from '../../objects/fields.js'

/** Matches a finalizer that exists to prevent a deletion, as opposed to cleaning up after it. */
const protective = /protect|prevent|in-?use|retain|retention|guard/i
/** Matches the kinds that hold keys or data. */
const preciousKind = /Secret|Key|Certificate|Volume|Disk|Snapshot|Backup|Bucket|Database|Storage|Cluster$/
/** The controllers of Kubernetes' own finalizers are never uninstalled. */
const builtIn = /^(?:[\w-]+\.){0,3}kubernetes\.io\/|^orphan$/
/** Every operator has such a word in its name. */
const role = /^(?:operator|controller|manager)s?$/

/** Returns the clause for finalizers that are still in place. */
export const unremovedText = (finalizers: readonly string[]): string =>
  `no controller has removed the ${finalizers.length > 1 ? 'finalizers' : 'finalizer'} ${finalizers.join(', ')}`

/** Suggests the removal of the `stuck` finalizers only if they protect nothing, and no controller for them seems to run. */
export function finalizerAdvice(cluster: Snapshot, subject: Subject, object: KubeObject, stuck: readonly string[]): Conclusion {
  const why = unremovedText(stuck)
  const controller = runningController(cluster, object, stuck)
  const isProtective = stuck.some((each) => protective.test(each))
  if (controller)
    return {
      why,
      remedy: `${cluster.ownerText(controller)} is running and seems to own the finalizer, so leave it in place. Its log may show what the deletion waits for.`,
      commands: [logCommand(controller)],
      // A running controller that keeps a protective finalizer is doing its job.
      ...(stuck.every((each) => protective.test(each)) ? { isObservation: true } : {}),
    }
  const commands = [kubectlOn('describe', subject)]
  if (isProtective || preciousKind.test(subject.kind))
    return {
      why,
      remedy: `Restore the controller that owns the finalizer. Leave the finalizer in place, because it may protect keys or data in ${subjectText(subject)}.`,
      commands,
    }
  if (!cluster.known.pods || stuck.some((each) => builtIn.test(each)))
    return { why, remedy: 'Check that the controller that owns the finalizer is running, and read its log.', commands }
  const [path, all] = ['/metadata/finalizers', object.metadata.finalizers ?? []]
  const others = all.filter((each) => !stuck.includes(each))
  return {
    why,
    remedy: 'Check the controller that owns the finalizer. If it was uninstalled, skip its cleanup and remove the finalizer yourself.',
    // The patch fails if the list has changed since.
    commands: lastResort(subject, jsonPatch(subject, { op: 'test', path, value: all }, { op: 'replace', path, value: others })),
  }
}

/** Returns a ready pod whose workload is named like the field manager of the finalizers, or else after their domain. */
function runningController(cluster: Snapshot, { metadata }: KubeObject, finalizers: readonly string[]): Pod | undefined {
  const managers = (metadata.managedFields ?? []).flatMap(({ manager = '', fieldsV1 }) => {
    const owned = fieldsOf(fieldsOf(fieldsOf(fieldsV1)['f:metadata'])['f:finalizers'])
    return finalizers.some((each) => `v:"${each}"` in owned) && !manager.startsWith('kubectl') ? manager : []
  })
  const words = finalizers
    .filter((each) => !builtIn.test(each))
    .flatMap(domainWords)
    .filter((word) => !role.test(word))
  const ready = (cluster.known.pods ?? []).filter(isReady).map((pod) => ({ pod, name: cluster.workloadOf(pod).name }))
  const byManager = ready.find(({ name }) => name.includes('-') && managers.some((manager) => hasWord(manager, [name])))
  return (byManager ?? ready.find(({ pod, name }) => hasWord(`${pod.metadata.namespace}-${name}`, words)))?.pod
}
