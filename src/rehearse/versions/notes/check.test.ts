import { describe, expect, test } from 'vitest'
import { kubernetesMinor } from '../../../api/version.js'
import { readChanges, readFileCopy } from '../../../copy/read/files.js'
import { exported, fileWith } from '../../../copy/read/testdata/files.js'
import { VersionFactFinder } from '../../../copy/read/versions/finder.js'
import { evaluate, exitCodeOf } from '../../gate/evaluate.js'
import { reportJson } from '../../report/json.js'
import { reportJunit } from '../../report/junit.js'
import { reportMarkdown } from '../../report/markdown.js'
import { reportText } from '../../report/text.js'
import { app } from '../../testdata/clusters.js'
import { rehearsalOf, scenario, stoppedUpgrade } from '../../testdata/results.js'
import { versionCheckOf } from '../check.js'
import { parseTarget } from '../target.js'
import { upgradeNotes } from './table.js'

const listFile = (items) => fileWith({ apiVersion: 'v1', kind: 'List', items })

/** Upgrades the nodes whose names start with "a". `facts` stand for those that only a live cluster has. */
async function checked(target, objects, { apply, failOn, ...facts } = {}) {
  const to = parseTarget(target)
  const finder = new VersionFactFinder(to.minor)
  const changes = apply ? await readChanges([listFile(apply)], undefined, finder) : []
  const read = await readFileCopy([listFile(objects)], undefined, finder)
  const copy = { ...read, versionFacts: { ...read.versionFacts, ...facts } }
  const upgrade = scenario('upgrade all', [], { nodes: ['a1', 'a2', 'a3'], upgrade: { ...stoppedUpgrade, stoppedAt: undefined } })
  return { copy, rehearsal: versionCheckOf(copy, { to, changes, failOn })(rehearsalOf([upgrade])) }
}

/** Returns a note's status, "command" if it has one, and the subjects of all findings. Those of warnings have a question mark. */
async function result(pullRequest, ...input) {
  const { notes, incompatibilities, warnings } = (await checked(...input)).rehearsal.versions
  const note = notes.find(({ pullRequests }) => pullRequests.includes(pullRequest))
  const subjects = [...incompatibilities.map(({ subject }) => subject), ...warnings.map(({ subject }) => `${subject}?`)]
  return [note?.status, note?.command && 'command', ...subjects].filter(Boolean).join(', ')
}

function node(kubeletVersion, { name = 'a1', labels, annotations, ...info } = {}) {
  const nodeInfo = { kubeletVersion, containerRuntimeVersion: 'containerd://2.1.4', kernelVersion: '6.8.0-45-generic', ...info }
  return exported('v1', 'Node', name, { status: { nodeInfo } }, { labels, annotations })
}

function staticPod(name, image, { nodeName = 'a1', namespace = 'kube-system', command, ...spec } = {}) {
  const metadata = { namespace, annotations: { 'kubernetes.io/config.mirror': 'a' } }
  return exported('v1', 'Pod', `${name}-${nodeName}`, { spec: { nodeName, containers: [{ name, image, command }], ...spec } }, metadata)
}

const k3s = (minor, args, options = {}) =>
  node(`v1.${minor}.9+k3s1`, { annotations: { 'k3s.io/node-args': JSON.stringify(['server', '--token', 'canary', ...args]) }, ...options })
const kubeadm = (config, metadata = {}) => {
  const data = { ClusterConfiguration: typeof config === 'string' ? config : JSON.stringify(config) }
  return exported('v1', 'ConfigMap', 'kubeadm-config', { data }, { namespace: 'kube-system', ...metadata })
}
const running = (fields = {}) => ({ node: 'a1', origin: '/configz', featureGates: {}, fields: ['port'], ...fields })
const shared = (fields = {}) => running({ node: undefined, origin: 'the ConfigMap', ...fields })
const configs = (...kubeletConfigs) => ({ kubeletConfigs })
const controlPlane = { 'node-role.kubernetes.io/control-plane': '' }
const notChecked = 'unchecked, command'

test.each([
  ['interrupted', 0],
  ['unknown', 2],
  ['degraded', 2],
])('unchecked notes with --fail-on %s exit with %i', async (failOn, code) => {
  const evaluation = evaluate((await checked('1.35', [node('v1.34.1')], { failOn })).rehearsal, { failOn })
  const text = reportText(evaluation, true).replaceAll(/\s+/g, ' ')
  expect(exitCodeOf(evaluation)).toBe(code)
  expect(text).toMatch(code === 0 ? /PASSED.*does not cover 4 unchecked upgrade notes/ : /INCOMPLETE: 4 parts.*cannot settle/)
})

