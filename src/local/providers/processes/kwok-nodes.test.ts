import { mkdtempSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterEach, beforeEach, expect, it, vi } from 'vitest'
import type { Node } from '../../../api/types/core-v1.js'
import { silentLogger } from '../../../base/logger.js'
import { realClock } from '../../../base/real-clock.js'
import { httpsTransport } from '../../../client/https/transport.js'
import { parseFleetNodes } from '../../../kubelet/fleet/nodes-file.js'
import type { LocalCluster } from '../../cluster.js'
import type { LocalContext } from '../../context.js'
import { thisPlatform } from '../../home/platform.js'
import { createCluster } from './create.js'
import { deleteCluster } from './delete.js'
import { fleetFiles } from './fleet-nodes.js'
import { processesProvider } from './provider.js'

let context: LocalContext
let cluster: LocalCluster

const kwokNode = (name: string, uid = name): Node => ({ metadata: { name, uid, annotations: { 'kwok.x-k8s.io/node': 'fake' } } })
const halted = (): string[] =>
  parseFleetNodes(readFileSync(fleetFiles(cluster.paths).nodes, 'utf8'), 'nodes', silentLogger).kwokNodes.map(
    ({ name, state }) => `${name} ${state}`,
  )

/** Makes every HTTPS client see these Nodes and no other object. Without a list, the API is down. */
function serve(nodes: Node[] | undefined) {
  const sample = httpsTransport({ url: 'https://127.0.0.1', clock: realClock() })
  const transports: typeof sample = Object.getPrototypeOf(sample)
  vi.spyOn(transports, 'request').mockImplementation(async ({ path }) => {
    if (!nodes) throw new Error('the API is down')
    const list = { metadata: {}, items: path.startsWith('/api/v1/nodes') ? nodes : [] }
    return { status: 200, headers: { 'content-type': 'application/json' }, body: Buffer.from(JSON.stringify(list)) }
  })
}

beforeEach(async () => {
  const home = mkdtempSync(join(tmpdir(), 'quorate-kwok-'))
  context = {
    home,
    platform: thisPlatform(),
    clock: realClock(),
    launcher: { node: 'node', entry: 'quorate.js' },
    kubeconfigVariable: undefined,
  }
  const size = { controlPlanes: 1, workers: 0, runtime: 'sim', store: 'embedded' } as const
  const { processes } = await createCluster(context, { name: 'dev', ...size, apiPort: 0, portBlock: 20_000, kubeconfig: undefined })
  for (const name of ['lb', 'fleet']) processes.start({ name, command: process.execPath, args: ['-e', 'setTimeout(() => {}, 600_000)'] })
  cluster = processesProvider.open(context, 'dev')
  serve([kwokNode('a'), kwokNode('b'), { metadata: { name: 'plain' } }])
})

afterEach(async () => {
  vi.restoreAllMocks()
  await deleteCluster(context, 'dev')
  rmSync(context.home, { recursive: true })
})

it('keeps a kill but not a pause when the cluster stops, and starts the node without the API', async () => {
  await cluster.kill('a')
  await cluster.pause('b')
  await expect(cluster.pause('a')).rejects.toThrow('a is not running')
  await expect(cluster.kill('plain')).rejects.toMatchObject({ code: 'TargetUnknown' })
  expect(halted()).toEqual(['a killed', 'b paused'])
  await cluster.down()
  serve(undefined)
  expect(halted()).toEqual(['a killed'])
  await cluster.start('a')
  expect(halted()).toEqual([])
})

it('reports the power of each kwok node, and takes a recreated Node for a new machine', async () => {
  expect(await cluster.powerKwokNodes?.('kill', ['cp-1', 'a', 'b', 'plain'])).toEqual(['a', 'b'])
  serve([kwokNode('a'), kwokNode('b', 'new'), { metadata: { name: 'plain' } }])
  expect(await cluster.status()).toMatchObject({
    nodes: [{ name: 'cp-1' }, { name: 'a', machine: 'off' }, { name: 'b', machine: 'on' }],
    otherNodes: [{ name: 'plain' }],
  })
})
