/** Reads DeleteOptions from the body or, if there is none, from the query. The two are never merged. */
import { DecodeError } from '../../api/codec/decode.js'
import type { JsonObject, JsonValue } from '../../api/object.js'
import { kindCodec } from '../../api/scheme.js'
import { badRequest, type FieldError } from '../../api/status.js'
import type { ApiRequest } from '../handler.js'
import type { DeletionOptions } from '../registry/deletion.js'
import { parseBody } from './body.js'
import { invalidQuery, isFlagSet } from './queries.js'

interface RawDeleteOptions {
  readonly propagationPolicy?: string
  readonly dryRun?: readonly string[]
  readonly orphanDependents?: boolean
}
type GivenOptions = Omit<DeletionOptions, 'propagationPolicy'> & RawDeleteOptions & { readonly [unsafeOption]?: boolean }

const unsafeOption = 'ignoreStoreReadErrorWithClusterBreakingPotential'

const policies: readonly string[] = ['Foreground', 'Background', 'Orphan']

export interface GivenDeletion {
  readonly options: DeletionOptions
  readonly dryRun: boolean
  /** Is set for the deprecated `orphanDependents: false`, with which an unfinished deletion gets 202 Accepted. */
  readonly cascades?: true
  /** Is set by ignoreStoreReadErrorWithClusterBreakingPotential. */
  readonly isUnsafe?: true
}

/** Throws BadRequest for malformed options, and Invalid for unsupported values. */
export async function deletionOptions(request: ApiRequest): Promise<GivenDeletion> {
  const bytes = await request.body()
  const given =
    bytes.length > 0
      ? ofBody(parseBody(bytes, request.credentials.header('content-type'), { kind: 'DeleteOptions' }))
      : ofQuery(request.query)
  const { dryRun = [], orphanDependents, propagationPolicy, [unsafeOption]: isUnsafe, ...options } = given
  assertDeleteOptions(given)
  if (isUnsafe) assertUnsafeAlone(given)
  if (options.gracePeriodSeconds !== undefined && !Number.isInteger(options.gracePeriodSeconds))
    throw badRequest('gracePeriodSeconds must be a whole number')
  const policy = propagationPolicy ?? policyOfOrphaning(orphanDependents)
  return {
    options: { ...options, ...(policy ? { propagationPolicy: policy as NonNullable<DeletionOptions['propagationPolicy']> } : {}) },
    dryRun: dryRun.length > 0,
    ...(orphanDependents === false ? { cascades: true } : {}),
    ...(isUnsafe ? { isUnsafe } : {}),
  }
}

/** Returns the error for a use of ignoreStoreReadErrorWithClusterBreakingPotential that is not allowed. */
export function unsafeOptionError(detail: string, parent = ''): FieldError {
  return { path: parent + unsafeOption, reason: 'FieldValueInvalid', value: true, detail }
}

/** Returns the propagation policy that the deprecated orphanDependents stands for. */
export function policyOfOrphaning(orphanDependents: boolean | undefined): DeletionOptions['propagationPolicy'] {
  if (orphanDependents === undefined) return undefined
  return orphanDependents ? 'Orphan' : 'Background'
}

function assertUnsafeAlone(given: GivenOptions): void {
  const errors = (['propagationPolicy', 'orphanDependents', 'gracePeriodSeconds', 'preconditions'] as const)
    .filter((name) => given[name] !== undefined)
    .map((name) => unsafeOptionError(`cannot be set together with .${name}`))
  if (errors.length > 0) throw invalidQuery('DeleteOptions', ...errors)
}

/** Throws Invalid for unsupported values, or if both orphanDependents and propagationPolicy are set. */
export function assertDeleteOptions({ dryRun = [], orphanDependents, propagationPolicy: policy }: RawDeleteOptions): void {
  const path = 'propagationPolicy'
  const errors: FieldError[] = []
  if (policy !== undefined && orphanDependents !== undefined)
    errors.push({ path, reason: 'FieldValueInvalid', value: policy, detail: 'orphanDependents and deletionPropagation cannot be both set' })
  if (policy !== undefined && !policies.includes(policy)) {
    const detail = 'supported values: "Foreground", "Background", "Orphan", "nil"'
    errors.push({ path, reason: 'FieldValueNotSupported', value: policy, detail })
  }
  if (dryRun.some((word) => word !== 'All'))
    errors.push({ path: 'dryRun', reason: 'FieldValueNotSupported', value: dryRun, detail: 'supported values: "All"' })
  if (errors.length > 0) throw invalidQuery('DeleteOptions', ...errors)
}

function ofBody(value: JsonValue): GivenOptions {
  // A null body means empty options.
  const { kind = 'DeleteOptions' } = (value ?? {}) as JsonObject
  if (kind !== 'DeleteOptions') throw badRequest(`decoded object cannot be converted to DeleteOptions: it is a ${String(kind)}`)
  try {
    return kindCodec({ group: '', version: 'v1', kind: 'DeleteOptions' })?.decode(value ?? {}) as unknown as GivenOptions
  } catch (error) {
    throw error instanceof DecodeError ? badRequest(error.message) : error
  }
}

function ofQuery(query: URLSearchParams): GivenOptions {
  const text = (name: string) => query.get(name) || undefined
  const [grace, policy, orphan] = [text('gracePeriodSeconds'), text('propagationPolicy'), query.get('orphanDependents')]
  const [uid, resourceVersion] = [text('uid'), text('resourceVersion')]
  return {
    dryRun: query.getAll('dryRun'),
    [unsafeOption]: isFlagSet(query.get(unsafeOption)),
    ...(grace ? { gracePeriodSeconds: Number(grace) } : {}),
    ...(policy ? { propagationPolicy: policy } : {}),
    ...(orphan === null ? {} : { orphanDependents: isFlagSet(orphan) }),
    ...(uid || resourceVersion ? { preconditions: { ...(uid ? { uid } : {}), ...(resourceVersion ? { resourceVersion } : {}) } } : {}),
  }
}
