/** Reads and writes the protobuf wire format, without any knowledge of schemas. */
const encoder = new TextEncoder()
/** A shorter ASCII string has a one-byte length prefix. */
const shortText = 64

export const wire = { varint: 0, fixed64: 1, bytes: 2, fixed32: 5 } as const

/** Writes forwards into a buffer that grows. Nested messages are written by `message`, which puts their length before them. */
export class ProtoWriter {
  #bytes = new Uint8Array(1024)
  #at = 0

  get length(): number {
    return this.#at
  }

  finish(): Uint8Array {
    return this.#bytes.slice(0, this.#at)
  }

  /** Like `finish`, but also resets the writer, so that its buffer can be reused. */
  take(): Uint8Array {
    const written = this.finish()
    this.#at = 0
    return written
  }

  tag(field: number, type: number): void {
    this.varint(field * 8 + type)
  }

  /** Whole numbers; negative ones take ten bytes, as int32 and int64 do. */
  varint(value: number | bigint): void {
    this.#reserve(varintBytesMax)
    if (value >= 0 && value <= 0x7fffffff) {
      let rest = Number(value)
      while (rest > 0x7f) {
        this.#bytes[this.#at++] = (rest & 0x7f) | 0x80
        rest >>>= 7
      }
      this.#bytes[this.#at++] = rest
      return
    }
    // The largest int64 values round up to 2^63 as a number, which would wrap around to a negative one.
    let rest = value === 2 ** 63 ? 2n ** 63n - 1n : BigInt.asUintN(64, BigInt(value))
    while (rest > 0x7fn) {
      this.#bytes[this.#at++] = Number(rest & 0x7fn) | 0x80
      rest >>= 7n
    }
    this.#bytes[this.#at++] = Number(rest)
  }

