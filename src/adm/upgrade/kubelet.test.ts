import { describe, expect, it } from 'vitest'
import { scratchDirectory } from '../../base/testdata/scratch.js'
import type { Document } from '../../kubelet/configuration/read.js'
import { defaultCluster, defaultInit } from '../config/defaults.js'
import { kubeletConfiguration, kubeletConfigurationText } from '../kubelet/config.js'
import { sharedDiskLines } from '../kubelet/shared-disk.js'
import { nodeFiles } from '../machine/node-files.js'
import { appliedKubeletPath, recordKubelet } from '../manifests/applied.js'
import type { PatchSet } from '../patches/patches.js'
import { writeKubeletConfiguration } from '../phases/init/kubelet.js'
import { kubeletConfigPath } from '../service/kubelet-service.js'
import { assertNoConflicts } from './edits.js'
import { kubeletChange } from './kubelet.js'
import { patchesOf } from './testdata/cluster.js'

const cluster = defaultCluster({})
const node = defaultInit({}, { hostname: 'cp-1', address: '192.0.2.1' }).nodeRegistration
const first = { maxPods: 50, serverTLSBootstrap: true }
const patch = (fields: object): PatchSet => patchesOf('kubeletconfiguration', fields)

/** `knows` says what shows the file that the node was given. */
function nodeWith(knows: 'the record' | 'the ConfigMap' | 'nothing', patches?: PatchSet) {
  const files = nodeFiles(scratchDirectory({}))
  writeKubeletConfiguration(kubeletConfiguration(cluster, first), { files, node, patches })
  if (knows !== 'the record') files.remove(appliedKubeletPath)
  const earlier = knows === 'the ConfigMap' ? [kubeletConfiguration(cluster, first)] : undefined
  const text = (): string => files.read(kubeletConfigPath) ?? ''
  return {
    files,
    text,
    edit: (from: string | RegExp, to: string): void => files.write(kubeletConfigPath, text().replace(from, to)),
    /** Returns the kept settings. */
    upgrade(stored: Document = first, next?: PatchSet): readonly string[] {
      const change = kubeletChange({ merged: kubeletConfiguration(cluster, stored), earlier }, cluster, { files, node, patches: next })
      assertNoConflicts([change])
      files.write(kubeletConfigPath, kubeletConfigurationText(change.merged))
      recordKubelet(files, change.applied)
      return change.kept
    },
  }
}

describe.each(['the record', 'the ConfigMap', 'nothing'] as const)('if %s shows the earlier file, an upgrade', (knows) => {
  it('leaves an unedited file as it is', () => {
    const { upgrade, text } = nodeWith(knows)
    const before = text()
    expect(upgrade()).toEqual([])
    expect(text()).toBe(before)
  })

  it('keeps edits and earlier patches twice, and adds a new setting', () => {
    const { upgrade, edit, text } = nodeWith(knows, patch({ podPidsLimit: 100 }))
    edit('healthzPort: 10248', 'healthzPort: 10249')
    const stored = { ...first, failSwapOn: false }
    for (const kept of [upgrade(stored), upgrade(stored)]) expect(kept).toEqual(['healthzPort', 'podPidsLimit'])
    expect(text()).toMatch(/failSwapOn: false.*healthzPort: 10249.*podPidsLimit: 100/s)
  })

  it('stops if an edit and the configuration set different values', () => {
    const { upgrade, edit } = nodeWith(knows)
    edit('maxPods: 50', 'maxPods: 60')
    expect(() => upgrade({ maxPods: 70 })).toThrow(
      /config.yaml and the configuration disagree about maxPods:.*-maxPods: 60.*\+maxPods: 70/s,
    )
    expect(upgrade({ ...first, maxPods: 60 })).toEqual([])
  })

  it('writes an emptied or missing file again', () => {
    const { upgrade, files, text } = nodeWith(knows)
    const before = text()
    for (const damage of [() => files.write(kubeletConfigPath, '{}'), () => files.remove(kubeletConfigPath)]) {
      damage()
      expect(upgrade()).toEqual([])
      expect(text()).toBe(before)
    }
  })
})

