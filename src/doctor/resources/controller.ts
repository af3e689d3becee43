/** Finds the controller of a custom resource or a finalizer by its name, and checks its replicas and its log. */
import { keyOf } from '../../api/object.js'
import { isPodActive } from '../../api/pods/pod-state.js'
import type { Deployment, StatefulSet } from '../../api/types/apps-v1.js'
import type { Pod } from '../../api/types/core-v1.js'
import { kubectlOn } from '../objects/kubectl.js'
import { errorLine, isTroubleLine } from '../logs/log-lines.js'
import { perRun } from '../snapshot/per-run.js'
import type { Snapshot } from '../snapshot/snapshot.js'
import { subjectText } from '../objects/subject.js'
import { lostRace } from '../snapshot/warnings.js'
import type { Conclusion } from '../findings/conclusion.js'
import { entriesIn, type Entry } from '../objects/lookups.js'
import type { CustomKind, CustomObject } from './custom-objects.js'
import type { Failure } from './status.js'

/** These parts of a domain identify no controller. */
const generic = /^(kubernetes|finalizers?|example|resources?|service|.{0,3})$/
const controllerName = /controller|operator|manager/
/** Enough for the leader among the replicas of an operator. */
const podsMax = 3

const isOperator = (pod: Pod): boolean => controllerName.test(pod.metadata.name ?? '') && isPodActive(pod)
const operatorPods = perRun((cluster) => (cluster.known.pods ?? []).filter(isOperator))

/** Returns the parts of an API group or of a finalizer's domain that can identify a controller. */
export function domainWords(name: string): readonly string[] {
  return (name.split('/', 1)[0]?.split('.') ?? []).filter((word) => !generic.test(word))
}

export const hasWord = (name: string, words: readonly string[]): boolean => words.some((word) => `-${name}-`.includes(`-${word}-`))

export const namesIn = (text: string): readonly string[] => text.match(/[\w-]+(?:\.[\w-]+)*/g) ?? []

/** Finds a Deployment without ready pods that is named after the domain of a finalizer, as operators usually are. */
export function stoppedFinalizer({ known }: Snapshot, finalizers: readonly string[]): Conclusion | undefined {
  const words = finalizers.flatMap(domainWords)
  const named = entriesIn<Deployment>({ Deployment: known.deployments }).filter(({ subject }) => hasWord(subject.name, words))
  return named.map(stopped).find(Boolean)
}

/** Requires a controller's name, because an application that is scaled to zero on purpose can have a word of the API group too. */
export function stoppedController({ known }: Snapshot, { group, kind }: CustomKind): Conclusion | undefined {
  const words = [...domainWords(group), `${kind.toLowerCase()}-controller`]
  const compounds = words.filter((word) => word.includes('-'))
  // Take the shortest name, because the other parts of an add-on, such as its webhook, have a suffix.
  const [found] = entriesIn<Deployment | StatefulSet>({ Deployment: known.deployments, StatefulSet: known.statefulSets })
    .filter(({ subject: { name } }) => hasWord(name, controllerName.test(name) ? words : compounds))
    .sort((a, b) => a.subject.name.length - b.subject.name.length)
  return found && stopped(found)
}

function stopped({ subject, object }: Entry<Deployment | StatefulSet>): Conclusion | undefined {
  if (object.status?.readyReplicas) return undefined
  const isOff = object.spec?.replicas === 0
  return {
    why: `${subjectText(subject)} ${isOff ? 'is scaled to zero' : 'has no ready pods'}`,
    because: [subject],
    remedy: `By its name, that workload seems to be the controller. If it is, ${isOff ? 'scale it up to one or more replicas' : 'repair it'}.`,
    commands: [kubectlOn('describe', subject)],
  }
}

/** Returns the last error that the operator has logged about the object, unless it has logged a success since. */
export async function loggedAbout(cluster: Snapshot, { of, subject, object }: CustomObject): Promise<Failure | undefined> {
  const { kind, namespace, name } = subject
  if (namespace && namespace !== (cluster.namespace ?? namespace)) return undefined
  const managers = (object.metadata.managedFields ?? []).flatMap(({ manager = '', subresource }) => (subresource ? manager : []))
  const words = [
    ...domainWords(of.group),
    kind.replace(/(?<=.)Cluster$/, '').toLowerCase(),
    ...managers.filter((each) => each.includes('-')),
  ]
  const operators = operatorPods(cluster)
  const named = operators.filter(({ metadata }) => hasWord(`${metadata.namespace}-${metadata.name}`, words))
  const pods = named.length > 0 ? named : operators.filter(({ metadata }) => metadata.namespace === namespace)
  // Objects of other kinds often have the same name, so require the kind unless the operator and the namespace identify the object.
  const needsKind = named.length === 0 || !namespace || namespace === name
  const isAbout = (line: string): boolean =>
    [name, namespace || name].every((each) => line.includes(each) && namesIn(line).includes(each)) &&
    (!needsKind || line.toLowerCase().includes(kind.toLowerCase()))
  for (const pod of pods.slice(0, podsMax)) {
    for (const container of pod.spec?.containers ?? []) {
      const lines = (await cluster.logOf(pod, container.name)).lines.filter(isAbout)
      const last = lines.findLast((line) => isTroubleLine(line) || /succe|synced|reconciled/i.test(line))
      const message = last && isTroubleLine(last) && !lostRace.test(last) && errorLine([last])
      if (message) return { sign: `log of pod ${keyOf(pod)}`, message }
    }
  }
  return undefined
}
