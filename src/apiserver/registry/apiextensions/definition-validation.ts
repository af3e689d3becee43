/**
 * Validates a CRD. Error paths follow upstream's internal type, which moves the schema, columns, subresources and selectable fields to the
 * top of the spec if all versions share them.
 */
import { isConditionTrue } from '../../../api/conditions.js'
import { ownParts, sharedParts, type VersionParts } from '../../../api/structural/version-parts.js'
import type { FieldError } from '../../../api/status.js'
import { innerSchemas } from '../../../api/structural/members.js'
import type { CustomResourceDefinition, JSONSchemaProps } from '../../../api/types/apiextensions-v1.js'
import { FieldErrors, immutable } from '../../../api/validation/field-errors.js'
import { isSubdomain, mustBeLabel1035, mustBeSubdomain } from '../../../api/validation/names.js'
import type { Steps } from '../../../base/steps.js'
import { approvalAnnotation, approvalOf, isProtectedGroup } from './approval.js'
import { validateConversion } from './conversion-validation.js'
import { validateNames, requiredNames } from './names-validation.js'
import { validateVersionParts } from './version-validation.js'

type Definition = CustomResourceDefinition
type Spec = Definition['spec']

const scopes = new Set(['Cluster', 'Namespaced'])

export function* validateCustomResourceDefinition(given: Definition, old: Definition | undefined): Steps<FieldError[]> {
  // Decoding turns an omitted list into null.
  const versions = (given.spec.versions as Spec['versions'] | null) ?? []
  const definition = { ...given, spec: { ...given.spec, versions } }
  const { metadata, spec, status } = definition
  const errors = new FieldErrors()
  if (!old)
    for (const member of ['name', 'generateName'] as const)
      if (metadata[member] && metadata[member] !== `${spec.names?.plural ?? ''}.${spec.group ?? ''}`)
        errors.invalid(`metadata.${member}`, metadata[member], 'must be spec.names.plural+"."+spec.group')
  yield* validateSpec(errors, definition, old)
  if (old) validateImmutable(errors, definition, old)
  validateNames(errors, 'status.acceptedNames', status?.acceptedNames)
  validateStoredVersion(errors, definition)
  validateApproval(errors, definition, old)
  if (spec.preserveUnknownFields === true && old?.spec.preserveUnknownFields !== true) {
    const detail = 'cannot set to true, set x-kubernetes-preserve-unknown-fields to true in spec.versions[*].schema instead'
    errors.invalid('spec.preserveUnknownFields', true, detail)
  }
  return [...errors.list]
}

/** Validates an update of the status subresource. */
export function validateCustomResourceDefinitionStatus({ status }: Definition): FieldError[] {
  const errors = new FieldErrors()
  validateNames(errors, 'status.acceptedNames', status?.acceptedNames)
  return [...errors.list]
}

function* validateSpec(errors: FieldErrors, { spec }: Definition, old: Definition | undefined): Steps<void> {
  if (!spec.group) errors.required('spec.group')
  else if (!isSubdomain(spec.group)) mustBeSubdomain(errors, 'spec.group', spec.group)
  else if (!spec.group.includes('.')) errors.invalid('spec.group', spec.group, 'should be a domain with at least one dot')
  errors.word('spec.scope', spec.scope, scopes)
  for (const [i, { schema }] of spec.versions.entries())
    if (!schema?.openAPIV3Schema) errors.required(`spec.versions[${i}].schema.openAPIV3Schema`)
  if (spec.preserveUnknownFields && spec.versions.some(({ schema }) => hasDefaults(schema?.openAPIV3Schema)))
    errors.invalid('spec.preserveUnknownFields', true, 'must be false in order to use defaults in the schema')
  const shared = sharedParts(spec.versions)
  yield* validateVersion(errors, spec, shared, old)
  requiredNames(errors, 'spec.names', spec.names)
  validateNames(errors, 'spec.names', spec.names)
  const hasStatus = spec.versions.some(({ subresources }) => subresources?.status)
  yield* validateVersionParts(errors, shared, { path: 'spec', schemaName: 'validation', hasStatus, old: old?.spec.versions ?? [] })
  validateConversion(errors, spec, old)
}

function hasDefaults(schema: JSONSchemaProps | undefined): boolean {
  return schema !== undefined && (schema.default !== undefined || innerSchemas(schema).some(hasDefaults))
}

