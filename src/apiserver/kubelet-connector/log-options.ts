import { timeOf } from '../../api/codec/decode.js'
import type { FieldError } from '../../api/status.js'
import { badRequest, invalid } from '../../api/status.js'
import { isFlagSet } from '../rest/queries.js'

/** The numeric PodLogOptions and their minimum values. */
const numbers: Readonly<Record<string, number>> = { sinceSeconds: 1, tailLines: 0, limitBytes: 1 }
const flags = ['follow', 'previous', 'timestamps'] as const

/**
 * Returns the query string for the kubelet, which is empty or starts with "?". Throws BadRequest for a malformed option and Invalid for a
 * disallowed value.
 */
export function logQuery(pod: string, query: URLSearchParams): string {
  const errors: FieldError[] = []
  const sent = new URLSearchParams()
  for (const name of flags) if (isFlagSet(query.get(name))) sent.set(name, 'true')
  for (const [name, least] of Object.entries(numbers)) {
    const text = query.get(name)
    if (text === null) continue
    if (!/^[+-]?\d+$/.test(text)) throw badRequest(`${name} must be a whole number, not ${JSON.stringify(text)}`)
    if (Number(text) < least)
      errors.push({ path: name, reason: 'FieldValueInvalid', value: text, detail: `must be greater than or equal to ${least}` })
    else sent.set(name, text)
  }
  const sinceTime = query.get('sinceTime')
  if (sinceTime && sinceTime !== 'null') {
    if (Number.isNaN(timeOf(sinceTime))) throw badRequest(`sinceTime must be an RFC 3339 timestamp, not ${JSON.stringify(sinceTime)}`)
    if (query.get('sinceSeconds'))
      errors.push({ path: '[]', reason: 'FieldValueForbidden', detail: 'at most one of `sinceTime` or `sinceSeconds` may be specified' })
    sent.set('sinceTime', sinceTime)
  }
  // `stream` needs the feature PodLogsQuerySplitStreams (KEP-3288), which is off by default.
  if (query.get('stream')) errors.push({ path: 'stream', reason: 'FieldValueForbidden', detail: 'may not be specified' })
  if (errors.length > 0) throw invalid({ group: '', kind: 'PodLogOptions' }, pod, errors)
  return sent.size > 0 ? `?${sent.toString()}` : ''
}
