/** Checks what Quorate's tuning assumes about V8, on the version of Node.js that runs the tests. */
import { execFileSync } from 'node:child_process'
import { expect, it } from 'vitest'
import { defaults, profiles, toFlags } from '../../../bin/v8-profiles.js'

function node(args: readonly string[], options = ''): string {
  return execFileSync(process.execPath, args, { encoding: 'utf8', env: { ...process.env, NODE_OPTIONS: options, NODE_EXTRA_CA_CERTS: '' } })
}

it("knows V8's default for every flag that a profile sets", () => {
  const names = Object.values(profiles).flatMap((profile) => Object.values(profile).flatMap((settings) => Object.keys(settings)))
  expect(names.filter((name) => !(name in defaults))).toEqual([])
  const actual = new Set(node(['--v8-options']).match(/(?<=default: )\S+/g))
  expect(toFlags(defaults).filter((flag) => !actual.has(flag))).toEqual([])
})

it("can use the code caches of an untuned process after resetting any profile's flags", () => {
  const tag = 'v8.cachedDataVersionTag()'
  const untuned = node(['-p', tag])
  const reset = `for (const flag of ${JSON.stringify(toFlags(defaults))}) v8.setFlagsFromString(flag); ${tag}`
  for (const [name, { start }] of Object.entries(profiles)) if (start) expect(node([...toFlags(start), '-p', reset]), name).toBe(untuned)
})

it("can pass a service's flags in NODE_OPTIONS", () => {
  const limit = (options?: string) => Number(node(['-p', 'String(v8.getHeapStatistics().heap_size_limit)'], options))
  expect(limit(toFlags(profiles.service.start).join(' '))).toBeLessThan(limit())
})

// apiserver/cacher/cell-memory.ts relies on this. The buffers are never written, so they take almost no memory.
it('gets full collections from growing ArrayBuffers, but not from SharedArrayBuffers', () => {
  const collections = (type: string) => {
    const script = `const kept = []; (function grow() { if (kept.push(new ${type}(2 ** 20)) < 512) setImmediate(grow) })()`
    return node(['--trace-gc', '--single-threaded-gc', '--no-memory-reducer', '-e', script]).match(/Mark-Compact/g)?.length ?? 0
  }
  expect(collections('ArrayBuffer')).toBeGreaterThanOrEqual(2)
  expect(collections('SharedArrayBuffer')).toBe(0)
})
