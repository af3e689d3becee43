/**
 * Encodes DNS messages with name compression. Each body is encoded once as a template. A response patches a copy with the ID, the client's
 * question, the TTLs and the order of addresses. Owner names point into the question, so they also get the client's letter case. An
 * oversized response is truncated at a record boundary and has the TC bit.
 */
import type { Random } from '../../base/random.js'
import type { Answer, Body } from '../answer.js'
import { classes, flags, headerBytes, messageBytesMax, types } from './constants.js'
import { isWithin, keyOfName, labelsOf } from './name.js'
import type { Edns, Query } from './reader.js'
import { compressesData, type Rr } from './record.js'
import type { Template } from './template.js'

const optBytes = 11
const pointerOffsetMax = 0x3fff

export class MessageWriter {
  readonly #bytes = Buffer.allocUnsafe(messageBytesMax)
  #at = 0
  /** Each message gets a new map, because a cleared map in V8's old generation retains its earlier entries. */
  #offsets = new Map<string, number>()
  /** The first byte of the question that a name points to. */
  #sharedFrom = Number.POSITIVE_INFINITY
  readonly #random: Random

  constructor(random: Random) {
    this.#random = random
  }

  /** Encodes a response within the client's size limit. */
  answer(query: Query, answer: Answer): Buffer {
    const template = this.#templateOf(query, answer.body)
    const edns = query.edns
    // The response has an OPT record, which extended codes need, only if the query had one.
    const optSize = edns ? optBytes : 0
    const size = template.bytes.length
    if (size + optSize > query.sizeMax || template.cut) return this.#truncate(query, answer, template, query.sizeMax - optSize)
    const out = Buffer.allocUnsafe(size + optSize)
    out.set(template.bytes)
    this.#patch(out, query, answer, template)
    putHeader(out, query, answer, 0, template.counts, edns ? 1 : 0)
    if (edns) putOpt(out, size, edns.size, answer.rcode, edns.dnssec)
    return out
  }

  /** Encodes a query for an upstream server. */
  query(id: number, query: Pick<Query, 'name' | 'type' | 'class' | 'flags' | 'edns'>): Buffer {
    const { edns } = query
    this.#begin()
    this.#question(query.name, query.type, query.class)
    const size = this.#at
    const out = Buffer.allocUnsafe(size + (edns ? optBytes : 0))
    this.#bytes.copy(out, 0, 0, size)
    out.writeUInt16BE(id, 0)
    out.writeUInt16BE(query.flags & (flags.RD | flags.CD | flags.AD), 2)
    putCounts(out, [0, 0, 0], edns ? 1 : 0)
    if (edns) putOpt(out, size, edns.size, 0, edns.dnssec)
    return out
  }

  #templateOf(query: Query, body: Body): Template {
    const known = body.template
    return known && fits(known, query) ? known : (body.template = this.#compile(query, body))
  }