  double(value: number): void {
    this.#reserve(8)
    new DataView(this.#bytes.buffer).setFloat64(this.#at, value, true)
    this.#at += 8
  }

  bytes(value: Uint8Array): void {
    this.varint(value.length)
    this.raw(value)
  }

  /** Writes bytes without a length prefix. */
  raw(value: Uint8Array): void {
    this.part(value, 0, value.length)
  }

  string(value: string): void {
    const { length } = value
    // Reserve three UTF-8 bytes for each code unit, plus the length prefix.
    this.#reserve(length * 3 + 5)
    if (length < shortText && this.#ascii(value, length)) return
    const start = this.begin(1)
    this.#at += encoder.encodeInto(value, this.#bytes.subarray(this.#at)).written
    this.end(start, 1)
  }

  /** Writes a range of `from` without a length prefix. */
  part(from: Uint8Array, start: number, end: number): void {
    const length = end - start
    this.#reserve(length)
    const bytes = this.#bytes
    let at = this.#at
    if (length > shortText) bytes.set(from.subarray(start, end), at)
    else for (let i = start; i < end; i++) bytes[at++] = from[i] as number
    this.#at += length
  }

  message(write: () => void): void {
    const start = this.begin(1)
    write()
    this.end(start, 1)
  }

  /** Starts a nested message and reserves `room` bytes for its length prefix. */
  begin(room: number): number {
    this.#reserve(room)
    const start = this.#at
    this.#at += room
    return start
  }

  /** Ends the message that began at `start`. Returns the size of its length prefix, which is a good `room` for the next similar message. */
  end(start: number, room: number): number {
    const from = start + room
    const length = this.#at - from
    const taken = varintLength(length)
    // Growing keeps only the bytes before the current position, so the buffer must not grow while the prefix is written.
    this.#reserve(varintBytesMax)
    if (taken !== room) this.#bytes.copyWithin(start + taken, from, this.#at)
    this.#at = start
    this.varint(length)
    this.#at += length
    return taken
  }

  /** Writes a short ASCII string faster than TextEncoder does. Returns false if the string is not ASCII. */
  #ascii(value: string, length: number): boolean {
    const bytes = this.#bytes
    let at = this.#at
    bytes[at++] = length
    for (let i = 0; i < length; i++) {
      const code = value.charCodeAt(i)
      if (code > 0x7f) return false
      bytes[at++] = code
    }
    this.#at = at
    return true
  }

  #reserve(more: number): void {
    if (this.#at + more <= this.#bytes.length) return
    const grown = new Uint8Array(Math.max(this.#bytes.length * 2, this.#at + more))
    grown.set(this.#bytes.subarray(0, this.#at))
    this.#bytes = grown
  }
}

const varintBytesMax = 10

export function varintLength(value: number): number {
  let length = 1
  for (let rest = value >>> 7; rest > 0; rest >>>= 7) length++
  return length
}

/** The input is not valid protobuf. */
export class ProtoError extends Error {
  override readonly name = 'ProtoError'
}

/** Throws ProtoError if a field has an unexpected wire type. */
export function assertWireType(field: number, type: number, wanted: number): void {
  if (type !== wanted) throw new ProtoError(`proto: wrong wireType = ${type} for field ${field}`)
}

/** Nested messages are decoded recursively, so their depth is limited. */
const depthMax = 1_000
const fieldNumberMax = 2 ** 29 - 1

function bufferOf(bytes: Uint8Array): Buffer {
  return Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length)
}

export class ProtoReader {
  /** Nested readers share these bytes, because creating a view costs more than reading most messages. */
  readonly #bytes: Uint8Array
  /** The same memory, for decoding strings without a view. */
  readonly #buffer: Buffer
  readonly #depth: number
  readonly #end: number
  #at: number

  constructor(bytes: Uint8Array, depth = 0, start = 0, end = bytes.length, buffer = bufferOf(bytes)) {
    if (depth > depthMax) throw new ProtoError(`proto: exceeded max depth of ${depthMax}`)
    this.#bytes = bytes
    this.#buffer = buffer
    this.#depth = depth
    this.#at = start
    this.#end = end
  }

  get done(): boolean {
    return this.#at >= this.#end
  }

  /** The next field's number and wire type. */
  tag(): { field: number; type: number } {
    const value = this.varint()
    const field = Math.floor(value / 8)
    if (field <= 0 || field > fieldNumberMax) throw new ProtoError(`proto: illegal tag ${field}`)
    return { field, type: value % 8 }
  }

  /** Reads a signed varint. It loses precision above 53 bits. */
  varint(): number {
    const value = this.int64()
    return typeof value === 'number' ? value : Number(value)
  }

  /** Reads a signed varint, as a bigint if a number would lose precision. */
  int64(): number | bigint {
    let low = 0
    let shift = 0
    for (; shift < 28; shift += 7) {
      const byte = this.#byte()
      low |= (byte & 0x7f) << shift
      if (byte < 0x80) return low >>> 0
    }
    // Times and sizes need more bits than the shift operator has, but no bigint.
    for (let scale = 2 ** 28; shift < 49; shift += 7, scale *= 128) {
      const byte = this.#byte()
      low += (byte & 0x7f) * scale
      if (byte < 0x80) return low
    }
    let value = BigInt(low)
    for (; shift < 70; shift += 7) {
      const byte = this.#byte()
      value |= BigInt(byte & 0x7f) << BigInt(shift)
      if (byte >= 0x80) continue
      const signed = BigInt.asIntN(64, value)
      const near = Number(signed)
      return Number.isSafeInteger(near) ? near : signed
    }
    throw new ProtoError('proto: integer overflow')
  }

  /** Reads an unsigned 64-bit varint. */
  varint64(): bigint {
    // Every operation on a bigint allocates, so the bits are collected in two numbers of 35 bits each.
    let low = 0
    let high = 0
    for (let at = 0, scale = 1; at < varintBytesMax; at++, scale *= 0x80) {
      const byte = this.#byte()
      if (at < 5) low += (byte & 0x7f) * scale
      else high += (byte & 0x7f) * (scale / 2 ** 35)
      if (byte < 0x80) return BigInt.asUintN(64, (BigInt(high) << 35n) | BigInt(low))
    }
    throw new ProtoError('proto: integer overflow')
  }

  double(): number {
    if (this.#at + 8 > this.#end) throw new ProtoError('unexpected EOF')
    const value = new DataView(this.#bytes.buffer, this.#bytes.byteOffset).getFloat64(this.#at, true)
    this.#at += 8
    return value
  }

  /** A view into the source. */
  bytes(): Uint8Array {
    const start = this.#passBytes()
    return this.#bytes.subarray(start, this.#at)
  }

  /** Keeps a leading byte order mark, which files from Windows can have. */
  string(): string {
    const start = this.#passBytes()
    return start === this.#at ? '' : this.#buffer.toString(undefined, start, this.#at)
  }

  /** A reader of the message that comes next. */
  nested(): ProtoReader {
    const start = this.#passBytes()
    return new ProtoReader(this.#bytes, this.#depth + 1, start, this.#at, this.#buffer)
  }

  skip(type: number): void {
    if (type === wire.varint) this.varint()
    else if (type === wire.bytes) this.#passBytes()
    else if (type === wire.fixed64) this.#at += 8
    else if (type === wire.fixed32) this.#at += 4
    else throw new ProtoError(`proto: illegal wireType ${type}`)
    if (this.#at > this.#end) throw new ProtoError('unexpected EOF')
  }

  /** Moves past a length-prefixed value and returns the index at which its content starts. */
  #passBytes(): number {
    const length = this.varint()
    const start = this.#at
    if (length < 0 || start + length > this.#end) throw new ProtoError('unexpected EOF')
    this.#at += length
    return start
  }

  #byte(): number {
    if (this.#at >= this.#end) throw new ProtoError('unexpected EOF')
    return this.#bytes[this.#at++] as number
  }
}
