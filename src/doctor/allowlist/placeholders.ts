/** The words that stand for removed values in a bundle. They are numbered in order, so they show only which values are equal. */

/** Without digits and vowels, a placeholder contains no port and no word that a check looks for. It is also a valid DNS label. */
const digits = 'bfghkqvwxz'
const placeholder = new RegExp(`redacted-[${digits}]+`, 'g')

/** Hands out the placeholders of one bundle. */
export class Placeholders {
  readonly #byValue = new Map<string, string>()
  readonly #values = new Map<string, string>()

  /** Returns the placeholder of a value. An empty value stays empty. Equal values get different placeholders in different scopes. */
  hide(value: string, scope: 'any' | 'credential' = 'any'): string {
    if (value === '') return value
    const key = `${scope} ${value}`
    const word = this.#byValue.get(key) ?? `redacted-${String(this.#values.size).replace(/\d/g, (digit) => digits.charAt(Number(digit)))}`
    this.#byValue.set(key, word)
    this.#values.set(word, value)
    return word
  }

  /** Puts the values back. Only the process that collects the bundle can do that. */
  restore(text: string, encode: (value: string) => string = String): string {
    return text.replace(placeholder, (word) => encode(this.#values.get(word) ?? word))
  }
}

/** Returns the position of the first placeholder, or -1. It also finds those of host/redact.ts and of earlier releases. */
export const placeholderIndex = (text: string): number => text.search(new RegExp(`${placeholder.source}|redacted-\\d+-[\\da-f]{12}`))