  #patch(out: Buffer, query: Query, answer: Answer, template: Template): void {
    // Copy the question from the packet, which preserves the client's letter case.
    if (query.questionEnd > 0) query.bytes.copy(out, headerBytes, headerBytes, query.questionEnd)
    if (answer.ttl !== undefined) for (const at of template.ttls) out.writeUInt32BE(answer.ttl, at)
    if (answer.shuffle && template.addresses) this.#shuffle(out, template.addresses)
  }

  #shuffle(out: Buffer, { start, size, count }: NonNullable<Template['addresses']>): void {
    for (let left = count - 1; left > 0; left--) {
      const other = Math.floor(this.#random.next() * (left + 1))
      if (other === left) continue
      const [a, b] = [start + left * size, start + other * size]
      for (let at = 0; at < size; at++) {
        const byte = out[a + at] as number
        out[a + at] = out[b + at] as number
        out[b + at] = byte
      }
    }
  }

  #truncate(query: Query, answer: Answer, template: Template, room: number): Buffer {
    const whole = Buffer.from(template.bytes)
    this.#patch(whole, query, answer, template)
    let kept = 0
    let end = template.question.end
    while (kept < template.ends.length && (template.ends[kept] as number) <= room) {
      end = template.ends[kept] as number
      kept++
    }
    const counts = [0, 0, 0] as [number, number, number]
    let left = kept
    for (const section of [0, 1, 2] as const) {
      counts[section] = Math.min(left, template.counts[section])
      left -= counts[section]
    }
    const { edns } = query
    const out = Buffer.allocUnsafe(end + (edns ? optBytes : 0))
    whole.copy(out, 0, 0, end)
    putHeader(out, query, answer, flags.TC, counts, edns ? 1 : 0)
    if (edns) putOpt(out, end, edns.size, answer.rcode, edns.dnssec)
    return out
  }

  #begin(): void {
    this.#at = headerBytes
    this.#offsets = new Map()
    this.#sharedFrom = Number.POSITIVE_INFINITY
    this.#bytes.fill(0, 0, headerBytes)
  }

  #compile(query: Query, body: Body): Template {
    this.#begin()
    this.#question(query.name, query.type, query.class)
    const questionEnd = this.#at
    const ends: number[] = []
    const ttls: number[] = []
    const counts: [number, number, number] = [0, 0, 0]
    let cut = false
    for (const [section, records] of [body.answers, body.authority, body.additional].entries())
      for (const record of records) {
        const ttlAt = cut ? undefined : this.#record(record, query.key)
        if (ttlAt === undefined) {
          cut = true
          continue
        }
        ttls.push(ttlAt)
        ends.push(this.#at)
        counts[section as 0 | 1 | 2]++
      }
    const bytes = Buffer.from(this.#bytes.subarray(0, this.#at))
    const { key, type, class: cls } = query
    const question = { key, type, class: cls, end: questionEnd }
    const shared = this.#sharedFrom < questionEnd ? key.slice(this.#sharedFrom - headerBytes) : '.'
    return { question, shared, bytes, ends, ttls, counts, cut, addresses: addressRun(bytes, body, ends, counts[0]) }
  }

  #question(name: string, type: number, cls: number): void {
    this.#name(name, keyOfName(name), true)
    this.#at = this.#bytes.writeUInt16BE(type, this.#at)
    this.#at = this.#bytes.writeUInt16BE(cls, this.#at)
  }

  /** Writes a record and returns the offset of its TTL. If the record does not fit, it writes nothing and returns undefined. */
  #record(record: Rr, questionKey: string): number | undefined {
    const start = this.#at
    let size = 300
    for (const part of record.data) size += typeof part === 'string' ? 256 : part.length
    if (start + size > messageBytesMax - optBytes) return undefined
    const key = keyOfName(record.name)
    if (key === questionKey && key !== '.') this.#pointTo(headerBytes)
    else this.#name(record.name, key, true)
    const ttlAt = this.#at + 4
    this.#bytes.writeUInt16BE(record.type, this.#at)
    this.#bytes.writeUInt16BE(record.class, this.#at + 2)
    this.#bytes.writeUInt32BE(record.ttl >>> 0, this.#at + 4)
    const lengthAt = this.#at + 8
    this.#at += 10
    for (const part of record.data) {
      if (typeof part === 'string') this.#name(part, keyOfName(part), compressesData(record.type))
      else {
        this.#bytes.set(part, this.#at)
        this.#at += part.length
      }
    }
    this.#bytes.writeUInt16BE(this.#at - lengthAt - 2, lengthAt)
    return ttlAt
  }

  #name(name: string, key: string, compress: boolean): void {
    if (name.includes('\\')) return this.#escapedName(name)
    let from = 0
    while (from < name.length && name !== '.') {
      const suffix = from === 0 ? key : key.slice(from)
      const known = this.#offsets.get(suffix)
      if (known !== undefined && compress) {
        this.#pointTo(known)
        return
      }
      if (known === undefined && this.#at <= pointerOffsetMax) this.#offsets.set(suffix, this.#at)
      const dot = name.indexOf('.', from)
      const end = dot < 0 ? name.length : dot
      this.#bytes[this.#at] = end - from
      this.#bytes.write(name.slice(from, end), this.#at + 1, 'latin1')
      this.#at += end - from + 1
      from = end + 1
    }
    this.#bytes[this.#at++] = 0
  }

  #pointTo(offset: number): void {
    this.#at = this.#bytes.writeUInt16BE(0xc000 | offset, this.#at)
    if (offset < this.#sharedFrom) this.#sharedFrom = offset
  }

  /** Writes a name with escapes. Such names are rare, so they are not compressed. */
  #escapedName(name: string): void {
    for (const label of labelsOf(name) ?? []) {
      this.#bytes[this.#at++] = label.length
      this.#bytes.set(label, this.#at)
      this.#at += label.length
    }
    this.#bytes[this.#at++] = 0
  }
}

