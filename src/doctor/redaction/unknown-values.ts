/** A program that gets a variable from the wrong key of a Secret repeats its value in the error of a parser. The doctor does not know it. */
import { initAndRegularContainers } from '../../api/pods/containers.js'
import type { Pod } from '../../api/types/core-v1.js'
import { lazily } from '../../base/lazily.js'
import { fieldsOf } from '../objects/fields.js'
import type { ReadObjects } from '../reads/cluster-view.js'
import { groupSpans, type Span } from '../credentials/spans.js'

const parseError =
  /pars(?:e|ing)|invalid|malformed|convert|unmarshal|decod|input string|not a valid|illegal|\bcast\b|unknown (?:unit|value)/i
/** Matches the innermost text in quotes, but no field of JSON or logfmt, which holds the whole message. */
const quoted = /(?<=[ ([])(?<!": )\\*["'`]([^"'`\n]{4,256}?)\\*["'`]/dg
/** A file and the name of a variable say where the value came from. */
const place = /^(?:\/[\w.-]+){2,}$|^[A-Z]+(?:_[A-Z\d]+)+$/

export type ParsedValues = (text: string) => readonly Span[]

/** Returns a function that prepares the search for one entry of a report. `words` are all words of that entry. */
export function parsedValuesFinder(lists: readonly ReadObjects[]): (words: ReadonlySet<string>) => ParsedValues {
  const itemsOf = (kind: string): readonly unknown[] => lists.flatMap((list) => (list.kind === kind ? list.items : []))
  const pods = (itemsOf('Pod') as readonly Pod[]).filter(hasSecretVariables)
  return (words) => {
    const named = pods.filter((pod) => words.has(pod.metadata.namespace ?? '') && namesOf(pod).some((name) => words.has(name)))
    if (named.length === 0) return () => []
    const isNear = (item: unknown): boolean => words.has(String(fieldsOf(fieldsOf(item).metadata).namespace))
    // The other filters decide about the values whose origin is visible.
    const visible = lazily(() => JSON.stringify([named.map(({ spec }) => spec), itemsOf('ConfigMap').filter(isNear)]))
    return (text) => (parseError.test(text) ? groupSpans(text, [quoted], (value) => !place.test(value) && !visible().includes(value)) : [])
  }
}

function hasSecretVariables({ spec }: Pod): boolean {
  return initAndRegularContainers(spec).some(
    ({ env, envFrom }) => env?.some(({ valueFrom }) => valueFrom?.secretKeyRef) || envFrom?.some(({ secretRef }) => secretRef),
  )
}

/** Returns the name of a pod, and those that its workload can have. */
function namesOf({ metadata: { name = '' } }: Pod): readonly string[] {
  const parts = name.split('-')
  return [0, 1, 2].map((dropped) => parts.slice(0, parts.length - dropped).join('-')).filter(Boolean)
}