test.each([
  ['interrupted', 4, 0],
  ['unknown', 0, 4],
])('with --fail-on %s, JUnit skips %i unchecked notes and has %i errors', async (failOn, skipped, errors) => {
  const evaluation = evaluate((await checked('1.35', [node('v1.34.1')], { failOn })).rehearsal, { failOn })
  expect(reportJunit(evaluation)).toContain(`errors="${errors}" skipped="${skipped}"`)
})

test('the JSON of a pass has a caveat only if notes are unchecked', async () => {
  const jsonOf = async (version) => JSON.parse(reportJson(evaluate((await checked('1.35', [node(version)])).rehearsal)))
  expect(await jsonOf('v1.34.1')).toMatchObject({ verdict: 'passed', caveats: [expect.stringContaining('4 unchecked upgrade notes')] })
  expect(JSON.parse(reportJson(evaluate(rehearsalOf([])))).caveats).toEqual([])
})

test.each([
  [configs(), notChecked],
  [configs(running({ fields: [] })), notChecked],
  [configs(shared({ eventRecordQPS: 5 })), notChecked],
  [configs(running({ eventRecordQPS: 50 }), running({ node: 'b1', eventRecordQPS: 0 })), 'passed'],
  [configs(running({ eventRecordQPS: 0 })), 'warning, kubelet (eventRecordQPS)?'],
  [configs(running({ eventRecordQPS: 50 }), shared({ eventRecordQPS: 0 })), 'warning, kubelet (eventRecordQPS)?'],
  [configs(shared({ eventRecordQPS: 0 })), 'warning, command, kubelet (eventRecordQPS)?'],
])('the rate of events with %j is %s', async (facts, expected) => {
  expect(await result(117119, '1.37', [node('v1.36.7')], facts)).toBe(expected)
})

test('the rate of events is unchecked unless every upgraded node shows it', async () => {
  const facts = configs(running({ eventRecordQPS: 50 }))
  expect(await result(117119, '1.37', [node('v1.36.7'), node('v1.36.7', { name: 'a2' })], facts)).toBe(notChecked)
  expect(await result(117119, '1.37', [node('v1.36.7', { name: 'b1' })], facts)).toBe(notChecked)
})

describe('the table', () => {
  test('has each minor version up to the one that Quorate serves. See "Updating Kubernetes" in CONTRIBUTING.md', () => {
    expect([...upgradeNotes.keys()]).toEqual(Array.from({ length: kubernetesMinor - 30 }, (_, at) => 31 + at))
  })

  test('names each pull request once', () => {
    const numbers = [...upgradeNotes.values()].flat().flatMap(({ pullRequests }) => pullRequests)
    expect(numbers).toEqual([...new Set(numbers)])
  })

  test.each([...upgradeNotes.keys()])('explains each note of v1.%i, and fails neither a chart nor a healthy cluster', async (minor) => {
    const spec = { resourceClaims: [{ name: 'a' }], volumes: [{ name: 'a', flexVolume: {}, ephemeral: {} }] }
    for (const objects of [[app('web', spec)], [node(`v1.${minor - 1}.9`), app('web')]]) {
      const { rehearsal } = await checked(`1.${minor}`, objects)
      const { notes, warnings } = rehearsal.versions
      expect([exitCodeOf(evaluate(rehearsal)), warnings]).toEqual([0, []])
      const lines = reportText(evaluate(rehearsal), false).split('\n')
      for (const { pullRequests } of upgradeNotes.get(minor)) {
        const { version, summary, status, reason, command, runOn } = notes.find((each) => each.pullRequests === pullRequests)
        const at = lines.indexOf(`Unchecked in ${version}: ${summary}`)
        if (status === 'unchecked') expect([at > 0, lines[at + 1]]).toEqual([true, `Run${runOn ? ` on ${runOn}` : ''}: ${command}`])
        else expect([at, command, reason]).toEqual([-1, undefined, expect.any(String)])
        if (status === 'unchecked') expect(command.startsWith('kubectl ')).toBe(!runOn)
      }
    }
  })
})

