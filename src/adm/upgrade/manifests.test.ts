import { describe, expect, it } from 'vitest'
import { scratchDirectory } from '../../base/testdata/scratch.js'
import { manifestText } from '../../manifests/static-pod.js'
import type { ClusterConfiguration } from '../config/types.js'
import { withMemberFlags } from '../etcd/own-member.js'
import { type NodeFiles, nodeFiles } from '../machine/node-files.js'
import { appliedPodPath } from '../manifests/applied.js'
import { componentPod, writePod, manifestPath } from '../manifests/manifests.js'
import type { PatchSet } from '../patches/patches.js'
import { assertNoConflicts } from './edits.js'
import { loadBalancerChanges, type ManifestChange, type WantedManifests, writeManifest } from './manifests.js'
import { patchesOf } from './testdata/cluster.js'
import { changesOf, clusterWith, edit, nodeOf, ownerWith } from './testdata/node.js'

const api = 'kube-apiserver'
const withFlag = (name: string, value: string): ClusterConfiguration => clusterWith({ apiServer: { extraArgs: [{ name, value }] } })
const addFlag = (files: NodeFiles, word: string, name = api): void => edit(files, name, '    image:', `    - ${word}\n    image:`)
const keptIn = (changes: readonly ManifestChange[]): string[] => changes.flatMap(({ kept }) => kept)
const textOf = (files: NodeFiles, name = api): string => files.read(manifestPath(name)) ?? ''

/** Writes the manifests as an upgrade does, and returns the kept settings. */
function upgrade(files: NodeFiles, cluster?: ClusterConfiguration, options?: Partial<WantedManifests>): string[] {
  const changes = changesOf(files, cluster, options)
  assertNoConflicts(changes)
  for (const change of changes) writeManifest(files, change)
  return keptIn(changes)
}

function containerPatch(container: object): PatchSet {
  return patchesOf(api, { spec: { containers: [{ name: api, ...container }] } })
}

describe.each(['0.1.0', '0.2.0', '0.6.0', 'record-format-1'] as const)('the manifests of %s', (fixture) => {
  it.each(['3.4.23', '3.6.8'])('become the generated ones for etcd %s if they are unedited', (text) => {
    const [major = 0, minor = 0, patch = 0] = text.split('.').map(Number)
    const changes = changesOf(nodeOf(fixture), clusterWith(), { etcdVersion: { text, major, minor, patch } })
    expect(changes).toHaveLength(6)
    for (const { merged, wanted, kept, conflicts } of changes)
      expect({ merged, kept, conflicts }).toEqual({ merged: wanted, kept: [], conflicts: [] })
  })

  it.each([
    ['an added flag', 'etcd', '    image:', '    - --quota-backend-bytes=8589934592\n    image:', '--quota-backend-bytes'],
    ['a changed flag', api, '=NodeRestriction', '=NodeRestriction,AlwaysPullImages', '--enable-admission-plugins'],
    ['a removed flag', api, '    - --enable-bootstrap-token-auth=true\n', '', '--enable-bootstrap-token-auth'],
    ['a variable', api, '    image:', '    env:\n    - name: HTTPS_PROXY\n      value: proxy\n    image:', 'env[HTTPS_PROXY]'],
    ['a request', 'kube-scheduler', 'cpu: 100m', 'cpu: 700m', 'resources.requests.cpu'],
    ['a restored data directory', 'etcd', '      path: /var/lib/etcd\n', '      path: /var/lib/restored\n', 'volumes[etcd-data]'],
    ['a flag of the virtual IP', 'quorate-virtual-ip', '    image:', '    - --v=4\n    image:', '--v'],
  ])('keep %s through two upgrades', (_, name, from, to, setting) => {
    const files = nodeOf(fixture)
    edit(files, name, from, to)
    expect([upgrade(files), upgrade(files)]).toEqual([[setting], [setting]])
    expect(textOf(files, name)).toContain(to.replace('    image:', ''))
    expect(textOf(files, name).includes(from)).toBe(to.includes(from))
  })

  it('keep an encryption flag with its volume, and take a flag from the configuration', () => {
    const files = nodeOf(fixture)
    addFlag(files, '--encryption-provider-config=/enc/keys.yaml')
    edit(files, api, '    volumeMounts:\n', '    volumeMounts:\n    - {mountPath: /enc, name: enc}\n')
    edit(files, api, '  volumes:\n', '  volumes:\n  - {hostPath: {path: /etc/enc}, name: enc}\n')
    expect(upgrade(files, withFlag('event-ttl', '2h'))).toEqual(['--encryption-provider-config', 'volumeMounts[/enc]', 'volumes[enc]'])
    expect(textOf(files)).toMatch(/--event-ttl=2h.*--encryption-provider-config=.*mountPath: \/enc\n.*path: \/etc\/enc\n/s)
  })

  it('do not keep the flags of etcd rejoin and restore as edits', () => {
    const files = nodeOf(fixture)
    const flags = { 'initial-cluster': 'cp-1=https://192.0.2.1:2380,cp-2=https://192.0.2.2:2380', 'initial-cluster-state': 'existing' }
    files.write(manifestPath('etcd'), withMemberFlags(textOf(files, 'etcd'), flags))
    expect(upgrade(files)).toEqual([])
    expect(textOf(files, 'etcd')).toMatch(/cp-2=https.*--initial-cluster-state=existing/s)
  })

  it.each(['--event-ttl=3h', '--event-ttl\n    - 3h'])('stop the upgrade only while the edit %j differs from the configuration', (word) => {
    const files = nodeOf(fixture)
    addFlag(files, word)
    expect(() => upgrade(files, withFlag('event-ttl', '2h'))).toThrow(/disagree about --event-ttl:.*\+ +- --event-ttl=2h/s)
    expect(upgrade(files, withFlag('event-ttl', '3h'))).toEqual([])
  })
})

