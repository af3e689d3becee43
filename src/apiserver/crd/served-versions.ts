/** Builds a ServedResource for each version of a CRD. */
import { byPriority } from '../../api/discovery/discovery.js'
import { parseJsonPath } from '../../api/json-path.js'
import { cloneJson } from '../../api/clone-json.js'
import type { Column, ResourceInfo, Subresource } from '../../api/kinds.js'
import { apiVersionOf, parseApiVersion, type JsonValue, type UnknownObject } from '../../api/object.js'
import { forbidden, type FieldError } from '../../api/status.js'
import { goText, goType } from '../../api/structured-merge/go-values.js'
import { compileStructural, type StructuralSchema } from '../../api/structural/structural-schema.js'
import type { PatternCompiler } from '../../api/structural/scalar-checks.js'
import { customPrinter } from '../../api/tables/custom.js'
import type { CustomResourceDefinition, CustomResourceDefinitionVersion, WebhookConversion } from '../../api/types/apiextensions-v1.js'
import { type CacherDeps, makeStored } from '../builtin-resources.js'
import { customStorePrefix, type ObjectCodec, type ServedResource, type StoredResource } from '../registry/resource.js'
import type { Converter } from './conversion-webhook.js'
import { convertingStore, webhookConversions } from './converting-store.js'
import { type SchemaSource, schemaSource } from './schema-source.js'
import { sameJson } from '../../api/same-json.js'
import type { Strategy } from '../registry/strategy.js'

/**
 * Limits the size of the defaults added to one request. Item defaults are copied for each item, so a small request could grow to gigabytes.
 */
const defaultBytesMax = 3 * 2 ** 20

type Definition = CustomResourceDefinition
type Version = CustomResourceDefinitionVersion

export interface ServingDeps {
  /** A hash that identifies the CRD's current state. */
  readonly fingerprint: string
  /** Returns the storageVersionHash for discovery, or undefined until it is computed. */
  readonly storageVersionHash: () => string | undefined
  readonly cacherDeps: CacherDeps
  readonly patterns: PatternCompiler
  /** Creates the converter for a CRD's conversion webhook. */
  readonly converter: (webhook: WebhookConversion) => Converter
}

/** Returns the served versions. They share one lazily started watch cache, except with a conversion webhook, where each has its own. */
export function servedVersions(definition: Definition, deps: ServingDeps): ServedResource[] {
  const { versions, conversion } = definition.spec
  const storage = versions.find((version) => version.storage)
  if (!storage) return []
  const sources = new Map(versions.map((version) => [version.name, schemaSource(version.schema?.openAPIV3Schema)]))
  const sourceOf = ({ name }: Version) => sources.get(name) as SchemaSource
  const schemas = new Map([...sources].map(([name, source]) => [name, compileStructural(source, deps.patterns)]))
  const schemaOf = ({ name }: Version) => schemas.get(name) as StructuralSchema
  const strategy = strategyOf(definition)
  const storedInfo = infoOf(definition, storage, deps)
  const served = new Map<string, ServedResource>()
  const webhook = conversion?.strategy === 'Webhook' ? conversion.webhook : undefined
  const convert = webhook ? deps.converter(webhook) : renamed
  const prune = (object: UnknownObject, apiVersion: string) =>
    schemas.get(parseApiVersion(apiVersion).version)?.decodeStored(object) ?? object
  const stored = apiVersionOf(storedInfo)
  const defined = new Map<string, ServedResource>()
  /** A stored object gets only the defaults of the version that it is stored in. */
  const complete = (object: UnknownObject) => {
    const own = schemas.get(parseApiVersion(object.apiVersion ?? '').version)
    const read = own?.decodeStored(object) ?? object
    own?.applyDefaults(read)
    return read
  }
  /** Creates a StoredResource that presents all objects in one version. */
  const seenAs = (info: ResourceInfo, schema: StructuralSchema): StoredResource => {
    const converted = new WeakSet<Uint8Array>()
    const options = { store: deps.cacherDeps.store, convert, seen: apiVersionOf(info), stored, prune, complete, converted }
    const store = convertingStore(options)
    const normalize = (object: UnknownObject, value?: Uint8Array) =>
      value && converted.has(value) ? undefined : normalized(schema, info, object)
    const made = makeStored(info, strategy, customStorePrefix(storedInfo), { ...deps.cacherDeps, store, normalize })
    return { ...made, versions: served, normalize, defined, webhook: webhook && webhookConversions(options) }
  }
  const shared = webhook ? undefined : seenAs(storedInfo, schemaOf(storage))
  for (const version of versions) {
    const info = infoOf(definition, version, deps)
    const schema = schemaOf(version)
    const warning = deprecationOf(info, version, versions)
    const scale = version.subresources?.scale
    const resource: ServedResource = {
      info,
      generation: definition.metadata.generation,
      isTerminating: definition.metadata.deletionTimestamp !== undefined,
      stored: shared ?? seenAs(info, schema),
      codec: codecOf(schema, scale, !shared || version === storage),
      schema: { hash: deps.fingerprint, read: sourceOf(version) },
      ...(!shared || version === storage ? {} : { conversion: conversionOf(info, schema, storedInfo) }),
      ...(warning ? { deprecationWarning: warning } : {}),
      ...(scale ? { scale } : {}),
    }
    defined.set(apiVersionOf(info), resource)
    if (version.served) served.set(apiVersionOf(info), resource)
  }
  return [...served.values()]
}

