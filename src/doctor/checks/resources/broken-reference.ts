/** Finds the reference of a failing custom resource that leads nowhere, and the object that was probably meant. */
import { resources } from '../../../client/resources.js'
import type { Advice } from '../../check.js'
import type { ClusterView } from '../../cluster-view.js'
import { jsonPatch } from '../../kubectl.js'
import { type Subject, subjectText } from '../../subject.js'
import { nearestWord } from '../../typos.js'
import { unlessForbidden } from '../workload/unless-forbidden.js'
import { type CustomObject, type CustomObjects, qualifiedSubject } from './custom-objects.js'
import type { Reference } from './references.js'

export interface BrokenReference extends Advice {
  readonly target: Subject
  readonly why: string
}

/** `message` is the controller's error. */
export async function brokenReference(
  cluster: ClusterView,
  { objects }: CustomObjects,
  from: CustomObject,
  references: readonly Reference[],
  message: string,
): Promise<BrokenReference | undefined> {
  for (const reference of references) {
    const { path, of, target } = reference
    const existing = of
      ? objects.filter((each) => each.of === of).map(({ subject }) => subject)
      : await coreObjects(cluster, target, message)
    if (!existing || existing.some((each) => subjectText(each) === subjectText(target))) continue
    const why = `${path.join('.')} refers to ${subjectText(target)}, which does not exist`
    const isNear = ({ namespace }: Subject): boolean => namespace === '' || namespace === target.namespace
    // Add-ons pair a namespaced kind with a cluster-scoped one, such as Issuer and ClusterIssuer.
    const isTwin = (kind: string): boolean => kind.replace(/^Cluster/, '') === target.kind.replace(/^Cluster/, '')
    const twin = objects.find(
      ({ subject, of: its }) => its.group === of?.group && isTwin(its.kind) && subject.name === target.name && isNear(subject),
    )
    if (twin) return { target, why: `${why}, but ${subjectText(twin.subject)} does`, ...correction(from, reference, 'kind', twin.of.kind) }
    const names = existing.filter(isNear).map(({ name }) => name)
    const meant = nearestWord(target.name, names)
    if (meant) return { target, why: `${why}, but ${meant} does`, ...correction(from, reference, 'name', meant) }
    return { target, why, remedy: `Correct the reference, or create the ${target.kind}.` }
  }
  return undefined
}

/** A field can also name a Secret that the controller is to create, so only one that the error mentions counts. */
async function coreObjects(
  cluster: ClusterView,
  { kind, namespace, name }: Subject,
  message: string,
): Promise<readonly Subject[] | undefined> {
  const of = kind === 'Secret' ? resources.secrets : kind === 'ConfigMap' ? resources.configMaps : undefined
  if (!of || !namespace || !message.split(/[^\w.-]+/).includes(name) || !/not found|does not exist/i.test(message)) return undefined
  const keys = await unlessForbidden(cluster.names(of))
  const prefix = `${namespace}/`
  return keys && [...keys].filter((key) => key.startsWith(prefix)).map((key) => ({ kind, namespace, name: key.slice(prefix.length) }))
}

function correction(from: CustomObject, { path }: Reference, field: 'kind' | 'name', value: string): Advice {
  const pointer = [...path, field].map((key) => `/${key.replaceAll('~', '~0').replaceAll('/', '~1')}`).join('')
  return {
    remedy: `Set the ${field} in the reference to ${value}.`,
    commands: [jsonPatch(qualifiedSubject(from), { op: 'add', path: pointer, value })],
  }
}
