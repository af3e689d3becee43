/**
 * Records the offsets of the values of a JSON document in a reusable array. Each value has a slot of two numbers, of which the first is 0
 * if the value is absent or null. A scalar's slot holds its start and end offsets. An object's slot points to the slots of its fields. The
 * slot of a list or map points to its first element.
 */
import { parseJson } from '../exact-json.js'
import {
  afterColon,
  afterSpace,
  closeList,
  closeObject,
  comma,
  endOfText,
  endOfValue,
  endOfWord,
  nextQuoteOrEscape,
  openList,
  openObject,
  quote,
} from '../json-bytes.js'

export const valueNumbers = 2
/** A list element is a value slot plus a link to the next element. A map entry also has a slot for its key. */
const elementNumbers = valueNumbers + 1
const entryNumbers = elementNumbers + valueNumbers
const nullText = 'null'
const nullStart = 0x6e

/** Numbers begin with a sign or a digit. */
const [minus, nine] = [0x2d, 0x39]

const encoder = new TextEncoder()
const decoder = new TextDecoder('utf-8', { ignoreBOM: true })

/** Records the value that starts at `at` in `slot` and returns its end offset. */
export type Scan = (offsets: JsonOffsets, at: number, slot: number) => number

export class JsonOffsets {
  json: Uint8Array = new Uint8Array(0)
  numbers = new Int32Array(1024)
  #view = new DataView(this.json.buffer)
  #used = 1
  /** The slots of the strings, numbers and field sets, in document order. Objects that share a plan may differ in these. */
  #variables: number[] = []

  /** Starts a new document. */
  begin(json: Uint8Array): void {
    this.#switchTo(json)
    this.#used = 1
    this.#variables = []
  }

  /** Switches to `json` and returns whether it differs from the previous document only in variables. If so, the offsets are up to date. */
  rescanIfSameShape(json: Uint8Array): boolean {
    const { numbers } = this
    const known = this.#view
    const view = this.#switchTo(json)
    let from = 0
    let at = 0
    for (const slot of this.#variables) {
      const length = (numbers[slot] as number) - from
      if (!isSame(known, from, view, at, length)) return false
      const knownStart = from + length
      from = Math.abs(numbers[slot + 1] as number)
      at += length
      const first = json[at] as number
      if (first !== quote && first !== openObject && (first < minus || first > nine)) return false
      // Most field sets repeat, and comparing one is faster than finding its end.
      if (first === openObject && isSame(known, knownStart, view, at, from - knownStart)) {
        numbers[slot] = at
        at = numbers[slot + 1] = at + from - knownStart
      } else at = this.value(at, slot)
    }
    const length = known.byteLength - from
    return at + length === json.length && isSame(known, from, view, at, length)
  }

  #switchTo(json: Uint8Array): DataView {
    this.json = json
    return (this.#view = new DataView(json.buffer, json.byteOffset, json.length))
  }

  /** Records a string, number or field set, which may differ between objects that share a plan. */
  variable(at: number, slot: number): number {
    this.#variables.push(slot)
    return this.value(at, slot)
  }

