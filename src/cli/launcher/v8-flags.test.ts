/** Tests bin/v8-flags.js against a record of the flags that it sets. */
import { createRequire } from 'node:module'
import { afterEach, beforeEach, expect, it, vi } from 'vitest'
import { v8Flags } from '../../component-base/v8-tuning.js'

const { tuneV8 } = createRequire(import.meta.url)('../../../bin/v8-flags.js')
const elastic = v8Flags('elastic')

beforeEach(() => void vi.useFakeTimers())
afterEach(() => void vi.useRealTimers().unstubAllEnvs())

function start(command: string, execArgv: string[] = []) {
  const flags: Record<string, string> = {}
  const heap = { space_name: 'old_space', space_used_size: 0 }
  const setFlagsFromString = (flag: string) => {
    const [, name = '', value = ''] = /^--([^=]+)=(.*)$/.exec(flag) ?? []
    flags[name] = value
  }
  const startCollector = vi.fn()
  const withDefaults = tuneV8(command.split(' '), execArgv, { setFlagsFromString, getHeapSpaceStatistics: () => [heap] }, startCollector)
  const load = () => withDefaults(() => ({ ...flags }))
  return { flags, heap, load, startCollector, whileLoading: load() }
}

it('loads code under the same flags in every process', () => {
  expect(start('machine', elastic).whileLoading).toEqual(start('kubelet').whileLoading)
})

it('makes a kubelet collect garbage early, and keeps the growth that another command was given', () => {
  expect(start('kubelet').flags['heap-growing-percent']).toBe('20')
  expect(start('lb', ['--heap-growing-percent=30']).flags['heap-growing-percent']).toBe('30')
  expect(start('status').flags['heap-growing-percent']).toBe('0')
})

it('collects less often once an elastic heap is large, also after more code is loaded', () => {
  const { flags, heap, load } = start('machine', elastic)
  vi.advanceTimersByTime(60_000)
  expect(flags).toMatchObject({ 'semi-space-growth-factor': '1', 'heap-growing-percent': '30' })
  heap.space_used_size = 64 * 2 ** 20
  vi.advanceTimersByTime(5_000)
  load()
  expect(flags).toMatchObject({ 'semi-space-growth-factor': '2', 'heap-growing-percent': '70' })
  expect(vi.getTimerCount()).toBe(0)
})

it.runIf(process.version.startsWith('v20.'))('delays the optimizing compiler only while a control plane node starts', () => {
  const { flags } = start('machine', elastic)
  expect(flags['interrupt-budget']).toBe('1000000')
  expect(start('status').flags['interrupt-budget']).toBe('67584')
  vi.advanceTimersByTime(2_000)
  expect(flags['interrupt-budget']).toBe('67584')
})

it("lets a compact node's heap grow only while it starts", () => {
  const { flags } = start('kubelet --compact-node')
  expect(flags).toMatchObject({ 'heap-growing-percent': '300' })
  vi.advanceTimersByTime(10_000)
  expect(flags).toEqual(start('kubelet').flags)
})

it.each([
  ['save dev', '300'],
  ['up --restore dev.tar.gz', '300'],
  ['up dev --restore=dev.tar.gz', '300'],
  ['up dev', '0'],
])('lets the heap of `%s` grow by %s percent', (command, percent) => {
  expect(start(command).flags['heap-growing-percent']).toBe(percent)
})

it('sets no flag, now or later, if tuning is off', () => {
  vi.stubEnv('QUORATE_V8_TUNING', 'off')
  const { flags, startCollector } = start('kubelet', elastic)
  expect(flags).toEqual({})
  expect(startCollector).not.toHaveBeenCalled()
  expect(vi.getTimerCount()).toBe(0)
})
