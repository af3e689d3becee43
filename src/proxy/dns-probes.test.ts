import { once } from 'node:events'
import { type AddressInfo, createServer } from 'node:net'
import { afterEach, expect, it } from 'vitest'
import type { EndpointSlice } from '../api/types/discovery-v1.js'
import { silentLogger } from '../base/logger.js'
import { VirtualClock } from '../base/virtual-clock.js'
import { canConnect, DnsProbes } from './dns-probes.js'
import { slice } from './testdata/objects.js'

const [a, b] = ['10.244.0.2', '10.244.1.2']
const replicas = (...addresses: string[]): EndpointSlice => slice('kube-dns', addresses, { portName: 'dns-tcp', port: 53 })
let ending: AbortController | undefined
afterEach(() => ending?.abort())

/** Returns a function that lets two seconds pass, and returns the addresses that then receive queries. */
function probing(dns: EndpointSlice, answers: (host: string) => boolean): () => Promise<string[] | undefined> {
  const clock = new VirtualClock()
  ending = new AbortController()
  const probes = new DnsProbes({
    clock,
    logger: silentLogger,
    signal: ending.signal,
    canConnect: async (host) => answers(host),
    slices: () => [dns],
    onChange: () => undefined,
  })
  void probes.run()
  return async () => {
    await clock.advance(2_000)
    return probes.reachable(dns).endpoints?.flatMap(({ addresses }) => addresses)
  }
}

it('skips a replica while it is unreachable, but never all of them', async () => {
  let reachable = [a]
  const used = probing(replicas(a, b), (host) => reachable.includes(host))
  expect(await used()).toEqual([a])
  reachable = []
  expect(await used()).toEqual([a, b])
  reachable = [b]
  expect(await used()).toEqual([b])
  reachable = [a, b]
  expect(await used()).toEqual([a, b])
})

it('tolerates a single failed connection', async () => {
  let attempts = 0
  expect(await probing(replicas(a, b), (host) => host === a || attempts++ % 2 === 1)()).toEqual([a, b])
})

it.each([1, 6])('does not probe %i replicas', async (count) => {
  const probed: string[] = []
  const addresses = Array.from({ length: count }, (_, index) => `10.244.${index}.2`)
  await probing(replicas(...addresses), (host) => probed.push(host) > 0)()
  expect(probed).toEqual([])
})

it('connects only to a port that is listening', async () => {
  const server = createServer((socket) => socket.on('error', () => undefined)).listen(0, '127.0.0.1')
  await once(server, 'listening')
  const { port } = server.address() as AddressInfo
  expect(await canConnect('127.0.0.1', port)).toBe(true)
  await new Promise((resolve) => server.close(resolve))
  expect(await canConnect('127.0.0.1', port)).toBe(false)
})
