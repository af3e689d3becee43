/** Encodes and decodes SPDY/3 header blocks, which are length-prefixed pairs in one compression context per connection. */
import { constants, inflateRawSync } from 'node:zlib'

/** The preset dictionary consists of these words with length prefixes, followed by `rest`. */
const words =
  'options head post put delete trace accept accept-charset accept-encoding accept-language accept-ranges age allow authorization ' +
  'cache-control connection content-base content-encoding content-language content-length content-location content-md5 content-range ' +
  'content-type date etag expect expires from host if-match if-modified-since if-none-match if-range if-unmodified-since last-modified ' +
  'location max-forwards pragma proxy-authenticate proxy-authorization range referer retry-after server te trailer transfer-encoding ' +
  'upgrade user-agent vary via warning www-authenticate method get status 200_OK version HTTP/1.1 url public set-cookie keep-alive origin'
const rest =
  '100101201202205206300302303304305306307402405406407408409410411412413414415416417502504505203 Non-Authoritative Information' +
  '204 No Content301 Moved Permanently400 Bad Request401 Unauthorized403 Forbidden404 Not Found500 Internal Server Error' +
  '501 Not Implemented503 Service UnavailableJan Feb Mar Apr May Jun Jul Aug Sept Oct Nov Dec 00:00:00 Mon, Tue, Wed, Thu, Fri, ' +
  'Sat, Sun, GMTchunked,text/html,image/png,image/jpg,image/gif,application/xml,application/xhtml+xml,text/plain,text/javascript,' +
  'publicprivatemax-age=gzip,deflate,sdchcharset=utf-8charset=iso-8859-1,utf-,*,enq=0.'
/** The size of deflate's sliding window. */
const windowBytes = 32 * 1024
/** The zlib header flag that announces a preset dictionary ID. */
const hasDictionary = 0x20

export function presetDictionary(): Buffer {
  return Buffer.concat([...words.split(' ').map((word) => text(word.replace('_', ' '))), Buffer.from(rest)])
}

export function headerBlock(headers: Readonly<Record<string, string>>): Buffer {
  const all = Object.entries(headers)
  return Buffer.concat([number(all.length), ...all.flatMap(([name, value]) => [text(name.toLowerCase()), text(value)])])
}

function number(value: number): Buffer {
  const four = Buffer.alloc(4)
  four.writeUInt32BE(value)
  return four
}

function text(value: string): Buffer {
  const bytes = Buffer.from(value)
  return Buffer.concat([number(bytes.length), bytes])
}

/** Decodes one connection's blocks in order. Each block is byte-aligned, so it is inflated alone with earlier output as its dictionary. */
export class HeaderReader {
  #before: Buffer | undefined

  read(block: Uint8Array): Map<string, string> {
    let deflated = block
    if (!this.#before) {
      const isPreset = ((block[1] ?? 0) & hasDictionary) !== 0
      this.#before = isPreset ? presetDictionary() : Buffer.alloc(0)
      deflated = block.subarray(isPreset ? 6 : 2)
    }
    const dictionary = this.#before.length > 0 ? { dictionary: this.#before } : {}
    const plain = inflateRawSync(deflated, { ...dictionary, finishFlush: constants.Z_SYNC_FLUSH, maxOutputLength: windowBytes })
    this.#before = Buffer.concat([this.#before, plain]).subarray(-windowBytes)
    return headersOf(plain)
  }
}

function headersOf(plain: Buffer): Map<string, string> {
  let at = 4
  const next = () => {
    const end = at + 4 + plain.readUInt32BE(at)
    if (end > plain.length) throw new Error('a SPDY header is longer than its block')
    const value = plain.toString('utf8', at + 4, end)
    at = end
    return value
  }
  const headers = new Map<string, string>()
  for (let left = plain.readUInt32BE(0); left > 0; left--) headers.set(next(), next())
  return headers
}
