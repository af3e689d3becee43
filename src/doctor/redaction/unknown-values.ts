/** A program can repeat a value that the doctor has not read, such as that of a Secret. Only its place and its form can give it away. */
import { podReferences } from '../../api/pods/references.js'
import type { Pod } from '../../api/types/core-v1.js'
import { lazily } from '../../base/lazily.js'
import { settingsIn } from '../allowlist/credential-values.js'
import type { Names } from '../allowlist/names.js'
import { inPasswordForms, inWeakForms } from '../credentials/password-forms.js'
import { groupSpans, replaceSpans, type Span } from '../credentials/spans.js'
import { fieldsOf } from '../objects/fields.js'
import type { ReadObjects } from '../reads/cluster-view.js'
import { hiddenMark } from './replacer.js'

const parseError =
  /pars(?:e|ing)|invalid|malformed|convert|unmarshal|decod|input string|not a valid|illegal|\bcast\b|unknown (?:unit|value)/i
/** Matches the innermost text in quotes, but no field of JSON or logfmt, which holds the whole message. */
const quoted = /(?<=[ ([])(?<!": )\\*["'`]([^"'`\n]{4,256}?)\\*["'`]/dg
/** A file and the name of a variable say where the value came from. */
const place = /^(?:\/[\w.-]+){2,}$|^[A-Z]+(?:_[A-Z\d]+)+$/

interface UnknownValueFilters {
  /** Hides the quoted text in a parse error. */
  readonly withoutParsed: (text: string) => string
  /** Hides the words that have the form of a password. Call it last, because the other filters decide about the values of objects. */
  readonly withoutPasswords: (text: string) => string
}

/** Returns a function that builds the filters for one entry of a report. `words` are all words of that entry. */
export function unknownValueFilters(lists: readonly ReadObjects[], names: Names): (words: ReadonlySet<string>) => UnknownValueFilters {
  const itemsOf = (kind: string): readonly unknown[] => lists.flatMap((list) => (list.kind === kind ? list.items : []))
  const pods = itemsOf('Pod') as readonly Pod[]
  const settings = lazily(() => Array.from(settingsIn(lists), ([, value]) => value).join('\n'))
  const isUnknown = (word: string): boolean => !names.has(word.toLowerCase()) && !settings().includes(word)
  return (words) => {
    const named = pods.filter((pod) => words.has(pod.metadata.namespace ?? '') && namesOf(pod).some((name) => words.has(name)))
    const hasSecrets = named.some(getsSecrets)
    const isNear = (item: unknown): boolean => words.has(String(fieldsOf(fieldsOf(item).metadata).namespace))
    const visible = lazily(() => JSON.stringify([named.map(({ spec }) => spec), itemsOf('ConfigMap').filter(isNear)]))
    const isParsedValue = (value: string): boolean => !place.test(value) && !visible().includes(value)
    return {
      withoutParsed: (text) => (hasSecrets && parseError.test(text) ? hidden(text, groupSpans(text, [quoted], isParsedValue)) : text),
      withoutPasswords(text) {
        const spans = [...inPasswordForms(text), ...(hasSecrets ? inWeakForms(text) : [])]
        return hidden(
          text,
          spans.filter((span) => isUnknown(text.slice(...span))),
        )
      },
    }
  }
}

const hidden = (text: string, spans: readonly Span[]): string => replaceSpans(text, spans, () => hiddenMark)

/** Only the kubelet reads the Secrets for pulling images. */
function getsSecrets({ metadata, spec }: Pod): boolean {
  return podReferences({ metadata, spec: spec && { ...spec, imagePullSecrets: [] } }).secrets.size > 0
}

/** Returns the name of a pod, and those that its workload can have. */
function namesOf({ metadata: { name = '' } }: Pod): readonly string[] {
  const parts = name.split('-')
  return [0, 1, 2].map((dropped) => parts.slice(0, parts.length - dropped).join('-')).filter(Boolean)
}
