/**
 * Pretty-prints JSON for `?pretty=true`, and by default for curl, Wget and browsers, like upstream's isPrettyPrint. Streams are unchanged.
 */
import { nextTurn } from '../../base/next-turn.js'
import { parseBool } from '../../base/parse-bool.js'
import { type ByteSink, type Responder, sizeOf } from '../handler.js'
import { coalesced } from './coalesced.js'

/** Larger responses are indented in chunks, so that they do not block other requests. */
const chunkBytesMax = 512 * 1024
const humans = /^(?:curl|Wget|Mozilla\/5\.0)/
/** These machine-readable documents are never indented. */
const documents = ['/openapi/', '/.well-known/']

export interface PrettyPrintRequest {
  readonly path: string
  readonly query: URLSearchParams
  readonly method: string
  readonly agent: string | undefined
}

export function indenting(responder: Responder, asking: PrettyPrintRequest): Responder {
  if (!isPrettyPrint(asking)) return responder
  return {
    ...responder,
    respond(status, headers, chunks) {
      const bytes = sizeOf(chunks)
      if (headers['content-type'] !== 'application/json' || bytes === 0) return responder.respond(status, headers, chunks)
      const indent = new Indent()
      if (bytes <= chunkBytesMax)
        return responder.respond(
          status,
          headers,
          chunks.map((chunk) => indent.add(chunk)),
        )
      void send(chunks, indent, responder.stream(status, headers))
    },
  }
}

function isPrettyPrint({ path, query, method, agent = '' }: PrettyPrintRequest): boolean {
  const asked = query.get('pretty')
  const isWanted = asked ? parseBool(asked) === true : humans.test(agent)
  return isWanted && method !== 'HEAD' && !documents.some((root) => path.startsWith(root))
}

async function send(chunks: readonly Uint8Array[], indent: Indent, sink: ByteSink): Promise<void> {
  try {
    for (const chunk of coalesced(chunks))
      for (let at = 0; at < chunk.length; at += chunkBytesMax) {
        if (!sink.write(indent.add(chunk.subarray(at, at + chunkBytesMax)))) await sink.drained()
        await nextTurn()
      }
  } catch {
    // The client has disconnected.
  }
  sink.end()
}

const [quote, backslash, comma, colon, space, newline] = [0x22, 0x5c, 0x2c, 0x3a, 0x20, 0x0a]
const opens = (byte: number) => byte === 0x7b || byte === 0x5b
const closes = (byte: number) => byte === 0x7d || byte === 0x5d

/** Indents JSON that arrives in chunks. */
export class Indent {
  #depth = 0
  #inString = false
  #escaped = false
  /** Whether the last token opened an object or array. */
  #opened = false
  #out = new Uint8Array(0)
  #at = 0

  add(chunk: Uint8Array): Uint8Array {
    this.#out = new Uint8Array(chunk.length * 2 + 64)
    this.#at = 0
    for (const byte of chunk) {
      if (this.#inString) this.#inText(byte)
      else if (byte > space) this.#mark(byte)
    }
    return this.#out.subarray(0, this.#at)
  }

  #inText(byte: number): void {
    this.#put(byte)
    if (this.#escaped) this.#escaped = false
    else if (byte === backslash) this.#escaped = true
    else if (byte === quote) this.#inString = false
  }

  #mark(byte: number): void {
    if (closes(byte)) {
      this.#depth--
      if (!this.#opened) this.#line()
      this.#opened = false
      return this.#put(byte)
    }
    if (this.#opened) this.#line()
    this.#opened = opens(byte)
    this.#put(byte)
    if (this.#opened) this.#depth++
    else if (byte === quote) this.#inString = true
    else if (byte === comma) this.#line()
    else if (byte === colon) this.#put(space)
  }

  #line(): void {
    this.#put(newline)
    for (let i = this.#depth * 2; i > 0; i--) this.#put(space)
  }

  #put(byte: number): void {
    if (this.#at === this.#out.length) {
      const wider = new Uint8Array(this.#out.length * 2)
      wider.set(this.#out)
      this.#out = wider
    }
    this.#out[this.#at++] = byte
  }
}
