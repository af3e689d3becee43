/** Sends real packets from a pod to a LoadBalancer's loopback address, through the kubelet's route and kube-proxy's rules. */
import { afterAll, beforeAll, beforeEach, describe, expect, it, onTestFinished } from 'vitest'
import type { Service } from '../../api/types/core-v1.js'
import type { EndpointSlice } from '../../api/types/discovery-v1.js'
import { routeRangeOut } from '../../kubelet/runtimes/cri/load-balancer-route.js'
import { addRangeArguments, listedRange, listRangeArguments } from '../../manifests/load-balancer-range.js'
import { proxiedService } from '../../proxy/model/frontend.js'
import type { OptionalExpression } from '../../proxy/nftables/base.js'
import { Ruleset } from '../../proxy/nftables/ruleset.js'
import { type RunProgram, runProgram } from '../../proxy/program.js'
import { missingForPackets, TestNetwork } from '../../proxy/testdata/network.js'
import { loadBalancer, service, slice } from '../../proxy/testdata/objects.js'

const why = missingForPackets()
const range = '127.105.0.0/16'
const address = '127.105.0.1'
const briefly = { timeoutMs: 300 }
const nodes: { node: string; localhostRange?: string; missing: OptionalExpression[] }[] = [
  { node: 'iptables mode', localhostRange: '127.0.0.0/8', missing: [] },
  { node: 'nftables mode', missing: [] },
  { node: 'iptables mode on LinuxKit', localhostRange: '127.0.0.0/8', missing: ['numgen', 'fib'] },
]

describe.skipIf(why !== '').each(nodes)(`a pod on a node in $node${why && ` (skipped: ${why})`}`, ({ localhostRange, missing }) => {
  let network: TestNetwork
  let ruleset: Ruleset
  const runIn = (name: string): RunProgram => runProgram({ prefix: ['ip', 'netns', 'exec', network.namespace(name)] })
  const pathOf = (name: string) => `/run/netns/${network.namespace(name)}`
  const apply = (commands: Iterable<string>) => network.startWithout(missing)('nft', ['-f', '-']).finish(commands)
  const put = (of: Service | undefined, ...slices: EndpointSlice[]) => {
    ruleset.put('s', proxiedService(of, slices, 'IPv4', { name: 'here', zone: '' }))
    return apply([ruleset.transaction()])
  }
  // Every pod has a server of its own on this port.
  const balanced = (spec: object = {}) => service('s', { type: 'LoadBalancer', port: { port: 8080 }, ...spec }, loadBalancer(address))
  const [a, b] = [{ address: '10.244.0.2', nodeName: 'here' }, { address: '10.244.1.2' }]
  const pod = () => network.agent('a')

  beforeAll(async () => {
    network = await TestNetwork.create('balancers', ['a', 'b', 'c'])
    await network.onNode('ip', [...addRangeArguments(range), 'src', '192.0.2.1'])
    await network.onNode('sysctl', ['-qw', `net.ipv4.conf.all.route_localnet=${localhostRange ? 1 : 0}`])
    await network.agent('node').serve(8080)
    await routeRangeOut(pathOf('a'), range)
  }, 60_000)
  afterAll(() => network?.remove())

  beforeEach(async () => {
    ruleset = new Ruleset({
      family: 'IPv4',
      masqueradeBit: 14,
      masqueradeAll: false,
      nodePortAddresses: [],
      localhostRange,
      missingExpressions: missing,
      localTraffic: { ranges: ['10.244.0.0/16'] },
      nodeIps: ['192.0.2.1'],
    })
    await apply(ruleset.replacement())
  })

  it('gets the range only from a node that has its route', async () => {
    expect(listedRange(await network.onNode('ip', listRangeArguments))).toBe(range)
    await runIn('outside')('ip', ['address', 'add', '127.9.0.1/16', 'dev', 'lo'])
    expect(listedRange(await runIn('outside')('ip', listRangeArguments))).toBeUndefined()
  })

  it.each([
    [{}, b, 'b 10.244.1.1'],
    [{}, a, 'a 10.244.0.1'],
    [{ externalTrafficPolicy: 'Local' }, b, 'b 10.244.0.2'],
    [{ sessionAffinity: 'ClientIP' }, b, 'b 10.244.1.1'],
  ])('reaches a Service with %j at %j', async (spec, endpoint, response) => {
    await put(balanced(spec), slice('s', [endpoint]))
    expect(await pod().tcp(address, 8080)).toBe(response)
  })

  it('reaches a Service over UDP', async () => {
    await put(balanced({ port: { port: 8080, protocol: 'UDP' } }), slice('s', [b], { protocol: 'UDP' }))
    expect(await pod().udp(address, 8080)).toBe('b 10.244.1.1')
  })

  it('gets no reply from itself, its node or a hostPort, even after the Service is deleted', async () => {
    const hostPort = 'fib daddr type local tcp dport 8080 dnat to 10.244.2.2:8080'
    const chains = ['prerouting', 'output'].map((hook) => `chain in-${hook} {\ntype nat hook ${hook} priority -100\n${hostPort}\n}`)
    await network.onNode('nft', ['-f', '-'], [`table ip portmap {\n${chains.join('\n')}\n}\n`])
    onTestFinished(async () => void (await network.onNode('nft', ['delete', 'table', 'ip', 'portmap'])))
    await put(balanced(), slice('s', [b]))
    for (const from of ['a', 'node']) expect(await network.agent(from).tcp(address, 8080)).toBe('b 10.244.1.1')
    await put(balanced())
    expect(await pod().tcp(address, 8080, briefly)).toBe('timeout')
    await put(undefined)
    expect(await pod().tcp(address, 8080, briefly)).toBe('timeout')
  })

  it.each(['127.0.0.1', '127.0.0.6', '127.104.0.1', '127.106.0.1'])('still reaches itself at %s', async (own) => {
    await put(balanced(), slice('s', [b]))
    expect(await pod().tcp(own, 8080)).toBe('a 127.0.0.1')
  })

  it("does not reach the node's loopback addresses", async () => {
    await put(balanced(), slice('s', [b]))
    await routeRangeOut(pathOf('c'), '127.0.0.0/24')
    await runIn('c')('ip', ['address', 'del', '127.0.0.1/8', 'dev', 'lo'])
    for (const own of ['127.0.0.1', '127.0.0.11']) expect(await network.agent('c').tcp(own, 8080, briefly)).toBe('timeout')
  })

  it('does not accept packets for its own loopback addresses', async () => {
    await network.onNode('ip', ['route', 'add', '127.0.0.9', 'via', a.address, 'table', 'local'])
    await network.onNode('nft', ['delete', 'table', 'ip', 'kube-proxy'])
    await network.onNode('sysctl', ['-qw', 'net.ipv4.conf.v-a.route_localnet=1'])
    expect(await network.agent('node').tcp('127.0.0.9', 8080, briefly)).toBe('timeout')
    await runIn('a')('nft', ['delete', 'table', 'ip', 'quorate-load-balancers'])
    expect(await network.agent('node').tcp('127.0.0.9', 8080)).toBe('a 10.244.0.1')
  })

  it('gets an error if it has no IPv4 gateway', async () => {
    await runIn('b')('ip', ['route', 'del', 'default'])
    await routeRangeOut(pathOf('b'), range)
    expect(await network.agent('b').tcp(address, 8080)).toBe('EHOSTUNREACH')
  })
})
