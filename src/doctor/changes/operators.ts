/** Withholds the commands that would change an object that an operator manages, whichever check or change suggested them. */
import type { KubeObject } from '../../api/object.js'
import { controllerOf } from '../../api/owner.js'
import { builtinResources } from '../../api/registry.js'
import { editorsOf } from './edits.js'
import type { Found } from '../findings/check.js'
import { type Entry, named } from '../objects/lookups.js'
import { customObjects } from '../resources/custom-objects.js'
import { type Command, commandText, editCommand, kubectlOn } from '../objects/kubectl.js'
import { unlessFailed } from '../reads/out-of-reach.js'
import type { Snapshot } from '../snapshot/snapshot.js'
import { customGroupOf, subjectOf, subjectText } from '../objects/subject.js'

/** Matches a command that changes one object, with the object's type, name and namespace. */
const change =
  /\bkubectl (?:edit|patch|delete|scale|label|set [a-z]+|rollout undo|apply view-last-applied)(?: --\S+)? ([a-z][\w.-]*) ([\w.:-]+)(?:[^|&]{0,500}? -n ([\w-]+))?/g
/** An operator replaces a pod or a run that is deleted, and leaves the labels and taints of nodes to the user. */
const unguardedKinds: ReadonlySet<string> = new Set(['Pod', 'Job', 'Node'])
const byHand = /^kubectl-(?:edit|patch|set|scale|rollout)/

/** Returns the name of the operator, or of the custom resource, that manages an object. Helm and GitOps tools are no operators. */
export function operatorOf(object: KubeObject): string | undefined {
  const owner = controllerOf(object)
  if (owner && customGroupOf(owner.apiVersion).group) return `${owner.kind} ${owner.name}`
  const label = object.metadata.labels?.['app.kubernetes.io/managed-by']
  if (label?.includes('operator')) return label
  // An operator that fills in one field of a user's object does not manage it.
  const authors = editorsOf(object).flatMap(({ manager = '', subresource }) => (subresource || byHand.test(manager) ? [] : manager))
  return authors.every((each) => each.includes('operator')) ? authors[0] : undefined
}

/** Returns the finding without the commands and the rollback that an operator would undo, or that could break its work. */
export async function sparingOperators(cluster: Snapshot, finding: Found): Promise<Found> {
  const [fixed, undone] = await Promise.all([firstManaged(cluster, finding.commands), firstManaged(cluster, finding.rollback)])
  const { subject, object } = fixed ?? undone ?? (await managedWorkload(cluster, finding)) ?? {}
  if (!subject || !object) return finding
  const isSaid = finding.remedy.includes(` manages ${subjectText(subject)} `)
  const warning = `An operator (${operatorOf(object)}) manages ${subjectText(subject)}, so make any change in the operator's configuration.`
  return {
    ...finding,
    ...(fixed ? { commands: [kubectlOn('describe', fixed.subject)] } : {}),
    ...(undone ? { rollback: [] } : {}),
    hint: isSaid ? finding.hint : [finding.hint, warning].filter(Boolean).join(' '),
  }
}

/** Advice without a command, such as that to lower a request, is about the workload of the finding's pods. */
async function managedWorkload(cluster: Snapshot, { about: [first], isObservation }: Found): Promise<Entry | undefined> {
  const pod = first?.kind === 'Pod' && !isObservation && named(cluster.known.pods, first.name, first.namespace)
  return pod ? firstManaged(cluster, [editCommand(cluster.workloadOf(pod))]) : undefined
}

async function firstManaged(cluster: Snapshot, commands: readonly Command[] = []): Promise<Entry | undefined> {
  for (const [, type = '', name = '', namespace = ''] of commands.flatMap((each) => [...commandText(each).matchAll(change)])) {
    const entry = await unlessFailed(find(cluster, type, name, namespace))
    // An object that is being deleted is no longer reconciled. finalizers.ts decides about it.
    if (entry && !entry.object.metadata.deletionTimestamp && operatorOf(entry.object)) return entry
  }
  return undefined
}

async function find(cluster: Snapshot, type: string, name: string, namespace: string): Promise<Entry | undefined> {
  const [noun, ...groupParts] = type.split('.')
  const isType = ({ group, kind, resource }: Readonly<Record<'group' | 'kind' | 'resource', string>>): boolean =>
    (noun === kind.toLowerCase() || noun === resource) && (groupParts.length === 0 || group === groupParts.join('.'))
  const of = builtinResources().find(isType)
  if (!of) {
    const { objects } = await customObjects(cluster)
    return objects.find((each) => isType(each.of) && each.subject.name === name && each.subject.namespace === namespace)
  }
  const object = unguardedKinds.has(of.kind) ? undefined : named(await cluster.metadata(of), name, namespace)
  return object && { subject: subjectOf(of.kind, object), object }
}
