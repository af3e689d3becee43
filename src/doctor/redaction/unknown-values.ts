/** A program can repeat a value that the doctor has not read, such as that of a Secret. Only its place and its form can give it away. */
import { podReferences } from '../../api/pods/references.js'
import type { Pod } from '../../api/types/core-v1.js'
import { lazily } from '../../base/lazily.js'
import type { Names } from '../allowlist/names.js'
import type { Author } from '../credentials/known-credentials.js'
import { inPassphrases, inPasswordForms } from '../credentials/password-forms.js'
import { groupSpans, type Span } from '../credentials/spans.js'
import { fieldsOf } from '../objects/fields.js'
import type { ReadObjects } from '../reads/cluster-view.js'

const parseError =
  /pars(?:e|ing)|invalid|malformed|convert|unmarshal|decod|input string|not a valid|illegal|\bcast\b|unknown (?:unit|value)/i
/** Matches the innermost text in quotes, but no field of JSON or logfmt, which holds the whole message. */
const quoted = /(?<=[ ([])(?<!": )\\*["'`]([^"'`\n]{4,256}?)\\*["'`]/dg
/** A file and the name of a variable say where the value came from. */
const place = /^(?:\/[\w.-]+){2,}$|^[A-Z]+(?:_[A-Z\d]+)+$/

type FindValues = (text: string, author: Author) => readonly Span[]

/** Returns a function that prepares the search for one entry of a report. `words` are all words of that entry. */
export function unknownValuesFinder(lists: readonly ReadObjects[], names: Names): (words: ReadonlySet<string>) => FindValues {
  const itemsOf = (kind: string): readonly unknown[] => lists.flatMap((list) => (list.kind === kind ? list.items : []))
  const pods = itemsOf('Pod') as readonly Pod[]
  return (words) => {
    const named = pods.filter((pod) => words.has(pod.metadata.namespace ?? '') && namesOf(pod).some((name) => words.has(name)))
    const isNear = (item: unknown): boolean => words.has(String(fieldsOf(fieldsOf(item).metadata).namespace))
    // The other filters decide about the values whose origin is visible.
    const visible = lazily(() => JSON.stringify([named.map(({ spec }) => spec), itemsOf('ConfigMap').filter(isNear)]))
    const hasSecrets = named.some(getsSecrets)
    // The doctor's own sentences can repeat a word of a program, but none of its parse errors.
    return (text, author) => {
      const byForm = [...inPasswordForms(text), ...(hasSecrets ? inPassphrases(text) : [])]
      const parsed =
        hasSecrets && author === 'program' && parseError.test(text) ? groupSpans(text, [quoted], (value) => !place.test(value)) : []
      const unknown = [...byForm.filter((span) => !names.has(text.slice(...span).toLowerCase())), ...parsed]
      return unknown.filter((span) => !visible().includes(text.slice(...span)))
    }
  }
}

/** Only the kubelet reads the Secrets for pulling images. */
function getsSecrets({ metadata, spec }: Pod): boolean {
  return podReferences({ metadata, spec: spec && { ...spec, imagePullSecrets: [] } }).secrets.size > 0
}

/** Returns the name of a pod, and those that its workload can have. */
function namesOf({ metadata: { name = '' } }: Pod): readonly string[] {
  const parts = name.split('-')
  return [0, 1, 2].map((dropped) => parts.slice(0, parts.length - dropped).join('-')).filter(Boolean)
}