describe('a flag that the configuration had', () => {
  const before = withFlag('audit-policy-file', '/etc/audit.yaml')

  it('is removed with its mount, or changed', () => {
    const files = nodeOf('0.6.0')
    upgrade(files, before)
    expect(upgrade(files, withFlag('audit-policy-file', '/etc/other.yaml'))).toEqual([])
    expect(upgrade(files)).toEqual([])
    expect(textOf(files)).not.toContain('audit')
  })

  it('is removed on a node without a record only if the previous configuration is known', () => {
    const files = nodeOf('0.6.0')
    upgrade(files, before)
    files.remove(appliedPodPath(api))
    expect(keptIn(changesOf(files, before))).toEqual([])
    expect(keptIn(changesOf(files))).toContain('--audit-policy-file')
    expect(upgrade(files, clusterWith(), { previous: before })).toEqual([])
    expect(textOf(files)).not.toContain('audit')
  })

  it('cannot be removed silently after an edit has changed its value', () => {
    const files = nodeOf('0.6.0')
    upgrade(files, withFlag('event-ttl', '2h'))
    edit(files, api, 'ttl=2h', 'ttl=3h')
    expect(() => upgrade(files)).toThrow('disagree about --event-ttl')
  })
})

it('a volume cannot leave the configuration while an edit mounts it', () => {
  const files = nodeOf('0.6.0')
  upgrade(files, clusterWith({ apiServer: { extraVolumes: [{ name: 'data', hostPath: '/data', mountPath: '/data' }] } }))
  edit(files, api, '    volumeMounts:\n', '    volumeMounts:\n    - {mountPath: /second, name: data}\n')
  expect(() => upgrade(files)).toThrow('disagree about volumes[data]')
})

it('earlier patches stay until new patches set the same field', () => {
  const files = nodeOf('0.6.0')
  upgrade(files, clusterWith(), { patches: containerPatch({ resources: { requests: { cpu: '500m', memory: '1Gi' } } }) })
  expect(upgrade(files)).toEqual(['resources.requests.cpu', 'resources.requests.memory'])
  const patches = containerPatch({ resources: { requests: { cpu: '600m' } } })
  expect(upgrade(files, clusterWith(), { patches })).toEqual(['resources.requests.memory'])
  expect(textOf(files)).toMatch(/cpu: 600m\n +memory: 1Gi/)
  edit(files, api, '600m', '700m')
  expect(upgrade(files, clusterWith(), { patches })).toContain('resources.requests.cpu')
  expect(() => upgrade(files, clusterWith(), { patches: containerPatch({ resources: { requests: { cpu: '1' } } }) })).toThrow('disagree')
})

