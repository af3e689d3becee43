import { describe, expect, it } from 'vitest'
import type { KubeObject } from '../../api/object.js'
import { seededRandom } from '../../base/random.js'
import { resources } from '../../client/resources.js'
import { FakeAccess } from '../testdata/fake-access.js'
import { serviceAddress } from './service-address.js'

const metadata = { name: 'hook', namespace: 'ns', labels: { 'kubernetes.io/service-name': 'hook' } }

const sliceOf = (address: string, conditions: object = { ready: true }) => ({
  addressType: address.includes(':') ? 'IPv6' : 'IPv4',
  endpoints: [{ addresses: [address], conditions }],
  ports: [{ name: '', port: 8444 }],
})

function addressOf(spec: object | undefined, slices: object[] = [sliceOf('10.0.0.2')]) {
  const access = new FakeAccess()
  if (spec) access.add(resources.services, { metadata, spec } as KubeObject)
  for (const [i, slice] of slices.entries()) access.add(resources.endpointSlices, { metadata: { ...metadata, name: `s${i}` }, ...slice })
  return serviceAddress({ access, random: seededRandom(1) }, { namespace: 'ns', name: 'hook', port: 443 })
}

it('resolves a Service with a cluster IP to one of its endpoints', async () => {
  expect(await addressOf({ type: 'ClusterIP', clusterIP: '10.96.0.7', ports: [{ port: 443 }] })).toMatchObject({
    host: '10.0.0.2',
    port: 8444,
  })
})

it('picks an endpoint as kube-proxy does for the cluster IP', async () => {
  const spec = { clusterIP: '10.96.0.7', ports: [{ port: 443 }] }
  const draining = sliceOf('10.0.0.3', { ready: false, serving: true, terminating: true })
  expect(await addressOf(spec, [draining, sliceOf('10.0.0.2')])).toMatchObject({ host: '10.0.0.2' })
  expect(await addressOf(spec, [draining, sliceOf('fd00::2')])).toMatchObject({ host: '10.0.0.3' })
  await expect(addressOf(spec, [sliceOf('10.0.0.4', { ready: false, serving: false, terminating: true })])).rejects.toThrow('no endpoints')
})

describe('with endpoints on two nodes', () => {
  const endpoints = ['worker', 'cp-1'].map((nodeName, i) => ({ addresses: [`10.0.0.${i}`], nodeName }))

  async function hostsFrom(routingHost: string | undefined, settings: object): Promise<string[]> {
    const access = Object.assign(new FakeAccess(), { routingHost })
    access.add(resources.nodes, { metadata: { name: 'cp-1' } }, { metadata: { name: 'cp-2' } })
    access.add(resources.services, { metadata, spec: { clusterIP: '10.96.0.7', ports: [{ port: 443 }], ...settings } } as KubeObject)
    access.add(resources.endpointSlices, { metadata, ...sliceOf('10.0.0.2'), endpoints } as KubeObject)
    const deps = { access, random: seededRandom(1) }
    const calls = Array.from({ length: 20 }, () => serviceAddress(deps, { namespace: 'ns', name: 'hook', port: 443 }))
    return [...new Set((await Promise.all(calls)).map(({ host }) => host))]
  }

  it("follows the traffic policy Local from the API server's node", async () => {
    const local = { internalTrafficPolicy: 'Local' }
    expect(await hostsFrom('CP-1', local)).toEqual(['10.0.0.1'])
    await expect(hostsFrom('cp-2', local)).rejects.toThrow('no endpoints')
    expect(await hostsFrom('cp-2', {})).toHaveLength(2)
    expect(await hostsFrom('no-node', local)).toHaveLength(2)
    expect(await hostsFrom(undefined, local)).toHaveLength(2)
  })

  it('keeps to one endpoint with session affinity', async () => {
    expect(await hostsFrom('cp-1', { sessionAffinity: 'ClientIP' })).toHaveLength(1)
    expect(await hostsFrom(undefined, { sessionAffinity: 'ClientIP' })).toHaveLength(2)
  })
})

it('uses the TCP port if a UDP port has the same number', async () => {
  const ports = [
    { name: 'quic', protocol: 'UDP', port: 443 },
    { name: 'https', protocol: 'TCP', port: 443 },
  ]
  const slice = { ...sliceOf('10.0.0.2'), ports: ports.map((each, i) => ({ ...each, port: 8443 + i })) }
  expect(await addressOf({ clusterIP: '10.96.0.7', ports }, [slice])).toMatchObject({ port: 8444 })
})

it('dials an ExternalName directly at the requested port', async () => {
  expect(await addressOf({ type: 'ExternalName', externalName: 'laptop.example.com' })).toEqual({ host: 'laptop.example.com', port: 443 })
})

it.each([
  ['without an address', { clusterIP: 'None', ports: [{ port: 443 }] }, 'cannot route to service with ClusterIP "None"'],
  ['that is not there', undefined, 'service "hook" not found'],
  ['without that port', { clusterIP: '10.96.0.7', ports: [{ port: 444 }] }, 'no service port 443 found for service "hook"'],
])('rejects a Service %s', async (_, spec, why) => {
  await expect(addressOf(spec)).rejects.toThrow(why)
})
