/** Reads the fields of a description. A field has the lines up to the next field of its level, whatever their indentation. */
import { fieldIn } from '../text/description.js'

export interface Field {
  readonly name: string
  /** The text after the colon. */
  readonly value: string
  readonly lines: readonly string[]
}

const isUnset = (text: string): boolean => /^(?:<none>|<unset>|<nil>|)$/.test(text)

export class Fields {
  /** The lines before the first field. */
  readonly head: readonly string[]
  readonly all: readonly Field[]

  /** `startsField` decides whether a line of the form "NAME: VALUE" starts a field of this level. */
  constructor(lines: readonly string[], startsField: (name: string, nextLine: string) => boolean) {
    const head: string[] = []
    const all: (Field & { lines: string[] })[] = []
    for (const [at, line] of lines.entries()) {
      const [name, value = ''] = fieldIn(line) ?? []
      const owner = all.at(-1)?.lines ?? head
      if (name !== undefined && startsField(name, lines[at + 1] ?? '')) all.push({ name, value, lines: [] })
      else owner.push(line)
    }
    this.head = head
    this.all = all
  }

  /** Returns the fields whose names match the pattern. By default, those are the capitalized ones, which are kubectl's own. */
  static of(lines: readonly string[], names: RegExp = /^[A-Z]/): Fields {
    return new Fields(lines, (name) => names.test(name))
  }

  get(name: string): Field | undefined {
    return this.all.find((field) => field.name === name)
  }

  has(name: string): boolean {
    return this.get(name) !== undefined
  }

  /** Returns undefined if the field is missing or empty. */
  value(name: string): string | undefined {
    const value = this.get(name)?.value
    return value === undefined || isUnset(value) ? undefined : value
  }

  /** Returns the items of a field that has one on each line. */
  items(name: string): readonly string[] {
    const field = this.get(name)
    return field ? [field.value, ...field.lines].filter((item) => !isUnset(item)) : []
  }

  /** Returns the value of a field that can have several lines. */
  text(name: string): string | undefined {
    return this.items(name).join('\n') || undefined
  }

  /** Returns the entries of a field with lines such as "cpu: 100m". */
  map(name: string): Record<string, string> | undefined {
    const entries = this.items(name).map(fieldIn)
    return this.has(name) ? Object.fromEntries(entries.filter((entry) => entry !== undefined)) : undefined
  }

  /** Returns the entries of a field with items such as "app=web", on lines of their own or between commas. */
  labels(name: string): Record<string, string> | undefined {
    return labelsIn(this.items(name).join(','))
  }
}

/** Returns the labels in a text such as "app=web,tier=front", or undefined if it has none. */
export function labelsIn(text = ''): Record<string, string> | undefined {
  const pairs = text.split(',').flatMap((item) => {
    const [, key, value] = /^([\w./-]+)=([\w.-]*)$/.exec(item) ?? []
    return key === undefined ? [] : [[key, value]]
  })
  return pairs.length > 0 ? Object.fromEntries(pairs) : undefined
}

/** Returns the number before or in a word, as for "3 desired". */
export function numberIn(text: string | undefined, pattern: RegExp = /^(\d+)/): number | undefined {
  const digits = pattern.exec(text ?? '')?.[1]
  return digits === undefined ? undefined : Number(digits)
}

export const portIn = (text: string): number | string => (/^\d+$/.test(text) ? Number(text) : text)
