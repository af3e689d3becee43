import { join } from 'node:path'
import { Command } from 'commander'
import { afterEach, expect, test, vi } from 'vitest'
import { hostsProvider } from '../../local/providers/hosts/provider.js'
import { addPower } from './power.js'
import { powerZone } from './zone-power.js'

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

test.each([
  [{ pid: 1 }, 1, 'did not respond in time'],
  [{ pid: 1 }, 0, 'incomplete: true'],
  [{ pid: 1, paused: true }, 1, 'incomplete: true'],
  [{}, 1, 'incomplete: true'],
])('without a response, with the load balancer %j and %i API servers, fails with "%s"', async (lb, healthy, message) => {
  const tolerance = { apiServers: { healthy, needed: 1 }, store: { healthy: 1, needed: 1 } }
  const status = async () => ({ apiAnswers: false, nodes: [{ name: 'own', zone: 'a' }], tolerance, processes: [{ name: 'lb', ...lb }] })
  vi.spyOn(hostsProvider, 'owns').mockReturnValue(true)
  vi.spyOn(hostsProvider, 'open').mockReturnValue({ status, powerKwokNodes: async () => [] } as never)
  const outcome = powerZone({ home: join(import.meta.dirname, 'missing') }, 'dev', 'kill', 'a')
  expect(await outcome.then(({ isIncomplete }) => `incomplete: ${isIncomplete}`, String)).toContain(message)
})
