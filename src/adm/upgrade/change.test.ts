import { afterEach, beforeEach, expect, it } from 'vitest'
import type { Node } from '../../api/types/core-v1.js'
import { gitVersion, kubernetesMinor } from '../../api/version.js'
import { controlPlaneLabel } from '../../api/well-known.js'
import { scratchDirectory } from '../../base/testdata/scratch.js'
import { resources } from '../../client/resources.js'
import { type TestApiServer, testApiServer } from '../../client/testdata/api-server.js'
import { bootstrapTokenObjects } from '../../manifests/bootstrap-objects.js'
import { defaultCluster } from '../config/defaults.js'
import type { ClusterConfiguration } from '../config/types.js'
import { type NodeFiles, nodeFiles } from '../machine/node-files.js'
import { recordConfiguration } from '../manifests/applied.js'
import { ensureObjects } from '../objects/ensure.js'
import { kubeadmConfigObjects } from '../objects/kubeadm-config.js'
import { type ChangeRequest, type NodeChange, readChange, saveEarlierConfiguration } from './change.js'
import { type PlannedNode, planUpgrade } from './plan.js'
import { markConfigured, markNodes } from './progress.js'
import { local } from './testdata/node.js'

const node = { name: 'cp-1', criSocket: 'unix:///run/containerd/containerd.sock', endpoint: local }
const plain = defaultCluster({})
const named = defaultCluster({ apiServer: { certSANs: ['api.example'] } })
let api: TestApiServer
let files: NodeFiles

const store = (cluster: ClusterConfiguration) => ensureObjects(api.client, kubeadmConfigObjects(cluster))
const pendingIn = ({ plan }: NodeChange) => plan.nodes.filter(({ needsUpgrade }) => needsUpgrade).map(({ name }) => name)
const file = (cluster: ClusterConfiguration) => ({ given: { source: 'file', cluster } })

async function join(name: string): Promise<void> {
  const labels = name.startsWith('cp') ? { [controlPlaneLabel]: '' } : {}
  await api.client
    .resource(resources.nodes)
    .create({ metadata: { name, labels }, status: { nodeInfo: { kubeletVersion: gitVersion } } } as Node)
}

async function read(request: Partial<ChangeRequest> = {}): Promise<NodeChange> {
  return readChange({ client: api.client, files, node, changesCluster: true, plan: await planUpgrade(api.client, gitVersion), ...request })
}

/** Marks the nodes as the upgrade of this node does. */
async function finish(name: string): Promise<void> {
  const change = await read()
  await markNodes(async () => api.client, change.plan, change)
  await markConfigured(api.client, change.plan.nodes.find((node) => node.name === name) as PlannedNode, change.cluster)
}

beforeEach(async () => {
  api = await testApiServer()
  for (const name of ['kube-system', 'kube-public'])
    await api.client
      .resource(resources.namespaces)
      .create({ metadata: { name } })
      .catch(() => undefined)
  await ensureObjects(api.client, bootstrapTokenObjects({ serverUrl: 'https://192.0.2.1:6443', caPem: '' }))
  await Promise.all([store(plain), join('cp-1'), join('worker-1')])
  files = nodeFiles(scratchDirectory({}))
  recordConfiguration(files, plain)
})
afterEach(() => api.stop())

it('lists the control plane nodes until each has a changed configuration, but no node that joins later', async () => {
  await join('cp-2')
  expect(pendingIn(await read())).toEqual([])
  expect(pendingIn(await read(file(named)))).toEqual(['cp-1', 'cp-2'])
  await store(named)
  await finish('cp-1')
  await join('cp-3')
  expect(pendingIn(await read())).toEqual(['cp-2'])
  await finish('cp-2')
  expect(pendingIn(await read())).toEqual([])
})

it('lists the workers for a first endpoint, and no node after that change was withdrawn', async () => {
  const change = await read({ given: { source: 'file', endpoint: { virtualIP: '192.0.2.5' } } })
  expect(change).toMatchObject({ firstEndpointUrl: 'https://192.0.2.5:6443', cluster: { apiServer: { certSANs: ['192.0.2.5'] } } })
  await markNodes(async () => api.client, change.plan, change)
  expect(pendingIn(await read())).toEqual([])
  await store(change.cluster)
  expect(pendingIn(await read({ node: undefined }))).toEqual(['cp-1', 'worker-1'])
  await finish('worker-1')
  expect(pendingIn(await read({ node: undefined }))).toEqual(['cp-1'])
})

it('leaves a new file and a first endpoint to upgrade apply', async () => {
  await expect(read({ changesCluster: false, ...file(plain) })).resolves.toMatchObject({ rejectedChanges: [] })
  for (const each of [node, undefined])
    await expect(read({ changesCluster: false, node: each, ...file(named) })).rejects.toThrow('only "upgrade apply"')
  await store(defaultCluster({ controlPlaneEndpoint: 'lb:6443' }))
  await expect(read({ changesCluster: false })).rejects.toThrow('add a control plane endpoint')
})

it.each([
  [{ apiServer: { certSans: ['api.example'] } }, 'certSans'],
  [{ apiServer: { certSANs: ['not a name'] } }, 'certSANs[0]'],
])('rejects the edit %j of the ConfigMap', async (fields, message) => {
  await store(defaultCluster(fields))
  await expect(read()).rejects.toThrow(message)
})

it('rejects another address of the node and a later version, but accepts the file of init', async () => {
  const errorsFor = async (advertiseAddress: string, kubernetesVersion: string) =>
    (
      await read({
        given: {
          source: 'file',
          cluster: defaultCluster({ kubernetesVersion }),
          nodes: [{ kind: 'InitConfiguration', isControlPlane: true, localAPIEndpoint: { advertiseAddress } }],
        },
      })
    ).rejectedChanges
  expect(await errorsFor('192.0.2.1', 'v1.36.0')).toEqual([])
  expect(await errorsFor('192.0.2.9', 'v1.99.0')).toEqual([expect.stringContaining('v1.99.0'), expect.stringContaining('advertiseAddress')])
})

it('moves a cluster of the previous minor version to the installed one, also with its file of init', async () => {
  const earlier = defaultCluster({ kubernetesVersion: `v1.${kubernetesMinor - 1}.0` })
  await store(earlier)
  recordConfiguration(files, earlier)
  for (const request of [{}, file(earlier)])
    expect(await read(request)).toMatchObject({ cluster: plain, rejectedChanges: [], changedKinds: [] })
})

it('gives a node without a record the configuration that --config has replaced', async () => {
  await saveEarlierConfiguration(api.client, named)
  expect((await read({ files: nodeFiles(scratchDirectory({})) })).previous).toEqual(named)
  expect((await read()).previous).toEqual(plain)
})
