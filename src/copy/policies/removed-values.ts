/** Finds the copied object in which an admission policy would take a removed value for a real one. */
import { keyOf, type UnknownObject } from '../../api/object.js'
import type { NamedRuleWithOperations } from '../../api/types/admissionregistration-v1.js'
import { isRecord } from '../../base/record.js'
import type { ClusterCopy } from '../copy.js'
import { builtinOf } from '../read/kinds.js'
import { hasPlaceholder } from '../read/values.js'
import { annotationRead, readsOf } from './expressions.js'
import { expressionsOf, type Policy } from './policies.js'

const dataFields = ['data', 'binaryData', 'stringData']
/** The fields with placeholders in the kinds that have no pod template. */
const storageFields = ['parameters', 'mountOptions', 'volumeAttributes', 'attachmentMetadata', 'options']

/** Returns a phrase for the removed values that the policy would read, or undefined if it only sees the values of new requests. */
export function removedValuesFor(policy: Policy, { objects, manifests }: Pick<ClusterCopy, 'objects' | 'manifests'>): string | undefined {
  const reads = readsOf(expressionsOf(policy)) ?? new Set<string>()
  const rules = policy.spec?.matchConstraints?.resourceRules ?? []
  // A stored object is never created again, but a manifest is.
  const laterRules = rules.filter(({ operations = [] }) => operations.some((operation) => operation !== 'CREATE'))
  const isSeen = (object: UnknownObject, by: readonly NamedRuleWithOperations[]): boolean =>
    by.some((rule) => covers(rule, object)) || (object.kind === 'Namespace' && reads.has('namespaceObject'))
  const seen = [...objects.filter((object) => isSeen(object, laterRules)), ...manifests.filter((object) => isSeen(object, rules))]
  const lacking = seen.find((object) => lacksAnnotation(object, reads) || lacksData(object, reads) || lacksSetting(object, reads))
  return lacking && `the removed values of ${lacking.kind} ${keyOf(lacking)}`
}

function covers({ apiGroups = [], resources = [] }: NamedRuleWithOperations, object: UnknownObject): boolean {
  const { group, resource } = builtinOf(object) ?? {}
  const isListed = (list: readonly string[], name: string | undefined): boolean => list.some((each) => each === '*' || each === name)
  const parents = resources.map((each) => each.replace(/\/.*/, ''))
  return isListed(apiGroups, group) && isListed(parents, resource)
}

function lacksAnnotation({ metadata }: UnknownObject, reads: ReadonlySet<string>): boolean {
  const isRead = (key: string): boolean => reads.has('annotations') || reads.has(annotationRead(key))
  return Object.entries(metadata.annotations ?? {}).some(([key, value]) => isRead(key) && hasPlaceholder(value))
}

function lacksData(object: UnknownObject, reads: ReadonlySet<string>): boolean {
  const keepsOnlyKeys = object.kind === 'ConfigMap' || object.kind === 'Secret'
  const hasKeys = dataFields.some((field) => Object.keys(object[field] ?? {}).length > 0)
  return keepsOnlyKeys && hasKeys && dataFields.some((field) => reads.has(field))
}

function lacksSetting(value: unknown, reads: ReadonlySet<string>): boolean {
  if (!isRecord(value)) return false
  return Object.entries(value).some(([field, member]) =>
    storageFields.includes(field) ? reads.has(field) && hasPlaceholder(member) : lacksSetting(member, reads),
  )
}
