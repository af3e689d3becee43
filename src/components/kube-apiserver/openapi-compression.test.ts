import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, it, onTestFinished } from 'vitest'
import { openApiCompression } from './openapi-compression.js'

it.each([0, 1, 100_000])('restores a document of %i bytes', (size) => {
  const { gzip, gunzip } = openApiCompression()
  const document = Buffer.alloc(size, 'openapi')
  expect(document.equals(gunzip(gzip(document)))).toBe(true)
})

it('finds only the documents that the build wrote', () => {
  const directory = mkdtempSync(join(tmpdir(), 'quorate-openapi-'))
  onTestFinished(() => rmSync(directory, { recursive: true }))
  writeFileSync(join(directory, 'A.json.gz'), 'document')
  const { prebuilt } = openApiCompression(directory)
  expect(prebuilt?.('A.json')).toEqual(Buffer.from('document'))
  expect(prebuilt?.('B.json')).toBeUndefined()
})