/** The conversion strategy None, which changes only apiVersion. */
const renamed: Converter = (objects, apiVersion) => Promise.resolve(objects.map((object) => ({ ...object, apiVersion })))

/** Returns a version's deprecation warning. The default text recommends the newest served version, if there is one. */
function deprecationOf({ group, version, kind }: ResourceInfo, { deprecated, deprecationWarning }: Version, all: readonly Version[]) {
  if (!deprecated) return undefined
  const better = all
    .filter((each) => each.served && !each.deprecated && byPriority(each.name, version) < 0)
    .sort((a, b) => byPriority(a.name, b.name))[0]
  const instead = better ? `; use ${group}/${better.name} ${kind}` : ''
  return deprecationWarning ?? `${group}/${version} ${kind} is deprecated${instead}`
}

function infoOf({ spec, status }: Definition, version: Version, { storageVersionHash }: ServingDeps): ResourceInfo {
  const names = status?.acceptedNames?.plural ? status.acceptedNames : spec.names
  const { plural, kind } = names
  const subresources: Subresource[] = []
  if (version.subresources?.status) subresources.push({ name: 'status', verbs: ['get', 'patch', 'update'] })
  if (version.subresources?.scale)
    subresources.push({ name: 'scale', verbs: ['get', 'patch', 'update'], kind: { group: 'autoscaling', version: 'v1', kind: 'Scale' } })
  const { columns, print } = customPrinter(version.additionalPrinterColumns)
  const nameColumn: Column = { name: 'Name', type: 'string', format: 'name', priority: 0 }
  return {
    group: spec.group,
    version: version.name,
    resource: plural,
    kind,
    singular: names.singular ?? kind.toLowerCase(),
    listKind: names.listKind ?? `${kind}List`,
    namespaced: spec.scope === 'Namespaced',
    shortNames: names.shortNames ?? [],
    categories: names.categories ?? [],
    verbs: ['delete', 'deletecollection', 'get', 'list', 'patch', 'create', 'update', 'watch'],
    subresources: new Map(subresources.map((each) => [each.name, each])),
    columns: [nameColumn, ...columns],
    print,
    typeId: 'custom',
    get storageVersionHash() {
      return storageVersionHash()
    },
    selectableFields: (version.selectableFields ?? []).map(({ jsonPath }) => jsonPath.replace(/^\./, '')),
  }
}

type ScalePaths = NonNullable<NonNullable<Version['subresources']>['scale']>

