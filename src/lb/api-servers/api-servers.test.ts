import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest'
import type { EndpointSlice } from '../../api/types/discovery-v1.js'
import { silentLogger } from '../../base/logger.js'
import { realClock } from '../../base/real-clock.js'
import { resources } from '../../client/resources.js'
import { type TestApiServer, testApiServer } from '../../client/testdata/api-server.js'
import { readServers, writeServers } from './file.js'
import { followApiServers, serversOf } from './follow.js'

const slice = (name: string, addresses: readonly string[], ready = true): EndpointSlice => ({
  metadata: { name, namespace: 'default', labels: { 'kubernetes.io/service-name': 'kubernetes' } },
  addressType: 'IPv4',
  endpoints: addresses.map((address) => ({ addresses: [address], conditions: { ready } })),
  ports: [{ name: 'https', port: 6443, protocol: 'TCP' }],
})

describe('the API servers of a cluster', () => {
  let api: TestApiServer
  let ending: AbortController
  beforeEach(async () => {
    api = await testApiServer()
    ending = new AbortController()
  })
  afterEach(async () => {
    ending.abort()
    await api.stop()
  })

  it('are the ready endpoints of the kubernetes Service, over all of its slices', () => {
    expect(serversOf([slice('b', ['10.0.0.3']), slice('a', ['10.0.0.2', '10.0.0.1']), slice('c', ['10.0.0.4'], false)])).toEqual(
      ['10.0.0.1', '10.0.0.2', '10.0.0.3'].map((host) => ({ name: `${host}:6443`, host, port: 6443 })),
    )
  })

  it('are reported when they change, but never as an empty list', async () => {
    const slices = api.client.resource<EndpointSlice>(resources.endpointSlices)
    await slices.create(slice('own', ['10.0.0.1', '10.0.0.2']))
    const told: string[] = []
    const onServers = (servers: readonly { host: string }[]) => void told.push(servers.map(({ host }) => host).join(' '))
    const client = { ...api.client, resource: api.client.resource.bind(api.client), close: async () => undefined } as typeof api.client
    void followApiServers({ connect: () => client, clock: realClock(), logger: silentLogger, signal: ending.signal, onServers })
    await vi.waitFor(() => expect(told.at(-1)).toContain('10.0.0.1 10.0.0.2'))
    const { metadata } = await slices.get('default', 'own')
    await slices.update({ ...slice('own', []), metadata })
    await slices.update({ ...slice('own', ['10.0.0.2']), metadata: (await slices.get('default', 'own')).metadata })
    await vi.waitFor(() => expect(told.at(-1)).not.toContain('10.0.0.1'))
    expect(told).not.toContain('')
  })

  it('are saved in a file, which counts as empty if it is unreadable', () => {
    const dir = mkdtempSync(join(tmpdir(), 'quorate-lb-'))
    const file = join(dir, 'servers.json')
    expect(readServers(file, silentLogger)).toEqual([])
    writeServers(file, [{ name: 'a', host: '10.0.0.1', port: 6443 }])
    expect(readServers(file, silentLogger)).toEqual([{ name: 'a', host: '10.0.0.1', port: 6443 }])
    writeFileSync(file, '[{"name":')
    expect(readServers(file, silentLogger)).toEqual([])
    rmSync(dir, { recursive: true })
  })
})
