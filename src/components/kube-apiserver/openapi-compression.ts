/** Compresses the API server's OpenAPI documents, and reads those that the build has compressed. */
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { constants, gunzipSync, gzipSync } from 'node:zlib'
import type { Compression } from '../../apiserver/openapi.js'

/** The highest of zlib's fast levels. The default takes two and a half times as long, for a document that is a quarter smaller. */
const level = 3
const sizeBytes = 4

/** The build writes the documents next to the bundles, which are CommonJS. */
const besideBundle = typeof __dirname === 'string' ? join(__dirname, 'openapi') : undefined

export function openApiCompression(directory = besideBundle): Compression {
  return {
    gzip: (bytes) => gzipSync(bytes, { level }),
    gunzip,
    prebuilt: (name) => (directory === undefined ? undefined : readIfPresent(join(directory, `${name}.gz`))),
  }
}

/** gzip ends with the size of its content. With a larger output buffer than that, zlib needs one pass and no copy. */
function gunzip(bytes: Uint8Array): Uint8Array {
  const size = new DataView(bytes.buffer, bytes.byteOffset).getUint32(bytes.length - sizeBytes, true)
  return gunzipSync(bytes, { chunkSize: size + constants.Z_MIN_CHUNK })
}

function readIfPresent(path: string): Uint8Array | undefined {
  try {
    return readFileSync(path)
  } catch {
    // The API server builds the document instead.
    return undefined
  }
}