/** Returns a header-only error response, for a packet whose question cannot be decoded. */
export function errorResponse(bytes: Buffer, rcode: number): Buffer {
  const out = Buffer.alloc(headerBytes)
  bytes.copy(out, 0, 0, 2)
  out.writeUInt16BE(flags.QR | (bytes.readUInt16BE(2) & (0x7800 | flags.RD)) | rcode, 2)
  return out
}

/** Returns whether a template can be reused. A question from a packet is copied in, so only its length and suffix must match. */
function fits({ question, shared }: Template, query: Query): boolean {
  if (query.questionEnd > 0) return query.questionEnd === question.end && isWithin(query.key, shared)
  return query.key === question.key && query.type === question.type && query.class === question.class
}

function putHeader(
  out: Buffer,
  query: Query,
  answer: Answer,
  more: number,
  counts: readonly [number, number, number],
  options: number,
): void {
  out.writeUInt16BE(query.id, 0)
  const copied = query.flags & (0x7800 | flags.RD | flags.CD)
  out.writeUInt16BE(flags.QR | copied | answer.flags | more | (answer.rcode & 15), 2)
  putCounts(out, counts, options)
}

function putCounts(out: Buffer, [answers, authority, additional]: readonly [number, number, number], options: number): void {
  out.writeUInt16BE(1, 4)
  out.writeUInt16BE(answers, 6)
  out.writeUInt16BE(authority, 8)
  out.writeUInt16BE(additional + options, 10)
}

/** Writes an OPT record (RFC 6891). It echoes the client's UDP size, as CoreDNS does. */
function putOpt(out: Buffer, at: number, size: Edns['size'], rcode: number, dnssec: boolean): void {
  out[at] = 0
  out.writeUInt16BE(types.OPT, at + 1)
  out.writeUInt16BE(size, at + 3)
  out[at + 5] = rcode >>> 4
  out[at + 6] = 0
  out.writeUInt16BE(dnssec ? 0x8000 : 0, at + 7)
  out.writeUInt16BE(0, at + 9)
}

/** Finds the address records to shuffle. If their owner name is a pointer, they have equal sizes and no later name points into them. */
function addressRun(bytes: Buffer, { answers }: Body, ends: readonly number[], count: number): Template['addresses'] {
  const isAddress = (record: Rr | undefined) => record !== undefined && record.class === classes.IN && addressTypes.has(record.type)
  const last = count - 1
  if (last < 1 || !isAddress(answers[last])) return undefined
  const type = answers[last]?.type
  const size = type === types.A ? 16 : 28
  let first = last
  while (first > 0 && answers[first - 1]?.type === type) first--
  for (let at = first; at <= last; at++) {
    const end = ends[at] as number
    const isPointer = (bytes[end - size] as number) >= 0xc0
    if (end - (at === 0 ? end - size : (ends[at - 1] as number)) !== size || !isPointer) return undefined
  }
  return last === first ? undefined : { start: (ends[first] as number) - size, size, count: last - first + 1 }
}

const addressTypes: ReadonlySet<number> = new Set([types.A, types.AAAA])
