/** Finds the reference or selector of a failing custom resource that leads nowhere, and the object that was probably meant. */
import { pointerTo } from '../../../api/patch/json-pointer.js'
import type { Advice } from '../../findings/check.js'
import { guard, jsonPatch } from '../../objects/kubectl.js'
import { type Subject, subjectText } from '../../objects/subject.js'
import { nearestWord } from '../../objects/typos.js'
import type { Conclusion } from '../../findings/conclusion.js'
import type { Entry } from '../../objects/lookups.js'
import type { Catalog } from '../../resources/catalog.js'
import type { CustomObject, Kind } from '../../resources/custom-objects.js'
import { fieldsOf } from '../../objects/fields.js'
import { groupIn, labelsOf, type Link, linksIn, type Reference, referencesOf } from '../../resources/references.js'

/** A selector has no `target`. */
export type BrokenReference = Conclusion & { readonly target?: Subject }

/** A field can name an object of these kinds that the controller is still to create. */
const outputKind = /^(?:Secret|ConfigMap|Service)$/
const workloadKind = /^(?:Deployment|StatefulSet|DaemonSet)$/
const absence = /not found|n[o']t (?:exist|find)|missing|no such/i

/** `message` is the controller's error. */
export async function brokenReference(catalog: Catalog, from: CustomObject, message: string): Promise<BrokenReference | undefined> {
  const selectors = linksIn(from.object.spec).filter(({ form }) => form === 'selector')
  const found = await Promise.all([
    ...referencesOf(from, catalog.kinds).map((reference) => missingTarget(catalog, from, reference, message)),
    ...selectors.map((selector) => emptySelection(catalog, from, selector, message)),
  ])
  return found.find((each) => each && !each.confidence) ?? found.find(Boolean)
}

async function missingTarget(catalog: Catalog, from: CustomObject, link: Reference, message: string): Promise<BrokenReference | undefined> {
  const { path, form, of, target } = link
  // Skip a kind that seems misspelled if it may be one that the user cannot list.
  if (!of && catalog.custom.gaps.length > 0) return undefined
  const entries = of && (await catalog.entriesOf(of))
  if (of && (!entries || entries.has(subjectText(target)) || (of.namespaced && !target.namespace))) return undefined
  const existing = [...(entries?.values() ?? [])].map(({ subject }) => subject)
  const isNamed = message.split(/\.?(?:[^\w.-]+|$)/).includes(target.name)
  const isReported = isNamed && absence.test(message)
  // A user with a role in one namespace does not see the objects in another.
  const isInSight = [from.subject.namespace, ''].includes(target.namespace) || existing.some((each) => each.namespace === target.namespace)
  if (!isReported && (outputKind.test(target.kind) || !isInSight)) return undefined
  const why = `${path.join('.')} refers to ${subjectText(target)}, which does not exist`
  const twin = form === 'object' ? await twinOf(catalog, from, link) : undefined
  if (twin) return { target, why: `${why}, but ${subjectText(twin)} does`, ...correction(from, [...path, 'kind'], twin.kind) }
  if (!of) return undefined
  const neighbors = existing.filter(({ namespace }) => namespace === target.namespace).map(({ name }) => name)
  const meant = nearestWord(target.name, neighbors)
  // A string such as clusterName can also name something outside the cluster.
  const isCertain = form === 'object' || isNamed
  if (meant) {
    const advice = correction(from, form === 'object' ? [...path, 'name'] : path, meant)
    return {
      target,
      why: `${why}, but ${meant} does`,
      ...(isCertain ? advice : { remedy: advice.remedy, confidence: 'likely', symptom: 'status' }),
    }
  }
  if (!isCertain) return undefined
  const remedy = `Correct ${path.join('.')}, or create the ${target.kind}.`
  const [elsewhere, ...others] = existing.filter(({ name }) => name === target.name)
  if (!elsewhere || others.length > 0) return { target, why, remedy }
  const advice = fieldsOf(link.value).namespace ? correction(from, [...path, 'namespace'], elsewhere.namespace) : { remedy }
  return { target, why: `${why}, but ${subjectText(elsewhere)} does`, ...advice }
}

/** Returns the object of the same name whose kind is easy to confuse with the one in the reference, as ClusterIssuer is with Issuer. */
async function twinOf(catalog: Catalog, from: CustomObject, { of, target, value }: Reference): Promise<Subject | undefined> {
  const group = of?.group ?? groupIn(fieldsOf(value))
  const lastWord = (kind: string): string => kind.slice(kind.search(/[A-Z][a-z]*$/))
  const isAlike = ({ kind }: Kind): boolean =>
    of
      ? lastWord(kind) === lastWord(target.kind) || (workloadKind.test(kind) && workloadKind.test(target.kind))
      : nearestWord(target.kind, [kind]) !== undefined
  for (const kind of catalog.kinds.filter((each) => each.kind !== target.kind && each.group === (group ?? each.group) && isAlike(each))) {
    const twin = { kind: kind.kind, namespace: kind.namespaced ? target.namespace || from.subject.namespace : '', name: target.name }
    if (subjectText(twin) !== subjectText(from.subject) && (await catalog.entriesOf(kind))?.has(subjectText(twin))) return twin
  }
  return undefined
}

/** A selector that matches nothing is often harmless, so it counts only if the error is about matching. */
async function emptySelection(catalog: Catalog, from: CustomObject, link: Link, message: string): Promise<BrokenReference | undefined> {
  const { path, field, value } = link
  if (!/selector|match|label|\bno\b.{1,80}\bfound/i.test(message)) return undefined
  const candidates = await selectable(catalog, from, field)
  const wanted = labelsOf(field, fieldsOf(value))
  const differences = candidates?.map(({ object: { metadata } }) =>
    wanted.flatMap(([key, text]) => (metadata.labels?.[key] === text ? [] : [{ key, text, actual: metadata.labels?.[key] ?? '' }])),
  )
  if (!differences || differences.some(({ length }) => length === 0)) return undefined
  const why = `${path.join('.')} (${wanted.map((label) => label.join('=')).join(',')}) matches no object`
  const [typo] = differences.find(([first, ...others]) => first && others.length === 0 && nearestWord(first.text, [first.actual])) ?? []
  if (!typo)
    return {
      why,
      remedy: 'Correct the selector, or add its labels to the object that it should select.',
      confidence: 'likely',
      symptom: 'status',
    }
  const labels = fieldsOf(value).matchLabels ? [...path, 'matchLabels'] : path
  return { why: `${why}, but ${typo.key}=${typo.actual} does`, ...correction(from, [...labels, typo.key], typo.actual) }
}

/** Returns the objects of the kind in the field's name, or else those that selectors usually mean. Returns undefined if some are hidden. */
async function selectable(catalog: Catalog, from: CustomObject, field: string): Promise<readonly Entry[] | undefined> {
  const named = catalog.kinds.filter(({ kind }) => `${kind}selector`.toLowerCase() === field.toLowerCase())
  const usual = catalog.kinds.filter(({ group, kind }) => group === '' && (kind === 'Pod' || kind === 'Service'))
  const lists = await Promise.all((named.length > 0 ? named : usual).map((kind) => catalog.entriesOf(kind)))
  if (lists.includes(undefined)) return undefined
  const custom = named.length > 0 ? [] : catalog.custom.objects
  return [...lists.flatMap((entries) => [...(entries?.values() ?? [])]), ...custom].filter(({ object }) => object !== from.object)
}

function correction(from: CustomObject, path: readonly string[], value: string): Advice {
  const [parentPath, field = ''] = [path.slice(0, -1), path.at(-1)]
  const child = (parent: unknown, key: string): unknown => (Array.isArray(parent) ? parent[Number(key)] : fieldsOf(parent)[key])
  const parent = parentPath.reduce(child, from.object)
  // The other fields of the item could hold credentials.
  const unchanged = guard(pointerTo(parentPath), { name: child(parent, 'name'), [field]: child(parent, field) })
  return {
    remedy: `Set ${path.join('.')} to ${value}.`,
    commands: [jsonPatch(from.subject, ...unchanged, { op: Array.isArray(parent) ? 'replace' : 'add', path: pointerTo(path), value })],
  }
}