describe('an upgrade', () => {
  const apiServer = (version) => staticPod('kube-apiserver', `kube-apiserver:${version}`)

  test.each([
    ['to the next version', '1.33', [node('v1.32.1')], ['v1.33']],
    ['to a patch', '1.34.5', [node('v1.34.1')], []],
    ['to an earlier version', '1.33', [node('v1.34.1')], []],
    ['of a chart', '1.33', [app('web')], ['v1.33']],
    ['of a node without a version', '1.33', [node('')], ['v1.33']],
    ['of a kubelet that lags', '1.34', [apiServer('v1.33.0'), node('v1.31.0')], ['v1.32', 'v1.33', 'v1.34']],
    ['of the control plane alone', '1.32', [apiServer('v1.31.0'), node('v1.32.0')], ['v1.32']],
    ['beside a kubelet that stays behind', '1.34', [node('v1.33.0'), node('v1.31.0', { name: 'b1' })], ['v1.34']],
    ['to the patch before a change', '1.35.10', [node('v1.34.1')], ['v1.35']],
    ['to the patch with a change', '1.35.11', [node('v1.35.10')], ['v1.35.11']],
    ['from the patch with a change', '1.35', [node('v1.35.11')], []],
    ['past a change in two branches', '1.36', [node('v1.35.1')], ['v1.36.7', 'v1.36']],
  ])('%s has only the notes that it crosses', async (_, target, objects, expected) => {
    const { notes } = (await checked(target, objects)).rehearsal.versions
    expect([...new Set(notes.map(({ version }) => version))]).toEqual(expected)
  })

  test("of the nodes alone has none of the control plane's notes, and the reverse", async () => {
    const both = async (...objects) => [await result(131845, '1.34', objects), await result(130161, '1.34', objects)]
    expect(await both(apiServer('v1.34.0'), node('v1.33.0'))).toEqual(['', notChecked])
    expect(await both(apiServer('v1.33.0'), node('v1.34.0', { labels: controlPlane }))).toEqual([notChecked, ''])
  })

  test.each([
    ['1.30', [node('v1.29.0')], true],
    ['1.30', [app('web')], true],
    ['1.31', [node('v1.29.0')], true],
    ['1.29', [node('v1.29.0')], false],
    ['1.31', [node('v1.30.0')], false],
    ['1.31', [app('web')], false],
  ])('to %s says whether the table starts too late (%#)', async (target, objects, expected) => {
    const { unchecked } = (await checked(target, objects)).rehearsal.versions
    expect(unchecked.filter((text) => text.includes('upgrade notes'))).toEqual(
      expected ? ['Quorate has no upgrade notes of versions before v1.31.'] : [],
    )
  })
})

describe('cgroups', () => {
  const on = (kernelVersion, options) => node('v1.34.1', { kernelVersion, ...options })
  const old = on('3.10.0-1160.el7.x86_64')
  const fails = 'incompatible, kubelet (cgroup v1)'
  const likely = 'warning, kubelet (probably cgroup v1)?'
  const replaced = 'warning, kubelet (cgroup v1 in the node image)?'
  const allowing = configs(shared({ failCgroupV1: false }))

  test.each([
    ['a kernel without v2', [old], {}, fails],
    ['the last such kernel', [on('4.4.302')], {}, fails],
    ['the first kernel with v2', [on('4.5.0')], {}, likely],
    ['a kernel before the supported one', [on('5.7.19')], {}, likely],
    ['a supported kernel', [on('5.8.0')], {}, notChecked],
    ['an unknown kernel', [on('custom-3.10')], {}, notChecked],
    ['a kernel with two digits', [on('10.12.0')], {}, notChecked],
    ['old and new nodes', [old, on('6.8.0', { name: 'a2' })], {}, 'incompatible, command, kubelet (cgroup v1)'],
    ['an old node that is not upgraded', [on('6.8.0'), on('3.10.0', { name: 'b1' })], {}, notChecked],
    ['a metric of v1', [on('6.8.0')], configs(running(), running({ cgroupVersion: 1 })), fails],
    ['a metric of v2', [on('4.18.0')], configs(running({ cgroupVersion: 2 })), 'passed'],
    ['a metric of one node', [on('6.8.0'), on('6.8.0', { name: 'a2' })], configs(running({ cgroupVersion: 2 })), notChecked],
    ["the running kubelet's default", [old], configs(running({ failCgroupV1: false })), fails],
    ['a shared configuration without the field', [old], configs(shared()), fails],
    ['a shared configuration that allows v1', [old], allowing, 'warning, kubelet (deprecated cgroup v1)?'],
    ['that configuration on a new kernel', [on('6.8.0')], allowing, 'passed'],
    ['a flag that allows v1', [k3s(34, ['--kubelet-arg', 'fail-cgroupv1=false'], { kernelVersion: '3.10.0' })], {}, 'passed'],
    ['a flag that forbids v1', [k3s(34, ['--kubelet-arg', 'fail-cgroupv1=true'], { kernelVersion: '3.10.0' })], {}, fails],
    ['Windows', [on('', { operatingSystem: 'windows' }), on('', { name: 'a2', labels: { 'kubernetes.io/os': 'windows' } })], {}, 'passed'],
    ['a build of EKS', [node('v1.34.1-eks-2d5f260')], configs(running({ cgroupVersion: 1 })), replaced],
    ['a build of GKE', [node('v1.34.1-gke.100')], configs(running({ cgroupVersion: 1 })), replaced],
    ...[
      'cloud.google.com/gke-nodepool',
      'eks.amazonaws.com/compute-type',
      'eks.amazonaws.com/nodegroup',
      'kubernetes.azure.com/agentpool',
    ].map((label) => [label, [on('3.10.0', { labels: { [label]: 'main' } })], {}, replaced]),
    ...['Amazon Linux 2', 'Ubuntu 18.04.6 LTS', 'Ubuntu 20.04.6 LTS', 'Debian GNU/Linux 10 (buster)', 'CentOS Stream 8'].map((osImage) => [
      osImage,
      [on('5.15.0', { osImage })],
      {},
      likely,
    ]),
    ...['Amazon Linux 2023.6', 'Ubuntu 22.04.5 LTS', 'Rocky Linux 9.4', 'Like Ubuntu 20'].map((osImage) => [
      osImage,
      [on('5.15.0', { osImage })],
      {},
      notChecked,
    ]),
  ])('with %s', async (_, objects, facts, expected) => {
    expect(await result(134298, '1.35', objects, facts)).toBe(expected)
  })

  test('do not matter before v1.35, or to a kubelet that already runs it', async () => {
    expect(await result(134298, '1.34', [old])).toBe('')
    expect(await result(134298, '1.36', [node('v1.35.0', { kernelVersion: '3.10.0' })])).toBe('')
  })

  test('fail the rehearsal, and every format has the unchecked notes', async () => {
    const evaluation = evaluate((await checked('1.35', [old])).rehearsal)
    expect(exitCodeOf(evaluation)).toBe(1)
    expect(reportText(evaluation, false)).toMatch(/INCOMPATIBLE: kubelet \(cgroup v1\)\n.* on a1\./)
    expect(reportMarkdown(evaluation, false)).toMatch(/^- Unchecked in `v1.35`: .*pod-infra-container-image.*pgrep/m)
    expect(JSON.parse(reportJson(evaluation)).versions).toMatchObject({
      incompatibilities: [{ check: 'note' }],
      notes: expect.arrayContaining([expect.objectContaining({ version: 'v1.35', pullRequests: [133779], status: 'unchecked' })]),
    })
  })
})

