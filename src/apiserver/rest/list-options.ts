/** Validates the combinations of list and watch options, including sendInitialEvents (KEP-3157). */
import type { FieldError } from '../../api/status.js'
import { invalidQuery } from './queries.js'

const matches: readonly string[] = ['Exact', 'NotOlderThan']

/** Throws an Invalid error that lists every conflict. */
export function assertListOptions(query: URLSearchParams): void {
  throwIfInvalid(validateListOptions(query))
}

/** Validates the options of a watch. `sendsInitialEvents` is the WatchList feature gate. */
export function assertWatchOptions(query: URLSearchParams, sendsInitialEvents: boolean): void {
  throwIfInvalid(validateWatchOptions(query, sendsInitialEvents))
}

function throwIfInvalid(faults: readonly FieldError[]): void {
  if (faults.length > 0) throw invalidQuery('ListOptions', ...faults)
}

const forbidden = (path: string, detail: string): FieldError => ({ path, reason: 'FieldValueForbidden', detail })
const path = 'resourceVersionMatch'

function validateListOptions(query: URLSearchParams): FieldError[] {
  const [match, version] = [query.get(path), query.get('resourceVersion')]
  const faults: FieldError[] = []
  if (match) {
    if (!version) faults.push(forbidden(path, `${path} is forbidden unless resourceVersion is provided`))
    if (query.get('continue')) faults.push(forbidden(path, `${path} is forbidden when continue is provided`))
    if (!matches.includes(match)) faults.push(unsupported(match, [...matches, '']))
    if (match === 'Exact' && version === '0') faults.push(forbidden(path, `${path} "exact" is forbidden for resourceVersion "0"`))
  }
  if (query.has('sendInitialEvents')) faults.push(forbidden('sendInitialEvents', 'sendInitialEvents is forbidden for list'))
  return faults
}

/** Returns true for a legacy watch without a specific resourceVersion, which implies sendInitialEvents. */
export function impliesInitialEvents(query: URLSearchParams, sendsInitialEvents: boolean): boolean {
  const version = query.get('resourceVersion') ?? ''
  return sendsInitialEvents && !query.has('sendInitialEvents') && !query.get(path) && (version === '' || version === '0')
}

function validateWatchOptions(query: URLSearchParams, sendsInitialEvents: boolean): FieldError[] {
  const isImplied = impliesInitialEvents(query, sendsInitialEvents)
  const match = isImplied ? 'NotOlderThan' : (query.get(path) ?? '')
  const faults: FieldError[] = []
  if (isImplied || query.has('sendInitialEvents')) {
    if (match !== 'NotOlderThan') faults.push(forbidden(path, `sendInitialEvents requires setting ${path} to NotOlderThan`))
    const detail = 'sendInitialEvents is forbidden for watch unless the WatchList feature gate is enabled'
    if (!sendsInitialEvents) faults.push(forbidden('sendInitialEvents', detail))
  } else if (match) faults.push(forbidden(path, `${path} is forbidden for watch unless sendInitialEvents is provided`))
  if (match && match !== 'NotOlderThan') faults.push(unsupported(match, ['NotOlderThan']))
  if (match && query.get('continue')) faults.push(forbidden(path, `${path} is forbidden when continue is provided`))
  return faults
}

function unsupported(value: string, supported: readonly string[]): FieldError {
  const detail = `supported values: ${supported.map((word) => JSON.stringify(word)).join(', ')}`
  return { path, reason: 'FieldValueNotSupported', value, detail }
}