/** `isStored` is true if the old object of an update is already in this version. */
function codecOf(schema: StructuralSchema, scale: ScalePaths | undefined, isStored: boolean): ObjectCodec {
  const scaled = scale && scaleRules(scale)
  // Prune the fields of other versions, so that this version's rules do not see them.
  const seen = (object: UnknownObject) => schema.decodeStored(cloneJson(object))
  /** A null that an apply left must be validated. An unchanged part can have been copied from another version, so it loses its nulls. */
  const seenAsWritten = (sent: UnknownObject, before: UnknownObject, old: UnknownObject) => {
    const unchanged = new Set(Object.keys(sent).filter((name) => sameJson(sent[name], before[name])))
    const parts = [
      ...Object.entries(old).filter(([name]) => unchanged.has(name)),
      ...Object.entries(sent).filter(([name]) => !unchanged.has(name)),
    ]
    return schema.decodeApplied(cloneJson(Object.fromEntries(parts)) as JsonValue)
  }
  return {
    decode: (value, unknown) => schema.decode(value, unknown),
    decodeApplied: (value) => schema.decodeApplied(value),
    applyDefaults: (object) => schema.applyDefaults(object, defaultBytesMax),
    validateShape(sent, before, of) {
      const isForeign = !isStored && before !== undefined
      const old = isForeign ? seen(before) : before
      const object = isForeign && old ? seenAsWritten(sent, before, old) : sent
      const isStatus = of?.subresource === 'status'
      const shape = isStatus ? schema.validateStatus(object, old) : schema.validate(object, old)
      const errors = scaled ? [...shape, ...scaled(object, isStatus)] : shape
      if (!schema.rules) return errors
      return [
        ...errors,
        ...([...(of?.known ?? []), ...errors].some(({ reason }) => blocking.has(reason))
          ? [notChecked]
          : schema.rules.validate(object, old, '', of && ((message) => void of.warnings.push(message)))),
      ]
    },
  }
}

/** Returns a validator for the fields behind the scale subresource. Errors use the CRD's own paths. A status update skips the spec. */
function scaleRules({
  specReplicasPath,
  statusReplicasPath,
  labelSelectorPath,
}: ScalePaths): (object: UnknownObject, status: boolean) => FieldError[] {
  const invalid = (path: string, value: unknown, detail: string): FieldError[] => [{ path, reason: 'FieldValueInvalid', value, detail }]
  const validateCount = (object: UnknownObject, path: string) => {
    const { value = 0, misfit } = memberAt(object, path, 'int64')
    if (misfit) return invalid(path, 0, misfit)
    if ((value as number) < 0) return invalid(path, value, 'should be a non-negative integer')
    return (value as number) > 2 ** 31 - 1 ? invalid(path, value, `should be less than or equal to ${2 ** 31 - 1}`) : []
  }
  return (object, status) => {
    const selector = labelSelectorPath ? memberAt(object, labelSelectorPath, 'string').misfit : undefined
    return [
      ...(status ? [] : validateCount(object, specReplicasPath)),
      ...validateCount(object, statusReplicasPath),
      ...(selector ? invalid(labelSelectorPath ?? '', '', selector) : []),
    ]
  }
}

/** Reads the value at a path. `misfit` is the error message if the value or one of its parents has the wrong type. */
function memberAt(object: unknown, path: string, wanted: 'int64' | 'string'): { value?: unknown; misfit?: string } {
  const names = path.replace(/^\./, '').split('.')
  const misfit = (value: unknown, depth: number, expected: string) => ({
    misfit: `.${names.slice(0, depth).join('.')} accessor error: ${goText(value)} is of the type ${goType(value)}, expected ${expected}`,
  })
  let value = object
  for (const [i, name] of names.entries()) {
    if (value === null) return {}
    if (typeof value !== 'object' || Array.isArray(value)) return misfit(value, i + 1, 'map[string]interface{}')
    if (!Object.hasOwn(value as object, name)) return {}
    value = (value as Record<string, unknown>)[name]
  }
  return goType(value) === wanted ? { value } : misfit(value, names.length, wanted)
}

