/** Estimates the heap that values take in a 64-bit V8. That ranges from a tenth of their text to 30 times as much. */
import type { MemoryBudget } from '../../base/input-budget.js'
import { endOfString } from './json-text.js'
import { depthMax } from './nesting.js'

const slotBytes = 8
const objectBytes = 24
const emptyObjectBytes = 56
const listBytes = 48
const numberBytes = 16
const stringHeaderBytes = 20
/** V8 creates a hidden class for every new sequence of keys. */
const hiddenClassBytes = 120
/** JSON.parse shares equal strings up to this length. */
const sharedLengthMax = 10
const bytesPerCharacterMax = 32
/** These include the temporary data of a copy: a list that grows, and the pairs of Object.entries for a large object. */
const copiedSlotBytes = 20
const copiedEntryBytes = 160
/** An object with more members is a hash table. */
const slotsMax = 128

/** Reserves the memory for parsing JSON, which cannot be stopped halfway. The text need not be valid. */
export function reserveForJson(memory: MemoryBudget, text: string, copies = 1): void {
  const worstCase = text.length * bytesPerCharacterMax * copies
  const needsEstimate = worstCase > 2 ** 20 && !memory.hasRoom(worstCase)
  memory.reserve(needsEstimate ? parsedJsonBytes(text) * copies : worstCase)
}

/** Returns the approximate size of the result of JSON.parse. */
export function parsedJsonBytes(text: string): number {
  const seen = new RecentHashes()
  // Each open object has the hash of its keys so far. Deeper levels reuse the entries.
  const shapes = new Int32Array(256)
  let level = 0
  let bytes = 0
  for (let at = 0; at < text.length; at++) {
    const character = text[at]
    if (character === ' ') continue
    if (character === '"') {
      const end = endOfString(text, at)
      if (end < 0) break
      const length = end - at - 1
      if (text[end + 1] === ':' || text[end + 2] === ':') {
        const shape = hashOf(text, at, end, shapes[level])
        shapes[level] = shape
        if (seen.add(shape)) bytes += hiddenClassBytes + stringHeaderBytes + length
      } else if (length > sharedLengthMax || seen.add(hashOf(text, at, end, 1))) bytes += stringHeaderBytes + length
      at = end
    } else if (character === '{') {
      level = (level + 1) & 255
      shapes[level] = 0
      bytes += text[at + 1] === '}' ? emptyObjectBytes : objectBytes + slotBytes
    } else if (character === '}') level = (level - 1) & 255
    else if (character === '[') bytes += listBytes + slotBytes
    else if (character === ',') bytes += slotBytes
    else if (character === '.') bytes += numberBytes
  }
  return bytes
}

/** Returns the approximate memory for copying an object or a list without its members. */
export function shallowCopyBytes(value: object): number {
  if (Array.isArray(value)) return listBytes + value.length * copiedSlotBytes
  const count = Object.keys(value).length
  return emptyObjectBytes + count * (count > slotsMax ? copiedEntryBytes : copiedSlotBytes)
}

/** Returns the approximate memory for a deep copy, which shares the strings. */
export function deepCopyBytes(value: unknown, depth = 0): number {
  if (typeof value !== 'object' || value === null || depth > depthMax) return 0
  let bytes = shallowCopyBytes(value)
  for (const member of Array.isArray(value) ? value : Object.values(value)) bytes += deepCopyBytes(member, depth + 1)
  return bytes
}

/** Returns the FNV-1a hash of a part of the text. */
function hashOf(text: string, from: number, to: number, seed = 0): number {
  let hash = seed
  for (let at = from; at < to; at++) hash = Math.imul(hash ^ text.charCodeAt(at), 0x01000193)
  return hash
}

/** A set of a fixed size, in which a new hash can replace an older one. */
class RecentHashes {
  readonly #slots = new Int32Array(2 ** 18)

  /** Returns whether the hash is new. */
  add(hash: number): boolean {
    const slot = (hash ^ (hash >>> 18)) & (this.#slots.length - 1)
    const isNew = this.#slots[slot] !== hash
    this.#slots[slot] = hash
    return isNew
  }
}
