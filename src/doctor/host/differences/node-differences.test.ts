import { expect, test } from 'vitest'
import type { Node, Pod } from '../../../api/types/core-v1.js'
import { collectBundle } from '../../bundle/record.js'
import { diagnoseBundle } from '../../bundle/replay.js'
import { clientOver } from '../../bundle/replies.js'
import type { Check } from '../../findings/check.js'
import { crashLoop } from '../../checks/application/crash-loop.js'
import { explainedByPodSpec } from '../../checks/application/pod-spec.js'
import { nodeOf } from '../../checks/network/testdata/objects.js'
import { nodeNotReady } from '../../checks/node/not-ready.js'
import { viewCluster } from '../../reads/cluster-view.js'
import { diagnose } from '../../verdict/diagnose.js'
import { examine } from '../../findings/examination.js'
import { takeSnapshot } from '../../snapshot/snapshot.js'
import { machineSubject } from '../../objects/subject.js'
import { type FakeMachine, fakeHost } from '../../testdata/fake-view.js'
import { isPrintable } from './compare.js'
import { nodeDifferences } from './node-differences.js'

interface Member {
  readonly kernel?: string
  readonly ready?: 'False' | 'Unknown'
  readonly labels?: Record<string, string>
  /** The waiting reason of its pod. */
  readonly waits?: string
  readonly revision?: string
  /** The kubelet's running configuration, or the status of the response. */
  readonly config?: object | number
  readonly files?: FakeMachine['files']
}

const nowMs = Date.parse('2026-01-01T01:00:00Z')
const creationTimestamp = '2026-01-01T00:00:00Z'
const waits = 'CrashLoopBackOff'

function nodeFor({ kernel = '6.1.0', ready, labels }: Member, name: string): Node {
  const { status } = nodeOf(name, [{ type: 'Ready', status: ready ?? 'True', message: 'PLEG is not healthy' }])
  return {
    metadata: { name, labels, creationTimestamp },
    status: { ...status, nodeInfo: { ...status?.nodeInfo, kernelVersion: kernel } },
  } as Node
}

function podFor({ waits: reason, revision = 'a' }: Member, nodeName: string): Pod {
  const ownerReferences = [{ apiVersion: 'apps/v1', kind: 'DaemonSet', name: 'agent', uid: '1', controller: true }]
  const labels = { 'controller-revision-hash': revision }
  const state = reason ? { state: { waiting: { reason } }, lastState: { terminated: { exitCode: 1 } } } : { state: { running: {} } }
  return {
    metadata: { name: `agent-${nodeName}`, namespace: 'default', creationTimestamp, labels, ownerReferences },
    spec: { nodeName, containers: [{ name: 'main', image: 'agent:1' }] },
    status: {
      phase: 'Running',
      conditions: [{ type: 'Ready', status: reason ? 'False' : 'True' }],
      containerStatuses: [{ name: 'main', image: 'agent:1', imageID: '', ready: !reason, restartCount: reason ? 4 : 0, ...state }],
    },
  }
}

/** Returns a cluster with one pod of a DaemonSet on each of the nodes node-1, node-2 and so on. */
function clusterOf(members: readonly Member[]) {
  const nameOf = (at: number) => `node-${at + 1}`
  const queried: string[] = []
  const client = clientOver(async ({ path }) => {
    const [, number] = /^\/api\/v1\/nodes\/node-(\d+)\/proxy\/configz/.exec(path) ?? []
    if (number) {
      queried.push(`node-${number}`)
      const { config = {} } = members[Number(number) - 1] ?? {}
      return typeof config === 'number'
        ? { status: config, text: '' }
        : { status: 200, json: { kubeletconfig: { maxPods: 110, ...config } } }
    }
    if (path.includes('/log?')) return { status: 200, text: 'cannot fork' }
    if (path === '/api') return { status: 200, json: { kind: 'APIVersions', versions: ['v1'] } }
    const make = /^\/api\/v1\/nodes\b/.test(path) ? nodeFor : /^\/api\/v1\/pods\b/.test(path) ? podFor : undefined
    return { status: 200, json: { metadata: {}, groups: [], items: make ? members.map((member, at) => make(member, nameOf(at))) : [] } }
  })
  const hosts = members.flatMap(({ files }, at) => (files ? [fakeHost(nameOf(at), { files })] : []))
  return { client, queried, machines: { hosts, shared: [] } }
}

async function diagnosisOf(members: readonly Member[], more: readonly Check[] = []) {
  const { client, machines, queried } = clusterOf(members)
  const api = await takeSnapshot(viewCluster(client, { nowMs }))
  const symptoms = await examine([explainedByPodSpec(crashLoop), nodeNotReady, ...more], api)
  return { ...diagnose([symptoms, await examine([nodeDifferences], { ...machines, nowMs, api })]), queried }
}

const containerd = (text: string) => ({ '/etc/containerd/config.toml': `[plugins.cri]\n${text}` })
const kubelet = (text: string) => ({ '/var/lib/kubelet/config.yaml': text })
const sysctl = (text: string) => ({ '/proc/sys/vm/max_map_count': text })
const twice = (member: Member) => [member, member]

