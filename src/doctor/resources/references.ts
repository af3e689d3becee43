/** Finds the objects that a custom resource refers to, by the names of its fields. */
import { isRecord } from '../../base/record.js'
import type { Subject } from '../objects/subject.js'
import { type CustomObject, isCustomGroup, type Kind } from './custom-objects.js'
import { type Fields, fieldsOf, textOf } from '../objects/fields.js'

/** A field of a spec that names or selects other objects. */
export interface Link {
  /** The keys that lead to the field, starting with "spec". */
  readonly path: readonly string[]
  /** The last key that is not an index. */
  readonly field: string
  /** An object such as `issuerRef`, a string such as `secretName`, or a label selector. */
  readonly form: 'object' | 'name' | 'selector'
  readonly value: unknown
}

export interface Reference extends Link {
  readonly target: Subject
  /** Absent if the cluster has no such kind, or the user cannot list it. */
  readonly of: Kind | undefined
}

/** These fields hold the settings of another program, or the template of another object. */
const foreignField = /^(?:values|template|config|parameters)$/
const depthMax = 8
/** Excludes variables, patterns, and the placeholders in a bundle. */
const plainName = /^[\w.:-]{1,253}$/
/** The built-in kinds that the name of a field can imply. Others, such as Role and Node, often stand for things outside the cluster. */
const impliable = /^(?:Secret|ConfigMap|ServiceAccount|Service|PersistentVolumeClaim|Deployment|StatefulSet|\w+Class)$/

export function linksIn(value: unknown, path: readonly string[] = ['spec'], field = 'spec'): readonly Link[] {
  if (path.length > depthMax || foreignField.test(field)) return []
  if (Array.isArray(value)) return value.flatMap((item, at) => linksIn(item, [...path, String(at)], field))
  if (typeof value === 'string') return /.(?:Name|Ref)s?$/.test(field) ? [{ path, field, form: 'name', value }] : []
  if (!isRecord(value)) return []
  if (textOf(value.name) && /(?:Refs?|From)$|^dependsOn$/.test(field)) return value.optional ? [] : [{ path, field, form: 'object', value }]
  if (/selector$/i.test(field) && labelsOf(field, value).length > 0) return [{ path, field, form: 'selector', value }]
  return Object.entries(value).flatMap(([key, item]) => linksIn(item, [...path, key], key))
}

/** Returns the labels that a selector requires. If no object has them, its expressions do not matter. */
export function labelsOf(field: string, selector: Fields): readonly (readonly [string, string])[] {
  const entries = Object.entries(fieldsOf(selector.matchLabels ?? (/^(?:selector|nodeSelector)$/.test(field) ? selector : {})))
  return entries.every((entry): entry is [string, string] => typeof entry[1] === 'string') ? entries : []
}

export function referencesOf(from: CustomObject, kinds: readonly Kind[]): readonly Reference[] {
  return linksIn(from.object.spec).flatMap((link) => {
    const fields = link.form === 'object' ? fieldsOf(link.value) : { name: link.value }
    const name = textOf(fields.name)
    const kind = plainName.test(name) && (textOf(fields.kind) || impliedKind(link.field, from.of, kinds))
    if (!kind) return []
    const of = kindNamed(kind, groupIn(fields), from.of, kinds)
    const namespace = of?.namespaced === false ? '' : textOf(fields.namespace) || from.subject.namespace
    return [{ ...link, of, target: { kind, namespace, name } }]
  })
}

/** Returns undefined if the reference leaves the group open. */
export function groupIn({ group, apiGroup, apiVersion }: Fields): string | undefined {
  return textOf(group) || textOf(apiGroup) || (apiVersion === 'v1' ? '' : textOf(apiVersion).split('/')[0] || undefined)
}

/** Returns "Issuer" for issuerRef, "Secret" for tokenSecretName, and the group's only kind of class for className. */
function impliedKind(field: string, own: Kind, kinds: readonly Kind[]): string | undefined {
  if (field === 'dependsOn') return own.kind
  if (field === 'scaleTargetRef') return 'Deployment'
  if (field === 'claimName') return 'PersistentVolumeClaim'
  const stem = field.replace(/(?:Key)?(?:Ref|Name)s?$/, '').toLowerCase()
  const siblings = kinds.filter(({ group }) => group === own.group)
  const builtin = kinds.filter(({ group, kind }) => impliable.test(kind) && !isCustomGroup(group))
  const [longest] = [...siblings, ...builtin]
    .filter(({ kind }) => stem.endsWith(kind.toLowerCase()))
    .sort((a, b) => b.kind.length - a.kind.length)
  const [only, ...others] = siblings.filter(({ kind }) => kind !== own.kind && kind.toLowerCase().endsWith(stem))
  return (longest ?? (others.length === 0 ? only : undefined))?.kind
}

/** Without a group, a kind belongs to the referring object's group, or else is built in, or else belongs to the only add-on that has it. */
export function kindNamed(kind: string, group: string | undefined, own: Kind, kinds: readonly Kind[]): Kind | undefined {
  const named = kinds.filter((each) => each.kind === kind)
  if (group !== undefined) return named.find((each) => each.group === group)
  const inGroup = named.find((each) => each.group === own.group) ?? named.find((each) => !isCustomGroup(each.group))
  return inGroup ?? (named.length === 1 ? named[0] : undefined)
}
