/** Validates the combinations of list and watch options, including sendInitialEvents (KEP-3157). */
import type { FieldError } from '../../api/status.js'
import { invalidQuery } from './queries.js'

const matches: readonly string[] = ['Exact', 'NotOlderThan']

/** Throws an Invalid error that lists every conflict. */
export function assertListOptions(query: URLSearchParams): void {
  throwIfInvalid(validateListOptions(query))
}

/** Validates the options of a watch. */
export function assertWatchOptions(query: URLSearchParams): void {
  throwIfInvalid(validateWatchOptions(query))
}

function throwIfInvalid(errors: readonly FieldError[]): void {
  if (errors.length > 0) throw invalidQuery('ListOptions', ...errors)
}

const forbidden = (path: string, detail: string): FieldError => ({ path, reason: 'FieldValueForbidden', detail })
const path = 'resourceVersionMatch'

function validateListOptions(query: URLSearchParams): FieldError[] {
  const [match, version] = [query.get(path), query.get('resourceVersion')]
  const errors: FieldError[] = []
  if (match) {
    if (!version) errors.push(forbidden(path, `${path} is forbidden unless resourceVersion is provided`))
    if (query.get('continue')) errors.push(forbidden(path, `${path} is forbidden when continue is provided`))
    if (!matches.includes(match)) errors.push(unsupported(match, [...matches, '']))
    if (match === 'Exact' && version === '0') errors.push(forbidden(path, `${path} "exact" is forbidden for resourceVersion "0"`))
  }
  if (query.has('sendInitialEvents')) errors.push(forbidden('sendInitialEvents', 'sendInitialEvents is forbidden for list'))
  return errors
}

/** Returns true for a legacy watch without a specific resourceVersion, which implies sendInitialEvents. */
export function impliesInitialEvents(query: URLSearchParams): boolean {
  const version = query.get('resourceVersion') ?? ''
  return !query.has('sendInitialEvents') && !query.get(path) && (version === '' || version === '0')
}

function validateWatchOptions(query: URLSearchParams): FieldError[] {
  const isImplied = impliesInitialEvents(query)
  const match = isImplied ? 'NotOlderThan' : (query.get(path) ?? '')
  const errors: FieldError[] = []
  if (isImplied || query.has('sendInitialEvents')) {
    if (match !== 'NotOlderThan') errors.push(forbidden(path, `sendInitialEvents requires setting ${path} to NotOlderThan`))
  } else if (match) errors.push(forbidden(path, `${path} is forbidden for watch unless sendInitialEvents is provided`))
  if (match && match !== 'NotOlderThan') errors.push(unsupported(match, ['NotOlderThan']))
  if (match && query.get('continue')) errors.push(forbidden(path, `${path} is forbidden when continue is provided`))
  return errors
}

function unsupported(value: string, supported: readonly string[]): FieldError {
  const detail = `supported values: ${supported.map((word) => JSON.stringify(word)).join(', ')}`
  return { path, reason: 'FieldValueNotSupported', value, detail }
}
