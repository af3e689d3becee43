/** Faults of one node that no specific check knows. The doctor finds them with test traffic, or by comparing the node with its peers. */
import { expect, it, vi } from 'vitest'
import { isReady } from '../../../src/api/conditions.js'
import type { Container } from '../../../src/api/types/core-v1.js'
import { resources } from '../../../src/client/resources.js'
import type { DrillContext, Fault } from '../../../src/drills/drill.js'
import { editFile, restoreFiles } from '../../../src/drills/hosts/host-files.js'
import { startServers } from '../../../src/drills/hosts/network/traffic.js'
import { demoImage } from '../../../src/manifests/images.js'
import { failuresOf } from './lab.js'
import { describeLab, soon, testDiagnoses, testFaults } from './matrix.js'

const node = 'worker-1'
/** Open connections would keep their old destination. */
const forgetConnections = 'conntrack -D -p tcp --dport 10250 || true'

function withRules(on: string, chain: (addressOf: (node: string) => Promise<string>) => Promise<string> | string): Fault {
  return {
    isClusterWide: true,
    async inject({ client, cluster }) {
      const addressOf = async (name: string) =>
        (await client.resource(resources.nodes).get('', name)).status?.addresses?.find(({ type }) => type === 'InternalIP')?.address ?? ''
      await cluster.node(on).shell(`nft -f - && (${forgetConnections})`, `table ip test {\nchain test { ${await chain(addressOf)}; }\n}\n`)
    },
    faults: async () => [],
    undo: async ({ cluster }) =>
      void (await cluster.node(on).shell(`nft add table ip test; nft delete table ip test; ${forgetConnections}`)),
  }
}

const smallPath = withRules(node, () => 'type filter hook forward priority -10; iifname != "cni0" meta length > 1300 drop')
/** host-firewall cannot evaluate the length of a packet, so only the probe finds this rule. */
const noApi = withRules(node, () => 'type filter hook forward priority -10; tcp dport 6443 ct state new meta length > 20 drop')
const staleAddress = withRules(
  'cp-1',
  async (addressOf) =>
    `type nat hook output priority -110; ip daddr ${await addressOf(node)} tcp dport 10250 dnat to ${await addressOf('worker-2')}`,
)

/** Changes a file of a service on one node, and starts a DaemonSet whose container needs the old setting. */
function drift(service: string, path: string, change: (text: string) => string, container: Partial<Container>): Fault {
  const restart = ({ cluster }: DrillContext) => cluster.node(node).shell(`systemctl restart ${service}`)
  return {
    async inject(context) {
      const { client, namespace } = context
      await editFile(context, node, path, change)
      await restart(context)
      const labels = { app: 'agent' }
      const spec = { terminationGracePeriodSeconds: 1, containers: [{ name: 'agent', image: demoImage, ...container }] }
      await client.resource(resources.daemonSets).create({
        metadata: { name: 'agent', namespace },
        spec: { selector: { matchLabels: labels }, template: { metadata: { labels }, spec } },
      })
      await vi.waitFor(async () => expect((await client.resource(resources.pods).list({ namespace })).items.some(isReady)).toBe(true), soon)
    },
    faults: async () => [],
    async undo(context) {
      await restoreFiles(context)
      await restart(context)
    },
  }
}

const fewProcesses = drift('kubelet', '/var/lib/kubelet/config.yaml', (text) => `${text}podPidsLimit: 20\n`, {
  command: ['sh', '-ec', 'for each in $(seq 30); do sleep 900 & done; wait'],
})
const privilegedPorts = drift(
  'containerd',
  '/etc/containerd/config.toml',
  (text) => text.replace('enable_unprivileged_ports = true', 'enable_unprivileged_ports = false'),
  { securityContext: { runAsUser: 65_534 } },
)

const smallMtu: Fault = {
  async inject(context) {
    // The check takes the size of a node's packets from its pods.
    await startServers(context)
    await context.cluster.node(node).shell('ip link set eth0 mtu 1300')
  },
  faults: async ({ cluster }) => ((await cluster.node(node).shell('ip link show eth0')).includes('mtu 1500') ? [] : ['the MTU differs']),
  undo: async ({ cluster }) => void (await cluster.node(node).shell('ip link set eth0 mtu 1500')),
}

describeLab('faults of one node', ['--control-planes=1', '--workers=2'], (lab) => {
  it('tries every path of a healthy cluster', async () => {
    expect(await lab().diagnosis('--probe')).toMatchObject({ verdict: 'healthy', trafficTried: true, notChecked: [] })
  })

  it.each([
    { name: 'a path that drops large packets', fault: smallPath, cause: /^full-size packets .* on node worker-1 are lost.*MTU/ },
    { name: 'pods without access to the API server', fault: noApi, cause: /^pods on node worker-1 cannot reach the API server/ },
    { name: 'an address that leads to another kubelet', fault: staleAddress, cause: /kubelet of worker-2 at the address of Node worker-1/ },
  ])('the probe finds $name', async ({ fault, cause }) => {
    await lab().inject(fault)
    expect(failuresOf(await lab().diagnosis('--probe'))).toMatchObject([{ cause: expect.stringMatching(cause) }])
  })

  testDiagnoses(lab, [
    {
      name: 'the comparison finds a setting of the kubelet',
      sampleOf: 'node-differences',
      fault: fewProcesses,
      cause: /^Node worker-1 differs .*: the kubelet's podPidsLimit is 20, but -1 on Node worker-2$/,
    },
    {
      name: 'the comparison finds a setting of containerd',
      fault: privilegedPorts,
      cause: /^Node worker-1 differs .*enable_unprivileged_ports is false, but true on Node worker-2$/,
    },
  ])

  testFaults(lab, [{ name: 'a small MTU', sampleOf: 'host-peers', fault: smallMtu, cause: /^eth0 on worker-1 has the MTU 1300, but/ }])
})