it('keeps flags in args, a sidecar, and a component that was taken out of its container', () => {
  const files = nodeOf('0.6.0')
  edit(files, api, '    image:', '    args: [--profiling=false]\n    image:')
  edit(files, api, '  hostNetwork:', '  - {name: kms, image: kms}\n  hostNetwork:')
  edit(files, 'kube-scheduler', '  annotations:\n    quorate.dev/run-as: container\n', '')
  expect(upgrade(files)).toEqual(['--profiling', 'containers[kms]', 'metadata.annotations.quorate.dev/run-as'])
  expect(textOf(files)).toMatch(/--profiling=false.*image: kms/s)
  expect(textOf(files, 'kube-scheduler')).not.toContain('run-as')
})

it('does not append a new flag to a command that wraps the component', () => {
  const files = nodeOf('record-format-1')
  edit(files, api, '    - kube-apiserver\n', '    - wrapper\n')
  expect(keptIn(changesOf(files))).toEqual(['command'])
  expect(() => upgrade(files, withFlag('event-ttl', '2h'))).toThrow('disagree about command')
})

it('mounts the file of a flag that was added before components ran in containers', () => {
  const files = nodeOf('0.1.0')
  addFlag(files, '--audit-policy-file=/etc/audit.yaml')
  upgrade(files)
  expect(textOf(files)).toContain('mountPath: /etc/audit.yaml')
})

it('takes the timeout of an earlier init for no edit, unless only one probe has it', () => {
  const files = nodeOf('0.6.0')
  edit(files, api, 'failureThreshold: 24', 'failureThreshold: 60')
  expect(keptIn(changesOf(files))).toEqual(['startupProbe.failureThreshold'])
  for (const name of ['etcd', 'kube-scheduler', 'kube-controller-manager'])
    edit(files, name, 'failureThreshold: 24', 'failureThreshold: 60')
  expect(keptIn(changesOf(files))).toEqual([])
})

it("keeps the edits and the first server of a worker's load balancer", () => {
  const files = nodeOf('0.2.0')
  addFlag(files, '--v=4', 'quorate-lb')
  expect(loadBalancerChanges(files).map(({ merged }) => manifestText(merged))).toEqual([
    expect.stringMatching(/192.0.2.1:6443.*--v=4.*startupProbe/s),
  ])
  expect(loadBalancerChanges(nodeFiles(scratchDirectory({})))).toEqual([])
})

it.each(['0.6.0', 'record-format-1'] as const)('keeps a flag that a phase of init has added to a node of %s', (fixture) => {
  const files = nodeOf(fixture)
  writePod(files, componentPod(api, ownerWith(withFlag('event-ttl', '2h')), files))
  expect(upgrade(files)).toEqual(['--event-ttl'])
})

it('removes a flag that init has generated and the configuration no longer has', () => {
  const files = nodeFiles(scratchDirectory({}))
  writePod(files, componentPod(api, ownerWith(withFlag('event-ttl', '2h')), files))
  expect(upgrade(files)).toEqual([])
  expect(textOf(files)).not.toContain('event-ttl')
})

it('keeps another image, but stops if the generated image has changed too', () => {
  const files = nodeOf('record-format-1')
  const pin = () => edit(files, api, 'image: quorate/', 'image: example.com/')
  const original = textOf(files)
  pin()
  expect(() => upgrade(files)).toThrow('disagree about image')
  files.write(manifestPath(api), original)
  upgrade(files)
  pin()
  expect(upgrade(files)).toEqual(['image'])
})

it('upgrades the image of an earlier release from the configured repository', () => {
  const files = nodeOf('0.6.0')
  edit(files, api, 'image: quorate/', 'image: example.com/')
  expect(upgrade(files, clusterWith({ imageRepository: 'example.com' }))).toEqual([])
})

it('generates a manifest that is missing, and rejects a record of an unknown format', () => {
  const files = nodeOf('record-format-1')
  files.remove(manifestPath(api))
  expect(upgrade(files)).toEqual([])
  expect(textOf(files)).toContain('--allow-privileged=true')
  files.write(appliedPodPath(api), '{"formatVersion":2}')
  expect(() => upgrade(files)).toThrow('a later release wrote it')
})