test.each([
  [
    [node('v1.32.0', { kernelVersion: '5.13.0' }), node('v1.32.0', { name: 'a2', operatingSystem: 'windows', kernelVersion: '' })],
    'passed',
  ],
  [[node('v1.32.0'), node('v1.32.0', { name: 'a2', kernelVersion: '5.12.9' })], notChecked],
  [[node('v1.32.0', { kernelVersion: '' })], notChecked],
  [[app('web')], notChecked],
])('the kernel for nftables (%#)', async (objects, expected) => {
  expect(await result(130401, '1.33', objects)).toBe(expected)
})

describe("the kubelet's flags", () => {
  const removed = ['--kubelet-arg', 'pod-infra-container-image=canary']
  const subject = 'kubelet (--pod-infra-container-image)'
  const rke2 = (text) => node('v1.34.1+rke2r1', { annotations: { 'rke2.io/node-args': text } })

  test.each([
    ['k3s', [k3s(34, removed)], `incompatible, ${subject}`],
    ['RKE2', [rke2('["agent","--kubelet-arg","--pod-infra-container-image=a"]')], `incompatible, ${subject}`],
    ['arguments of another component', [k3s(34, [...removed, '--kube-apiserver-arg', 'v=2'])], `incompatible, ${subject}`],
    ['other arguments', [k3s(34, ['--kubelet-arg', 'max-pods=9', '--kube-proxy-arg', 'pod-infra-container-image=a'])], 'passed'],
    ['a node that is not upgraded', [k3s(34, []), k3s(34, removed, { name: 'b1' })], 'passed'],
    ['a node without the annotation', [k3s(34, removed), node('v1.34.1', { name: 'a2' })], `incompatible, command, ${subject}`],
    ['a damaged annotation', [rke2('["agent"')], notChecked],
    ['an annotation with other types', [rke2('["--kubelet-arg",{"toString":1}]')], 'passed'],
    ['a chart', [app('web')], notChecked],
  ])('with %s', async (_, objects, expected) => {
    expect(await result(133779, '1.35', objects)).toBe(expected)
    expect(JSON.stringify(await checked('1.35', objects))).not.toContain('canary')
  })

  test.each([
    [31, 122082, 'iptables-drop-bit'],
    [34, 130161, 'cloud-config'],
    [37, 139870, 'event-storage-age-limit'],
  ])('of v1.%i', async (minor, pullRequest, flag) => {
    const args = ['--kubelet-arg', `${flag.replaceAll('-', '_')}=a`, '--kubelet-arg', 'housekeeping-interval=1s']
    expect(await result(pullRequest, `1.${minor}`, [k3s(minor - 1, args)])).toBe(`incompatible, kubelet (--${flag})`)
  })
})