function* validateVersion(errors: FieldErrors, { versions }: Spec, shared: VersionParts, old: Definition | undefined): Steps<void> {
  // As in Kubernetes, the first of two versions with the same name decides whether both have a status.
  const firstByName = new Map(versions.toReversed().map((version) => [version.name, version]))
  for (const [i, version] of versions.entries()) {
    const path = `spec.versions[${i}]`
    mustBeLabel1035(errors, `${path}.name`, version.name ?? '')
    validateDeprecation(errors, `${path}.deprecationWarning`, version.deprecated, version.deprecationWarning)
    const hasStatus = firstByName.get(version.name)?.subresources?.status !== undefined
    yield* validateVersionParts(errors, ownParts(version, shared), { path, schemaName: 'schema', hasStatus, old: old?.spec.versions ?? [] })
  }
  const names = versions.map(({ name }) => name)
  if (firstByName.size < names.length) errors.invalid('spec.versions', names, 'must contain unique version names')
  if (versions.filter(({ storage }) => storage).length !== 1)
    errors.invalid('spec.versions', names.length === 0 ? null : names, 'must have exactly one version marked as storage version')
  if (names[0]) mustBeLabel1035(errors, 'spec.version', names[0])
}

const warningBytesMax = 256
const unprintable = /[^\p{L}\p{M}\p{N}\p{P}\p{S} ]/u

function validateDeprecation(errors: FieldErrors, path: string, deprecated = false, warning: string | undefined): void {
  if (warning === undefined) return
  if (!deprecated) return errors.invalid(path, warning, 'can only be set for deprecated versions')
  const size = (text: string) => new TextEncoder().encode(text).length
  if (size(warning) > warningBytesMax) errors.invalid(path, warning, `must be <= ${warningBytesMax} characters long`)
  if (warning === '') errors.invalid(path, warning, 'must not be an empty string')
  const at = warning.search(unprintable)
  if (at >= 0) {
    const index = size(warning.slice(0, at))
    errors.invalid(path, warning, `must only contain printable UTF-8 characters; non-printable character found at index ${index}`)
  }
}

/** Rejects changes to the fields that locate or identify stored objects. Scope and kind become immutable once the CRD is established. */
function validateImmutable(errors: FieldErrors, { spec }: Definition, old: Definition): void {
  const before = old.spec
  const keep = (path: string, value: unknown, was: unknown) => {
    if (value !== was) errors.invalid(path, value, immutable)
  }
  if (isConditionTrue(old, 'Established')) {
    keep('spec.scope', spec.scope, before.scope)
    keep('spec.names.kind', spec.names.kind, before.names.kind)
  }
  keep('spec.group', spec.group, before.group)
  keep('spec.names.plural', spec.names.plural, before.names.plural)
}

function validateStoredVersion(errors: FieldErrors, { spec, status }: Definition): void {
  const path = 'status.storedVersions'
  const stored = status?.storedVersions ?? []
  const versions = spec.versions
  if (stored.length === 0) return errors.invalid(path, null, 'must have at least one stored version')
  const left = new Set(stored)
  // For a duplicate version name, the second `delete` returns false.
  for (const { name, storage } of versions)
    if (!left.delete(name) && storage) errors.invalid(path, stored, `must have the storage version ${name}`)
  // If a version is listed twice, the error names its last index.
  for (const [name, i] of new Map(stored.map((each, index) => [each, index]))) {
    if (!left.has(name)) continue
    const detail = `missing from spec.versions; ${name} was previously a storage version, and must remain in spec.versions until a storage migration ensures no data remains persisted in ${name} and removes ${name} from status.storedVersions`
    errors.invalid(`${path}[${i}]`, name, detail)
  }
}

function validateApproval(errors: FieldErrors, { metadata, spec }: Definition, old: Definition | undefined): void {
  if (!isProtectedGroup(spec.group ?? '')) return
  const { state, reason } = approvalOf(metadata)
  // An update that leaves the approval state unchanged is allowed.
  if (old && approvalOf(old.metadata).state === state) return
  const path = `metadata.annotations[${approvalAnnotation}]`
  if (state === 'missing') errors.required(path, reason)
  if (state === 'invalid') errors.invalid(path, metadata.annotations?.[approvalAnnotation], reason)
}
