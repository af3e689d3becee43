/** Shows the difference between two pods, workloads or configurations without their comments and without the values that may be secret. */
import { createTwoFilesPatch, FILE_HEADERS_ONLY } from 'diff'
import { writeYaml } from '../../api/codec/yaml/write-yaml.js'
import { isRecord } from '../../base/record.js'
import { commandWords } from './merge.js'

export interface Difference {
  /** A file, or an object such as "Deployment kube-system/coredns". */
  readonly path: string
  readonly current: object | undefined
  readonly merged: object
}

type Hide = (value: string) => string

const secretName = /passw|secret|token|credential|key/i
/** Paths, switches, numbers and durations. */
const harmlessValue = /^(\/[\w./-]*|true|false|(\d{1,4}[hms]?){1,3})$/
const urlSecrets = /(?<=:\/\/)[^/\s]+(?=@)|(?<=:\/\/[^\s?]*\?)\S+/g

/** Returns a unified diff, or an empty string if both versions are equal. */
export function unifiedDiff({ path, current, merged }: Difference): string {
  // Equal values get the same number, so that a changed secret still shows as a change.
  const hidden: string[] = []
  const hide: Hide = (value) => `<hidden ${hidden.indexOf(value) + 1 || hidden.push(value)}>`
  const textOf = (each: object | undefined): string => (each ? writeYaml(withoutSecrets(each, '', hide), { sortKeys: true }) : '')
  const [before, after] = [textOf(current), textOf(merged)]
  if (before === after) return ''
  return createTwoFilesPatch(path, 'after the upgrade', before, after, undefined, undefined, {
    context: 3,
    headerOptions: FILE_HEADERS_ONLY,
  })
}

function withoutSecrets(value: unknown, field: string, hide: Hide): unknown {
  if (field === 'staticPodURLHeader') return hide(JSON.stringify(value))
  if (Array.isArray(value))
    return field === 'command' || field === 'args'
      ? shownWords(value.map(String), field === 'command', hide)
      : value.map((item) => withoutSecrets(item, field, hide))
  if (isRecord(value)) return Object.fromEntries(Object.entries(value).map(([name, each]) => [name, withoutSecrets(each, name, hide)]))
  if (typeof value !== 'string') return value
  // Environment variables and the headers of probes have a field "value".
  return field === 'value' ? hide(value) : shownValue(field, value, hide)
}

/** A word that is no flag may be a script, so only the executable is shown. */
function shownWords(words: readonly string[], hasExecutable: boolean, hide: Hide): string[] {
  return commandWords(words).map((word, at) => {
    const [, name, value] = /^(--[\w.-]+|-v)=(.*)$/s.exec(word) ?? []
    if (name !== undefined && value !== undefined) return `${name}=${shownValue(name, value, hide)}`
    return /^(--[\w.-]+|-\w)$/.test(word) || (at === 0 && hasExecutable) ? word : hide(word)
  })
}

function shownValue(name: string, value: string, hide: Hide): string {
  return secretName.test(name) && !harmlessValue.test(value) ? hide(value) : value.replaceAll(urlSecrets, hide)
}