describe.each(['the record', 'the ConfigMap'] as const)('if %s shows the earlier file, an upgrade also', (knows) => {
  it('changes and removes the settings of the configuration', () => {
    const { upgrade, text } = nodeWith(knows)
    expect(upgrade({ maxPods: 70 })).toEqual([])
    expect(text()).toContain('maxPods: 70')
    expect(text()).not.toContain('serverTLSBootstrap')
  })

  it('keeps a changed and a removed setting of the configuration', () => {
    const { upgrade, edit, text } = nodeWith(knows, patch({ maxPods: 60 }))
    edit('serverTLSBootstrap: true\n', '')
    expect(upgrade()).toEqual(['maxPods', 'serverTLSBootstrap'])
    expect(text()).toContain('maxPods: 60')
  })
})

it('replaces earlier patches with new ones, also after an upgrade without patches', () => {
  const { upgrade, text } = nodeWith('the record', patch({ maxPods: 60 }))
  expect(upgrade(first, patchesOf('etcd', {}))).toEqual(['maxPods'])
  expect(() => upgrade({ maxPods: 70 })).toThrow('disagree about maxPods')
  for (const maxPods of [80, 90]) {
    expect(upgrade(first, patch({ maxPods }))).toEqual([])
    expect(text()).toContain(`maxPods: ${maxPods}`)
  }
})

it("takes a lab's thresholds for no edits, unless the user has changed them", () => {
  const { upgrade, edit, text } = nodeWith('the record')
  const append = (): void => edit(/$/, `\n${Object.values(sharedDiskLines).join('\n\n')}\n`)
  append()
  expect(upgrade({ evictionHard: { 'memory.available': '1Gi' } })).toEqual([])
  expect(text()).toContain('1Gi')
  upgrade()
  append()
  edit('Percent: 100', 'Percent: 1000')
  expect(upgrade()).toEqual(['imageGCHighThresholdPercent'])
})

it("replaces kubeadm's empty endpoint, and adds resolvConf unless it was removed by hand", () => {
  const stored = { ...first, resolvConf: '/run/resolv.conf' }
  const { upgrade, edit, text, files } = nodeWith('nothing')
  edit(/containerRuntimeEndpoint: .*/, 'containerRuntimeEndpoint: ""')
  const change = () => kubeletChange({ merged: kubeletConfiguration(cluster, stored), earlier: [stored] }, cluster, { files, node })
  expect(change().merged).toMatchObject({ resolvConf: stored.resolvConf, containerRuntimeEndpoint: node.criSocket })
  edit(/$/, 'resolvConf: /mine\n')
  expect(change().kept).toEqual(['resolvConf'])
  edit('/mine', stored.resolvConf)
  upgrade(stored)
  edit(/resolvConf.*\n/, '')
  expect(upgrade(stored)).toEqual(['resolvConf'])
  expect(text()).not.toContain('resolvConf')
})

it.each(['the record', 'the ConfigMap'] as const)(
  'keeps a setting that a phase of init has added, if %s shows the earlier file',
  (knows) => {
    const { upgrade, files } = nodeWith(knows)
    writeKubeletConfiguration(kubeletConfiguration(cluster, { ...first, podPidsLimit: 100 }), { files, node })
    expect(upgrade()).toEqual(['podPidsLimit'])
  },
)

it('keeps edits of the fields that kubeadm stores with zero values, without knowing the earlier file', () => {
  const { upgrade, edit } = nodeWith('nothing')
  edit(/$/, 'shutdownGracePeriod: 30s\nlogging: {flushFrequency: 0, verbosity: 4}\n')
  const unset = { shutdownGracePeriod: '0s', syncFrequency: '0s', logging: { flushFrequency: 0, verbosity: 0 } }
  expect(upgrade({ ...first, ...unset })).toEqual(['shutdownGracePeriod', 'logging.verbosity'])
})

it('reads format 1 of the record', () => {
  const { upgrade, files } = nodeWith('nothing')
  files.write(appliedKubeletPath, '{"formatVersion":1,"shared":{"maxPods":50},"generated":{"maxPods":50}}')
  expect(upgrade({ ...first, maxPods: 70 })).toEqual([])
})
