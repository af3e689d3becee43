/** Finds the objects that a custom resource refers to or creates, by the names of its fields. */
import { isRecord } from '../../../base/record.js'
import type { Subject } from '../../subject.js'
import type { CustomKind, CustomObject } from './custom-objects.js'
import { fieldsOf, textOf } from './fields.js'

export interface Reference {
  /** The keys that lead to the reference, starting with "spec". */
  readonly path: readonly string[]
  readonly target: Subject
  /** Absent for a built-in kind. */
  readonly of: CustomKind | undefined
}

export const referenceField = /Refs?$|^dependsOn$/
/** These fields hold the settings of another program, or the template of another object. */
export const foreignField = /^(?:values|template|config|parameters)$/
export const referenceDepthMax = 8

const coreKinds = ['Secret', 'ConfigMap', 'ServiceAccount', 'Service']

export function referencesOf(from: CustomObject, kinds: readonly CustomKind[]): readonly Reference[] {
  const visit = (value: unknown, path: readonly string[], field: string): readonly Reference[] => {
    if (path.length > referenceDepthMax || foreignField.test(field)) return []
    if (Array.isArray(value)) return value.flatMap((item, at) => visit(item, [...path, String(at)], field))
    if (!isRecord(value)) return []
    const name = textOf(value.name)
    if (!name || !referenceField.test(field)) return Object.entries(value).flatMap(([key, item]) => visit(item, [...path, key], key))
    const kind = textOf(value.kind) || impliedKind(field, from.of, kinds)
    if (!kind) return []
    const group = textOf(value.group) || textOf(value.apiGroup) || textOf(value.apiVersion).split('/')[0]
    const of = kindNamed(kind, group, from.of, kinds)
    const namespace = of?.namespaced === false ? '' : textOf(value.namespace) || from.subject.namespace
    return [{ path, of, target: { kind, namespace, name } }]
  }
  return visit(from.object.spec, ['spec'], 'spec')
}

/** Returns "Issuer" for issuerRef, and "Secret" for tokenSecretRef. */
function impliedKind(field: string, own: CustomKind, kinds: readonly CustomKind[]): string | undefined {
  if (field === 'dependsOn') return own.kind
  const stem = field.replace(/(?:Key)?Refs?$/, '').toLowerCase()
  const siblings = kinds.filter(({ group }) => group === own.group).map(({ kind }) => kind)
  return [...siblings, ...coreKinds].filter((kind) => stem.endsWith(kind.toLowerCase())).sort((a, b) => b.length - a.length)[0]
}

/** Without a group, a kind belongs to the referring object's group, or else to the only add-on that has it. */
function kindNamed(kind: string, group: string | undefined, own: CustomKind, kinds: readonly CustomKind[]): CustomKind | undefined {
  const named = kinds.filter((each) => each.kind === kind)
  const inGroup = named.find((each) => each.group === (group || own.group))
  return inGroup ?? (group || named.length > 1 || coreKinds.includes(kind) ? undefined : named[0])
}

/** Returns the Secret that the object is meant to create, as a Certificate, an ExternalSecret or a SealedSecret is. */
export function createdSecret({ of, subject, object }: CustomObject): Subject | undefined {
  const spec = fieldsOf(object.spec)
  const name = of.kind.endsWith('Secret') ? textOf(fieldsOf(spec.target).name) || subject.name : textOf(spec.secretName)
  return name ? { kind: 'Secret', namespace: subject.namespace, name } : undefined
}