test.each<[string, readonly Member[], string]>([
  ['a version', [{ ready: 'False', kernel: '5.4.0' }, {}, {}], 'the kernelVersion is 5.4.0, but 6.1.0 on 2 nodes (node-2, node-3)'],
  ['the running kubelet', [{ waits, config: { podPidsLimit: 5 } }, {}], "the kubelet's podPidsLimit is 5, but not set on Node node-2"],
  [
    'the file of a silent kubelet',
    [
      { ready: 'Unknown', files: kubelet('evictionHard: {memory.available: 9Gi}') },
      { files: kubelet('evictionHard: {memory.available: 1Gi}') },
    ],
    "the kubelet's evictionHard.memory.available is 9Gi, but 1Gi on Node node-2",
  ],
  [
    'containerd',
    [{ waits, files: containerd('snapshotter = "native"') }, { files: containerd('snapshotter = "overlayfs"') }],
    "containerd's plugins.cri.snapshotter is native, but overlayfs on Node node-2",
  ],
  [
    'a sysctl',
    [{ waits, files: sysctl('65530\n') }, { files: sysctl('262144\n') }],
    'the sysctl vm.max_map_count is 65530, but 262144 on Node node-2',
  ],
])('a difference explains a failure on one node: %s', async (_, members, difference) => {
  const { causes, notChecked } = await diagnosisOf(members)
  expect(causes).toMatchObject([{ check: 'node-differences', confidence: 'likely', leadsTo: { length: 1 } }])
  expect(causes[0]?.cause.split(': ')).toEqual([expect.stringMatching(/^Node node-1 differs/), difference])
  expect(notChecked).toEqual([])
})

const odd = { kernel: '5.4.0', config: { maxPods: 20 } }
const controlPlane = { 'node-role.kubernetes.io/control-plane': '' }
const own = (name: string) => ({ providerID: `cloud://${name.toUpperCase()}`, tlsCertFile: `/etc/${name}.crt` })

test.each<[string, readonly Member[]]>([
  ['a healthy mixed cluster', [odd, {}, {}]],
  ['a failure on two nodes', [{ ...odd, waits }, { waits }, {}]],
  ['two NotReady nodes', [{ ...odd, ready: 'False' }, { ready: 'False' }, {}]],
  ['a value that works on a peer', [{ ...odd, waits }, {}, {}, odd]],
  ['a new revision', [{ ...odd, waits, revision: 'b' }, {}, {}]],
  ['a missing ConfigMap', [{ ...odd, waits: 'CreateContainerConfigError' }, {}, {}]],
  ['the identity of a node', [{ waits, config: own('node-1') }, { config: own('node-2') }]],
  ['a value without a majority', [{ waits, config: { rack: 1 } }, { config: { rack: 2 } }, { config: { rack: 3 } }]],
  ['a difference from the control plane', [{ waits }, {}, ...twice({ ...odd, labels: controlPlane })]],
])('%s is not reported', async (_, members) => {
  const { causes } = await diagnosisOf(members)
  expect(causes.map(({ check }) => check)).not.toContain('node-differences')
})

test('a certain cause replaces the comparison', async () => {
  const known = { ...nodeNotReady, run: async () => [{ cause: 'known', about: [machineSubject('node-1')], evidence: [], remedy: '' }] }
  expect((await diagnosisOf([{ ...odd, ready: 'False' }, {}, {}], [known])).causes).toMatchObject([{ cause: 'known' }])
})

test('only the suspect and three peers of its pool are queried', async () => {
  const labels = { pool: 'small' }
  const members = [{ ...odd, waits, labels }, ...Array.from({ length: 996 }, () => ({})), ...Array.from({ length: 3 }, () => ({ labels }))]
  const { queried, causes } = await diagnosisOf(members)
  expect(queried).toEqual(['node-1', 'node-998', 'node-999', 'node-1000'])
  expect(causes[0]?.evidence).toContain('pod default/agent-node-1: cannot fork')
  expect((await diagnosisOf([odd, {}, {}])).queried).toEqual([])
})

test('without access to the kubelets, versions are still compared', async () => {
  expect(await diagnosisOf([{ waits, kernel: '5.4.0', config: 403 }, { config: 403 }])).toMatchObject({
    causes: [{ cause: expect.stringContaining('kernelVersion') }],
    notChecked: [{ check: 'node-differences', why: "no permission to read the kubelets' configuration" }],
  })
})

test('neither the report nor a bundle has a secret, and the bundle gives the same cause', async () => {
  const config = { staticPodURLHeader: { 'X-Key': ['swordfish'] }, staticPodURL: 'https://example.com/swordfish' }
  const members = [{ waits, config, files: containerd('auth = "swordfish"\nother = "sw0rdf1sh"') }, ...twice({ files: containerd('') })]
  const access = { server: 'https://127.0.0.1:1', insecureSkipVerify: false, headers: {} }
  const { diagnosis, bundle } = await collectBundle('prod', { access, ...clusterOf(members) }, { nowMs })
  const found = diagnosis.causes.find(({ check }) => check === 'node-differences')
  expect(found?.evidence).toContain("containerd's plugins.cri.auth is set, but not set on 2 nodes (node-2, node-3)")
  expect(JSON.stringify([diagnosis, bundle])).not.toMatch(/sw.rdf.sh/)
  expect((await diagnoseBundle(bundle, 'bundle')).causes).toContainEqual(expect.objectContaining({ check: 'node-differences' }))
})

test.each([
  'unix:///run/containerd/containerd.sock',
  'registry.k8s.io/pause:3.10',
  '10.96.0.10,10.0.0.1',
  '1m30s',
  '-1',
  '15%',
  'io.containerd.runc.v2',
])('the value %s can be printed', (value) => expect(isPrintable('setting', value)).toBe(true))