describe("the kubelet's feature gates", () => {
  const featureGates = { AppArmor: true, SidecarContainers: true }
  const subject = 'kubelet (feature gate AppArmor)'
  const plain = node('v1.32.1')

  test.each([
    ['a running kubelet', [plain], [running({ featureGates })], subject],
    ['the shared configuration', [plain], [shared({ featureGates })], subject],
    ['a file that kubeadm overwrites', [plain], [running({ featureGates }), shared()], `${subject}?`],
    ['both', [plain], [running({ featureGates }), shared({ featureGates })], subject],
    ['a provider', [node('v1.32.1-gke.1')], [running({ featureGates })], `${subject}?`],
    ['OpenShift', [node('v1.32.1', { labels: { 'node.openshift.io/os_id': 'rhcos' } })], [running({ featureGates })], `${subject}?`],
    ["k3s's own gates", [k3s(32, [])], [running({ featureGates })], `${subject}?`],
    ['an argument of k3s', [k3s(32, ['--kubelet-arg', 'feature-gates=AllBeta=true,AppArmor=true'])], [], subject],
    ['a node that is not upgraded', [plain, k3s(32, ['--kubelet-arg', 'feature-gates=AppArmor=true'], { name: 'b1' })], [], ''],
    ['a locked gate', [plain], [running({ featureGates: { SidecarContainers: false } })], 'kubelet (feature gate SidecarContainers=false)'],
  ])('with %s', async (_, objects, all, expected) => {
    expect(await result(0, '1.33', objects, configs(...all))).toBe(expected)
  })

  test('name their nodes and source, or are unchecked', async () => {
    const facts = configs(running({ featureGates }), running({ node: 'a2', fields: [], cgroupVersion: 2 }))
    const { versions } = (await checked('1.33', [plain, node('v1.32.1', { name: 'a2' })], facts)).rehearsal
    expect(versions.incompatibilities[0].reason).toMatch(/v1\.33 removes.* for a1, according to \/configz\.$/)
    expect(versions.unchecked).toContain("The kubelet's feature gates are not visible on 1 node.")
  })

  const resizing = running({ featureGates: { InPlacePodVerticalScaling: true } })
  test.each([
    [[node('v1.31.0')], [resizing], 'warning, kubelet (feature gate InPlacePodVerticalScaling)?'],
    [[node('v1.31.0')], [running()], 'passed'],
    [[node('v1.31.0'), node('v1.31.0', { name: 'a2' })], [running()], notChecked],
    [[app('web')], [], notChecked],
  ])('decide whether its state file is unreadable (%#)', async (objects, all, expected) => {
    expect(await result(126620, '1.32', objects, configs(...all))).toBe(expected)
  })
})

describe("the control plane's settings", () => {
  const subject = 'kube-apiserver (--cloud-provider)'
  const listed = kubeadm({ apiServer: { extraArgs: [null, { name: 'cloud-provider', value: 'canary' }] } })

  test.each([
    ['k3s', k3s(32, ['--kube-apiserver-arg', 'cloud-provider=canary'], { name: 'b1' }), subject],
    ["kubeadm's list", listed, subject],
    ["kubeadm's map", kubeadm('scheduler:\n  extraArgs:\n    feature-gates: AppArmor=true\n'), 'kube-scheduler (feature gate AppArmor)'],
    ["kubeadm's own gates", kubeadm({ featureGates: { AppArmor: true } }), ''],
    ['another namespace', { ...listed, metadata: { ...listed.metadata, namespace: 'tenant' } }, ''],
    ['damaged YAML', kubeadm('a: [canary'), ''],
    ['other types', kubeadm({ apiServer: { extraArgs: { a: { toString: 1 } } }, scheduler: 1, etcd: [] }), ''],
  ])('in %s', async (_, object, expected) => {
    expect(await result(0, '1.33', [node('v1.32.1'), object])).toBe(expected)
    expect(JSON.stringify(await checked('1.33', [object]))).not.toContain('canary')
  })

  test('follow --apply', async () => {
    const apply = [kubeadm({}, { uid: undefined, creationTimestamp: undefined })]
    expect(await result(0, '1.33', [node('v1.32.1'), listed], { apply })).toBe('')
  })
})

