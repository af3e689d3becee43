import { join } from 'node:path'
import { Command } from 'commander'
import { afterEach, expect, test, vi } from 'vitest'
import { hostsProvider } from '../../local/providers/hosts/provider.js'
import { addPower } from './power.js'

afterEach(() => {
  vi.restoreAllMocks()
  vi.unstubAllEnvs()
  process.exitCode = undefined
})

test.each([
  ['kill', 'a', 1],
  ['stop', 'a', 1],
  ['pause', 'a', 1],
  ['kill', 'b', 0],
  ['start', 'a', 0],
])("%s --zone=a, with another fleet's node in zone %s, exits with %i", async (verb, zone, code) => {
  const nodes = [{ name: 'own', zone: 'a', machine: verb === 'start' ? 'off' : 'on' }]
  const status = async () => ({ apiAnswers: true, nodes, otherNodes: [{ name: 'other', zone }] })
  const act = vi.fn()
  vi.stubEnv('QUORATE_HOME', join(import.meta.dirname, 'missing'))
  vi.spyOn(hostsProvider, 'owns').mockReturnValue(true)
  vi.spyOn(hostsProvider, 'open').mockReturnValue({ status, [verb]: act } as never)
  const log = vi.spyOn(console, 'log').mockReturnValue()
  const program = new Command()
  addPower(program)
  await program.parseAsync([verb, '--zone=a', '--cluster=dev', '--output=json'], { from: 'user' })
  expect(act.mock.calls).toEqual([['own']])
  expect(JSON.parse(log.mock.calls[0]?.[0]).nodes).toEqual(['own'])
  expect(process.exitCode ?? 0).toBe(code)
})
