/** Data directories for tests: filled, copied as a crash would leave them, and compared. */
import { cpSync, mkdtempSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { crc32, gunzipSync } from 'node:zlib'
import { afterAll } from 'vitest'
import { VirtualClock } from '../../../base/virtual-clock.js'
import type { Engine } from '../../engine/engine.js'
import { type EmbeddedOptions, openEmbeddedStore } from '../embedded.js'

/** Returns a function that creates directories, which are removed after the calling file's tests. */
export function temporaryDirectories(): () => string {
  const root = mkdtempSync(join(tmpdir(), 'quorate-store-'))
  afterAll(() => rmSync(root, { recursive: true, force: true }))
  return () => mkdtempSync(join(root, 'd'))
}

export function open(dir: string, options: Partial<EmbeddedOptions> = {}): Promise<Engine> {
  return openEmbeddedStore({ dir, clock: new VirtualClock(), ...options })
}

export async function put(store: Engine, key: string, value: string): Promise<number> {
  return (await store.commit({ key, expect: 'any', value: Buffer.from(value) })).revision
}

/** Returns the bytes of a snapshot without its SHA-256. Taking one moves all writes to the data file. */
export async function snapshotBytes(store: Engine): Promise<Buffer> {
  const chunks: Uint8Array[] = []
  for await (const chunk of (await store.snapshot())?.chunks ?? []) chunks.push(chunk)
  return Buffer.concat(chunks)
}

/** Copies a directory without its locks. The copy of an open store is what a SIGKILL would leave. */
export function copyStore(from: string, to: string): string {
  cpSync(from, to, { recursive: true, filter: (path) => !path.endsWith('lock') })
  return to
}

export async function contentsOf(store: Engine): Promise<Record<string, string>> {
  const { entries } = await store.range('/')
  return Object.fromEntries(entries.map(({ key, value }) => [key, Buffer.from(value).toString()]))
}

/** Opens a directory, reads everything and closes it. */
export async function readStore(dir: string, options: Partial<EmbeddedOptions> = {}): Promise<Record<string, string>> {
  const store = await open(dir, options)
  try {
    return await contentsOf(store)
  } finally {
    await store.close()
  }
}

/** Returns the name and checksum of each file. */
export function fingerprint(dir: string): Record<string, number> {
  const files = readdirSync(dir).filter((name) => statSync(join(dir, name)).isFile())
  return Object.fromEntries(files.map((name) => [name, crc32(readFileSync(join(dir, name)))]))
}

/** Rewrites a file. `change` edits the bytes in place or returns new ones. */
export function edit(file: string, change: (bytes: Buffer) => unknown): void {
  const bytes = readFileSync(file)
  const changed = change(bytes)
  writeFileSync(file, Buffer.isBuffer(changed) ? changed : bytes)
}

export function flip(bytes: Buffer, at: number, bit = 0): void {
  bytes.writeUInt8(bytes.readUInt8(at) ^ (1 << bit), at)
}

/** Unpacks the store of a committed fixture. */
export function unpackFixture(format: number, to: string): string {
  const from = join(import.meta.dirname, `../../../../test/system/testdata/home-format-${format}/store`)
  for (const name of readdirSync(from)) writeFileSync(join(to, name.replace(/\.gz$/, '')), gunzipSync(readFileSync(join(from, name))))
  return to
}