describe('etcd', () => {
  const etcd = (tag, options) => staticPod('etcd', `registry.example.test/etcd:${tag}`, options)
  const server = (version, labels = { 'node-role.kubernetes.io/etcd': 'true' }) => node(version, { name: 'b1', labels })
  const early = 'incompatible, etcd (before 3.5.26)'
  const eks = node('v1.33.1-eks-2d5f260', { name: 'b1' })

  test.each([
    ['an early patch', [etcd('3.5.25-0')], early],
    ['one early member', [etcd('3.5.26-0'), etcd('v3.5.9-k3s1-build20230802', { nodeName: 'b1' })], early],
    ['a safe patch', [etcd('3.5.26-0')], 'passed'],
    ['the new version', [etcd('3.6.4-0')], 'passed'],
    ['a tag without a patch', [etcd('3.5')], notChecked],
    ["a distribution's tag", [etcd('3.5.26-0'), etcd('v1.33.1', { nodeName: 'b1' })], notChecked],
    ['a tag without a version', [etcd('latest')], notChecked],
    ["an application's etcd", [etcd('3.5.9', { namespace: 'shop' }), staticPod('store', 'etcd:3.5.9')], notChecked],
    ["kubeadm's default image", [etcd('3.5.21-0'), kubeadm({ etcd: { local: {} } })], early],
    ['a pinned image', [etcd('3.5.21-0'), kubeadm({ etcd: { local: { imageTag: '3.5.21-0' } } })], 'warning, etcd (before 3.5.26)?'],
    ['an early k3s', [server('v1.33.7+k3s1')], early],
    ['a later build of k3s', [server('v1.33.7+k3s2')], notChecked],
    ['a later patch of k3s', [server('v1.33.10+k3s1')], notChecked],
    ['k3s without etcd', [server('v1.33.7+k3s1', {})], notChecked],
    ['another server', [server('v1.33.1+rke2r1')], notChecked],
    ['a provider', [eks], 'not-applicable'],
    ["a provider's build on own hosts", [eks, node('v1.33.1', { name: 'b2', labels: controlPlane })], notChecked],
  ])('goes to 3.6 with %s', async (_, objects, expected) => {
    expect(await result(131501, '1.34', [node('v1.33.1'), ...objects])).toBe(expected)
  })

  const command = ['etcd', '--config=--experimental-a', '--experimental-memory-mlock=true']
  test.each([
    ['a safe patch', [etcd('3.6.11-0')], 'passed'],
    ['an early patch', [etcd('3.6.10-0')], 'warning, etcd (before 3.6.11)?'],
    [
      'an early patch and a skipped version',
      [etcd('3.6.10'), etcd('3.5.26', { nodeName: 'b1' })],
      'incompatible, etcd (before 3.6), etcd (before 3.6.11)?',
    ],
    ['a skipped version', [etcd('3.5.26-0', { command })], 'incompatible, etcd (before 3.6)'],
    [
      'a removed flag',
      [etcd('3.6.11', { command }), etcd('3.6.11', { command, nodeName: 'b1' })],
      'incompatible, etcd (--experimental-memory-mlock)',
    ],
    ['a provider', [node('v1.36.9-gke.1', { name: 'b1' })], 'not-applicable'],
  ])('goes to 3.7 with %s', async (_, objects, expected) => {
    expect(await result(140333, '1.37', [node('v1.36.9'), ...objects])).toBe(expected)
  })
})

describe('a kubelet of v1.31', () => {
  const server = (name, version = 'v1.30.4') => node(version, { name, labels: controlPlane })
  const apiServer = staticPod('kube-apiserver', 'kube-apiserver:v1.30.4')
  const two = [server('a1'), server('a2')]
  const begun = [apiServer, server('a1'), server('a2', 'v1.31.1')]
  const subject = 'kubelet (newer than an API server)'
  const balanced = (featureGates = {}) => kubeadm({ controlPlaneEndpoint: 'api.example.test', featureGates })
  const local = balanced({ ControlPlaneKubeletLocalMode: true })

  test.each([
    ['several API servers', [...two, apiServer], `warning, ${subject}?`],
    ['one API server', [server('a1'), node('v1.30.4', { name: 'a2' })], 'not-applicable'],
    ['hidden API servers', [node('v1.30.4')], notChecked],
    ['a provider', [node('v1.30.4-gke.1')], 'not-applicable'],
    ['the local mode', [...begun, local], 'passed'],
    ['a load balancer', [...begun, balanced()], `incompatible, ${subject}`],
    [
      'a configuration with arguments',
      [...begun, kubeadm({ apiServer: { extraArgs: { v: '2' } }, controlPlaneEndpoint: 'a' })],
      `incompatible, ${subject}`,
    ],
    ['no endpoint', [...begun, kubeadm({})], `warning, ${subject}?`],
    ['a worker that is ahead', [...two, apiServer, local, node('v1.31.1', { name: 'a3' })], `incompatible, ${subject}`],
  ])('with %s', async (_, objects, expected) => {
    expect(await result(123905, '1.31', objects)).toBe(expected)
  })

  test('several API servers make the rehearsal incomplete', async () => {
    const { rehearsal } = await checked('1.31', [...two, apiServer])
    expect(rehearsal.omissions).toMatchObject([{ subject }])
  })
})