/** Schema errors after which the CEL rules cannot be evaluated safely. */
const blocking = new Set<FieldError['reason']>([
  'FieldValueNotSupported',
  'FieldValueRequired',
  'FieldValueTooLong',
  'FieldValueTooMany',
  'FieldValueTypeInvalid',
])
const notChecked: FieldError = {
  path: '<nil>',
  reason: 'FieldValueInvalid',
  value: null,
  detail: 'some validation rules were not checked because the object was invalid; correct the existing errors to complete validation',
}

function conversionOf(info: ResourceInfo, schema: StructuralSchema, storedInfo: ResourceInfo) {
  return {
    /** Only the type fields change here. The object is validated with the request version's schema and normalized when it is written. */
    toStored(object: UnknownObject): UnknownObject {
      return { ...object, kind: storedInfo.kind, apiVersion: apiVersionOf(storedInfo) }
    },
    fromStored(object: UnknownObject): UnknownObject {
      // Only prune here. Defaults come from the storage version and from the version of the write.
      return schema.decodeStored({ ...object, kind: info.kind, apiVersion: apiVersionOf(info) })
    },
  }
}

/** Prunes and defaults a stored object with the current schema. Returns undefined if nothing changes. */
function normalized(schema: StructuralSchema, info: ResourceInfo, object: UnknownObject): UnknownObject | undefined {
  const next = schema.decodeStored({ ...cloneJson(object), kind: info.kind, apiVersion: apiVersionOf(info) })
  schema.applyDefaults(next)
  return sameJson(next, object) ? undefined : next
}

function strategyOf(definition: Definition): Strategy {
  const { spec } = definition
  const { group, names } = spec
  const hasStatus = spec.versions.every(({ subresources }) => subresources?.status)
  const paths = new Set(spec.versions.flatMap(({ selectableFields = [] }) => selectableFields.map(({ jsonPath }) => jsonPath)))
  const selectableFields = Object.fromEntries([...paths].map((path) => [path.replace(/^\./, ''), fieldReader(path)]))
  const rejectCreate = ({ metadata }: UnknownObject) => {
    const why = 'create not allowed while custom resource definition is terminating'
    throw forbidden({ group, resource: names.plural }, metadata.name ?? '', why)
  }
  return {
    resource: { group, resource: names.plural },
    allowUnconditionalUpdate: false,
    selectableFields,
    warnings: (object, old) => [...finalizerWarnings(object, old), ...(old ? [] : kwokWarnings(group, names.kind))],
    ...(hasStatus
      ? {}
      : { generation: (object: UnknownObject, old: UnknownObject) => !sameJson(outsideMetadata(object), outsideMetadata(old)) }),
    ...(definition.metadata.deletionTimestamp ? { prepareForCreate: rejectCreate } : {}),
  }
}

/** With kwok's CRDs installed, its objects are accepted, although nothing in Quorate reads them. */
function kwokWarnings(group: string, kind: string): string[] {
  if (group !== 'kwok.x-k8s.io') return []
  return [`Quorate's simulated nodes ignore kwok's ${kind} objects. Script simulated pods with sim.quorate.dev/ annotations instead.`]
}

/** Warns about new finalizers without a domain, whose owner cannot be identified. */
function finalizerWarnings({ metadata }: UnknownObject, old: UnknownObject | undefined): string[] {
  return (metadata.finalizers ?? [])
    .filter((name) => !name.includes('/') && !standardFinalizers.has(name) && !old?.metadata.finalizers?.includes(name))
    .map((name) => {
      const advice = `prefer a domain-qualified finalizer name${name.includes('.') ? ' including a path (/)' : ''}`
      return `metadata.finalizers: ${JSON.stringify(name)}: ${advice} to avoid accidental conflicts with other finalizer writers`
    })
}
const standardFinalizers = new Set(['foregroundDeletion', 'orphan', 'kubernetes'])

function outsideMetadata({ metadata: _, kind: __, apiVersion: ___, ...rest }: UnknownObject): unknown {
  return rest
}

function fieldReader(path: string): (object: UnknownObject) => string {
  const { find } = parseJsonPath(path)
  return (object) => {
    const [value] = find(object)
    return typeof value === 'object' || value === undefined ? '' : String(value as string | number | bigint | boolean)
  }
}
