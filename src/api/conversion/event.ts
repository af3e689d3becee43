import type { UnknownObject } from '../object.js'

/** The names of each field in core/v1 and in events.k8s.io/v1. */
const renamed: readonly (readonly [core: string, events: string])[] = [
  ['involvedObject', 'regarding'],
  ['message', 'note'],
  ['reportingComponent', 'reportingController'],
  ['source', 'deprecatedSource'],
  ['firstTimestamp', 'deprecatedFirstTimestamp'],
  ['lastTimestamp', 'deprecatedLastTimestamp'],
  ['count', 'deprecatedCount'],
]

export function eventFromCore(event: UnknownObject): UnknownObject {
  const converted = rename(event, 'events.k8s.io/v1', 0, 1)
  // Unlike core/v1, events.k8s.io/v1 omits these fields when they are empty.
  for (const name of ['reportingController', 'reportingInstance']) if (converted[name] === '') delete converted[name]
  // Only core/v1 omits a zero count.
  if (converted['series']) converted['series'] = { count: 0, ...converted['series'] }
  return converted
}

export function eventToCore(event: UnknownObject): UnknownObject {
  const converted: UnknownObject = { reportingComponent: '', reportingInstance: '', ...rename(event, 'v1', 1, 0) }
  const { count, ...series } = (converted['series'] ?? {}) as { count?: number }
  if (count === 0) converted['series'] = series
  return converted
}

function rename({ kind, apiVersion: _, metadata, ...members }: UnknownObject, apiVersion: string, from: 0 | 1, to: 0 | 1): UnknownObject {
  const result: UnknownObject = { kind, apiVersion, metadata }
  for (const [name, value] of Object.entries(members)) {
    const pair = renamed.find((each) => each[from] === name)
    result[pair ? pair[to] : name] = value
  }
  return result
}