describe('a static pod', () => {
  const volume = (source) => ({
    volumes: [
      { name: 'a', hostPath: { path: '/a' } },
      { name: 'b', ...source },
    ],
  })
  const fails = 'incompatible, command, Pod kube-system/agent-* (static pod)'

  test.each([
    [{}, notChecked],
    [volume({ projected: { sources: [{ downwardAPI: {} }] } }), notChecked],
    [volume({ projected: { sources: [{ downwardAPI: {} }, { serviceAccountToken: { path: 'a' } }] } }), fails],
    [volume({ configMap: { name: 'a' } }), fails],
    [volume({ csi: { driver: 'a' } }), fails],
    [{ serviceAccountName: 'a' }, fails],
    [{ serviceAccountName: 'a', nodeName: 'b1' }, notChecked],
  ])('with %j', async (spec, expected) => {
    const ordinary = exported('v1', 'Pod', 'web', { spec: { nodeName: 'a1', serviceAccountName: 'a' } })
    expect(await result(131837, '1.34', [node('v1.33.1'), ordinary, staticPod('agent', 'agent:1', spec)])).toBe(expected)
  })

  test('may have references while the kubelet has a feature gate for that', async () => {
    const objects = [node('v1.33.1'), staticPod('agent', 'agent:1', { serviceAccountName: 'a' })]
    const facts = configs(shared({ featureGates: { PreventStaticPodAPIReferences: false } }))
    expect(await result(131837, '1.34', objects, facts)).toBe(notChecked)
    expect(await result(131837, '1.37', objects, facts)).toContain('agent-*')
  })
})

describe('stored objects', () => {
  const apiVersion = 'storagemigration.k8s.io/v1alpha1'
  const live = { searchedKinds: undefined, unread: [] }

  test.each([
    [[exported(apiVersion, 'StorageVersionMigration', 'a')], {}, `incompatible, the stored objects of ${apiVersion}`],
    [
      [{ apiVersion, kind: 'StorageVersionMigration', metadata: { name: 'a' } }],
      {},
      `${notChecked}, StorageVersionMigration a (${apiVersion})`,
    ],
    [[exported('flowcontrol.apiserver.k8s.io/v1beta3', 'FlowSchema', 'a')], {}, notChecked],
    [[], live, 'passed'],
    [[], { ...live, unread: ['It is forbidden.'] }, notChecked],
    [[node('v1.34.1-gke.1', { name: 'b1' })], {}, 'not-applicable'],
  ])('of a removed alpha API (%#)', async (objects, facts, expected) => {
    expect(await result(134784, '1.35', [node('v1.34.1'), ...objects], facts)).toBe(expected)
  })

  const claim = (storage) =>
    exported(
      'v1',
      'PersistentVolumeClaim',
      'data',
      { status: { allocatedResourceStatuses: storage && { storage } } },
      { namespace: 'shop' },
    )
  const mounting = (source) =>
    app('web', {
      volumes: [
        { name: 'a', emptyDir: {} },
        { name: 'b', ...source },
      ],
    })
  const flexVolume = { driver: 'a' }
  const set = app('db', { kind: 'StatefulSet' })

  test.each([
    [31, 126108, [claim('NodeResizeFailed')], 'warning, PersistentVolumeClaims (failed expansion)?'],
    [31, 126108, [claim('NodeResizePending')], 'not-applicable'],
    [31, 126108, [claim()], 'not-applicable'],
    [36, 136423, [app('web')], 'not-applicable'],
    [36, 134947, [app('web')], 'not-applicable'],
    [36, 134947, [app('db'), app('web', { resourceClaims: [{ name: 'a' }] })], notChecked],
    [36, 134947, [exported('resource.k8s.io/v1', 'DeviceClass', 'gpu')], notChecked],
    [36, 136423, [mounting({ emptyDir: {} }), exported('v1', 'PersistentVolume', 'a', { spec: {} })], 'not-applicable'],
    [36, 136423, [mounting({ flexVolume })], notChecked],
    [36, 136423, [exported('v1', 'PersistentVolume', 'a', { spec: { flexVolume } })], notChecked],
    [36, 136423, [mounting({ flexVolume }), node('v1.35.1-gke.1', { name: 'b1' })], 'not-applicable'],
    [37, 139956, [mounting({ emptyDir: {} })], 'not-applicable'],
    [37, 139956, [claim()], notChecked],
    [37, 139956, [mounting({ persistentVolumeClaim: { claimName: 'a' } })], notChecked],
    [37, 139956, [app('web'), { ...set, spec: { ...set.spec, volumeClaimTemplates: [{ metadata: { name: 'a' } }] } }], notChecked],
  ])('decide whether a note of v1.%i applies (%i, %#)', async (minor, pullRequest, objects, expected) => {
    expect(await result(pullRequest, `1.${minor}`, [node(`v1.${minor - 1}.1`), ...objects])).toBe(expected)
  })
})