  /** Allocates `count` zeroed numbers and returns the index of the first. */
  reserve(count: number): number {
    const from = this.#used
    const end = (this.#used = from + count)
    if (end > this.numbers.length) {
      const grown = new Int32Array(end * 2)
      grown.set(this.numbers)
      this.numbers = grown
    }
    const { numbers } = this
    for (let at = from; at < end; at++) numbers[at] = 0
    return from
  }

  /** Returns the end offset of the value that starts at `at`. */
  skip(at: number): number {
    const first = this.json[at]
    if (first === quote) return endOfText(this.json, at) + 1
    return first === openObject || first === openList ? endOfValue(this.json, at) : endOfWord(this.json, at)
  }

  /** Records a value's start and end. The end is negated for a string that contains escapes. */
  value(at: number, slot: number): number {
    const { json, numbers } = this
    numbers[slot] = at
    if (json[at] !== quote) return (numbers[slot + 1] = this.skip(at))
    let end = nextQuoteOrEscape(json, at + 1)
    if (json[end] === quote) return (numbers[slot + 1] = end + 1)
    end = endOfText(json, at) + 1
    numbers[slot + 1] = -end
    return end
  }

  list(from: number, slot: number, scan: Scan): number {
    const { json } = this
    let last = slot
    let at = afterSpace(json, from + 1)
    while (json[at] !== closeList) {
      if (json[at] === comma) at = afterSpace(json, at + 1)
      const element = this.reserve(elementNumbers)
      this.numbers[last] = element
      last = element + valueNumbers
      at = afterSpace(json, this.unlessNull(at, element, scan))
    }
    return at + 1
  }

  map(from: number, slot: number, scan: Scan): number {
    const { json } = this
    let last = slot
    let at = afterSpace(json, from + 1)
    while (json[at] !== closeObject) {
      if (json[at] === comma) at = afterSpace(json, at + 1)
      const entry = this.reserve(entryNumbers)
      this.numbers[last] = entry
      last = entry + valueNumbers
      at = afterColon(json, this.value(at, this.keyOf(entry)))
      at = afterSpace(json, this.unlessNull(at, entry, scan))
    }
    return at + 1
  }

  /** Records the value, or leaves the slot empty for null. */
  unlessNull(at: number, slot: number, scan: Scan): number {
    return this.json[at] === nullStart ? at + nullText.length : scan(this, at, slot)
  }

  /** Returns the next element, or 0 after the last. */
  next(element: number): number {
    return this.numbers[element + valueNumbers] as number
  }

  keyOf(entry: number): number {
    return entry + elementNumbers
  }

  /** Returns the entries of the map in `slot`, sorted bytewise by key. */
  entries(slot: number): readonly number[] {
    const entries: number[] = []
    let isSorted = true
    for (let entry = this.numbers[slot] as number; entry !== 0; entry = this.next(entry)) {
      const last = entries[entries.length - 1]
      isSorted &&= last === undefined || this.#compareKeys(last, entry) <= 0
      entries.push(entry)
    }
    return isSorted ? entries : entries.sort((a, b) => this.#compareKeys(a, b))
  }

  #compareKeys(a: number, b: number): number {
    return compareBytes(this.#keyBytes(a), this.#keyBytes(b))
  }

  #keyBytes(entry: number): Uint8Array {
    const slot = this.keyOf(entry)
    const end = this.numbers[slot + 1] as number
    return end > 0 ? this.json.subarray((this.numbers[slot] as number) + 1, end - 1) : encoder.encode(this.stringOf(slot))
  }

  isText(slot: number): boolean {
    return this.json[this.numbers[slot] as number] === quote
  }

  /** Returns the JSON text of a slot that `value` recorded. */
  textOf(slot: number): string {
    return decoder.decode(this.json.subarray(this.numbers[slot], Math.abs(this.numbers[slot + 1] as number)))
  }

  /** Returns the value as a string. Only one with escapes needs to be parsed. */
  stringOf(slot: number): string {
    const end = this.numbers[slot + 1] as number
    if (end < 0 || !this.isText(slot)) return String(this.valueOf(slot))
    return decoder.decode(this.json.subarray((this.numbers[slot] as number) + 1, end - 1))
  }

  valueOf(slot: number): unknown {
    return parseJson(this.textOf(slot))
  }
}

function compareBytes(a: Uint8Array, b: Uint8Array): number {
  const length = Math.min(a.length, b.length)
  for (let i = 0; i < length; i++) {
    const difference = (a[i] as number) - (b[i] as number)
    if (difference !== 0) return difference
  }
  return a.length - b.length
}

/** Compares four bytes at a time. */
function isSame(a: DataView, from: number, b: DataView, at: number, length: number): boolean {
  if (at + length > b.byteLength) return false
  let i = 0
  for (; i + 4 <= length; i += 4) if (a.getInt32(from + i) !== b.getInt32(at + i)) return false
  for (; i < length; i++) if (a.getInt8(from + i) !== b.getInt8(at + i)) return false
  return true
}
