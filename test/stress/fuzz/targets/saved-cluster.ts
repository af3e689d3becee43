/** The file of `quorate save`: the reader accepts a part only if it has the content that was saved. */
import assert from 'node:assert/strict'
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { text } from 'node:stream/consumers'
import { crc32, gzipSync } from 'node:zlib'
import fc from 'fast-check'
import { QuorateError } from '../../../../src/base/errors.js'
import { tar } from '../../../../src/local/images/tar.js'
import { checksumEntry, manifestEntry, pieceEntry } from '../../../../src/local/saved/entries.js'
import { withSavedCluster } from '../../../../src/local/saved/reader.js'
import { lab, manifestOf, simulation } from '../../../../src/local/saved/testdata/manifests.js'
import { withTarChecksums } from '../tar-checksums.js'
import { attemptAsync, rejected, type Target } from '../target.js'

const saved = 'the data of the cluster'

function fileOf(cluster: typeof lab | typeof simulation): Uint8Array {
  const manifest = JSON.stringify(manifestOf(cluster))
  return tar([
    { path: manifestEntry, content: manifest },
    { path: pieceEntry('data', 0), content: saved },
    { path: checksumEntry, content: `${crc32(manifest + saved)}\n` },
  ])
}

async function readPart(file: string): Promise<string> {
  let part = ''
  await withSavedCluster(file, (source) => source.readParts(['data'], async (_name, content) => void (part = await text(content))))
  return part
}

export const target: Target = {
  async run(bytes) {
    const directory = mkdtempSync(join(tmpdir(), 'quorate-fuzz-'))
    try {
      const file = join(directory, 'saved')
      writeFileSync(file, withTarChecksums(bytes))
      const part = await attemptAsync(QuorateError, () => readPart(file))
      if (part !== rejected) assert.equal(part, saved)
    } finally {
      rmSync(directory, { recursive: true })
    }
  },
  valid: fc.constantFrom(...[lab, simulation].map(fileOf).flatMap((file) => [file, gzipSync(file)])),
  findings: { 'a directory that declares a size': Buffer.from(fileOf(lab)).fill('5', 156, 157) },
}