test('manifests that lack most fields leave the notes unchecked', async () => {
  const bare = (kind, name, fields = {}) => ({ apiVersion: 'v1', kind, metadata: { name, namespace: 'kube-system' }, ...fields })
  const pods = [
    bare('Pod', 'empty'),
    bare('Pod', 'etcd-a1', { spec: { nodeName: 'a1' } }),
    bare('Pod', 'etcd-a2', { spec: { nodeName: 'a2', containers: [] } }),
  ]
  const objects = [
    bare('Node', 'a1'),
    bare('Node', 'a2', { status: {} }),
    bare('PersistentVolume', 'a'),
    bare('PersistentVolumeClaim', 'a'),
    ...pods,
  ]
  const results = [await result(130401, '1.33', objects), await result(134298, '1.35', objects), await result(140333, '1.37', objects)]
  expect(results).toEqual([notChecked, notChecked, notChecked])
})

test('findings name the nodes that they concern', async () => {
  const nodes = [node('v1.34.1', { kernelVersion: '5.4.0' }), node('v1.34.1', { name: 'a2' })]
  const reasons = async (...input) => (await checked(...input)).rehearsal.versions.warnings.map(({ reason }) => reason)
  expect(await reasons('1.35', nodes)).toEqual([expect.stringContaining(' of a1 usually')])
  expect(await reasons('1.35', nodes, configs(shared({ failCgroupV1: false })))).toEqual([expect.stringContaining(' on a1, ')])
  expect(await reasons('1.37', [node('v1.36.1'), staticPod('etcd', 'etcd:3.6.8-0')])).toEqual([expect.stringContaining(' on a1, ')])
})

describe('the notes of v1.38', () => {
  const component = (name, ...flags) => staticPod(name, `registry.k8s.io/${name}:v1.37.4`, { command: [name, ...flags] })
  const manager = (...flags) => component('kube-controller-manager', ...flags)

  test.each([
    [[node('v1.37.4')], notChecked],
    [[node('v1.37.4'), manager()], notChecked],
    [[node('v1.37.4-eks-1a2b3c')], 'not-applicable'],
    [[node('v1.37.4'), manager(), component('kube-scheduler')], 'not-applicable'],
    [
      [node('v1.37.4'), manager('--feature-gates=SeparateTaintEvictionController=true'), component('kube-scheduler')],
      'not-applicable, kube-controller-manager (feature gate SeparateTaintEvictionController)',
    ],
  ])('removed gates need a command only if the flags are hidden: case %#', async (objects, expected) => {
    expect(await result(141789, '1.38', objects)).toBe(expected)
  })

  test.each([
    ['containers', { fileKeyRef: { volumeName: 'config', path: 'app.env', key: 'A' } }, notChecked],
    ['initContainers', { fileKeyRef: { volumeName: 'config', path: 'app.env', key: 'A' } }, notChecked],
    ['containers', { fieldRef: { fieldPath: 'metadata.name' } }, 'not-applicable'],
  ])('env files concern only workloads that read one: %s with %j', async (list, valueFrom, expected) => {
    const spec = { containers: [{ name: 'main', image: 'web' }], [list]: [{ name: 'app', image: 'web', env: [{ name: 'A', valueFrom }] }] }
    const pod = exported('v1', 'Pod', 'web', { spec }, { namespace: 'default' })
    expect(await result(143221, '1.38', [node('v1.37.4'), pod])).toBe(expected)
  })

  test.each([
    [[node('v1.37.2')], notChecked],
    [[node('v1.37.3')], 'passed'],
    [[node('v1.37.3'), node('v1.36.6', { name: 'a2' })], notChecked],
    [[node('v1.37.3'), node('v1.36.7', { name: 'a2' })], 'passed'],
    [[app('web')], notChecked],
  ])('the ID range concerns only kubelets without the patch: case %#', async (objects, expected) => {
    expect(await result(141345, '1.38', objects.flat())).toBe(expected)
  })

  test.each([
    [[node('v1.37.4', { operatingSystem: 'windows' })], notChecked],
    [[node('v1.37.4', { labels: { 'kubernetes.io/os': 'windows' } })], notChecked],
    [[node('v1.37.4', { operatingSystem: 'linux' }), node('v1.37.4', { name: 'b1', operatingSystem: 'windows' })], 'not-applicable'],
  ])('the memory metrics concern only selected Windows nodes: case %#', async (objects, expected) => {
    expect(await result(144030, '1.38', objects)).toBe(expected)
  })
})
