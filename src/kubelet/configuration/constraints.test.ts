import { expect, it } from 'vitest'
import { violationsOf } from './constraints.js'
import { type KubeletConfiguration, kubeletFields } from './kubelet-fields.js'
import { type Document, readFields } from './read.js'

const violations = (document: Document) => violationsOf(readFields(kubeletFields, document).values as KubeletConfiguration, document)
const ids = (...counts: number[]) => counts.map((idsPerPod) => ({ idsPerPod }))
const memory = (numaNode: number | undefined, limits: object) => ({ numaNode, limits })
const nonNegative = [
  'eventBurst',
  'eventRecordQPS',
  'kubeAPIBurst',
  'kubeAPIQPS',
  'maxOpenFiles',
  'podsPerCore',
  'registryBurst',
  'registryPullQPS',
]

type Case = [field: string, valid: unknown[], invalid: unknown[], rule: string, others?: Document]

it.each<Case>([
  ...nonNegative.map((field): Case => [field, [0, 1], [-1], 'negative']),
  ['imageMinimumGCAge', ['1s'], ['-1s'], 'negative'],
  ['imageMaximumGCAge', ['0s'], ['-1s'], 'negative'],
  ['imageMaximumGCAge', ['121s'], ['2m', '1s'], 'greater than imageMinimumGCAge'],
  ['iptablesDropBit', [0, 31], [-1, 32], 'between 0 and 31'],
  ['iptablesMasqueradeBit', [0, 31], [-1, 32], 'between 0 and 31'],
  ['shutdownGracePeriod', ['0s', '1s'], ['999ms', '-1s'], 'at least 1s'],
  ['shutdownGracePeriodCriticalPods', ['0s', '1s'], ['999ms'], 'at least 1s'],
  ['cpuCFSQuotaPeriod', ['1ms', '1s'], ['-1ms', '1001ms'], 'between 1ms and 1s'],
  ['nodeStatusMaxImages', [-1], [-2], 'at least -1'],
  ['maxParallelImagePulls', [1, 5], [0], 'at least 1'],
  ['maxParallelImagePulls', [1, null], [2], 'serializeImagePulls', { serializeImagePulls: true }],
  ['containerLogMaxWorkers', [1], [-1], 'at least 1'],
  ['containerLogMonitorInterval', ['3s'], ['2s'], 'at least 3s'],
  ['userNamespaces', ids(65_536, 2 ** 32 - 65_536), ids(-65_536, 65_537, 2 ** 32), 'multiple of 65536'],
  ['hairpinMode', ['promiscuous-bridge', 'hairpin-veth', 'none'], ['veth'], 'one of promiscuous-bridge, hairpin-veth, none'],
  ['topologyManagerScope', ['container', 'pod'], ['node'], 'one of container, pod'],
  ['showHiddenMetricsForVersion', ['1.37'], ['1.36', '1.38'], 'empty or 1.37'],
  [
    'defaultPodSysctls',
    [{ 'net/core/somaxconn': '1', 'kernel.sem': '1' }],
    [{ 'vm.swappiness': '1' }, { 'net.*': '1' }, { 'net.a': '1', 'net/a': '2' }],
    'namespaced sysctls',
  ],
  ['podLogsDir', ['/', '/logs', '/a/.b'], ['logs', '/a/', '/a//b', '/a/./b', '/a/..', '/é/a', '/a/é'], 'absolute path'],
  ['systemCgroups', [''], ['/system'], 'cgroupRoot'],
  ['systemCgroups', ['/system'], [], '', { cgroupRoot: '/' }],
  ['enforceNodeAllocatable', [['pods'], ['pods', 'kube-reserved']], [['pods', 'pods']], 'repeat'],
  ['enforceNodeAllocatable', [['none']], [['none', 'pods']], 'combine'],
  ['enforceNodeAllocatable', [[], ['none']], [['pods'], undefined], 'cgroupsPerQOS', { cgroupsPerQOS: false }],
  [
    'registerWithTaints',
    [
      ['NoSchedule', 'PreferNoSchedule', 'NoExecute', undefined].map((effect) => ({ key: 'example.com/a', effect })),
      [{ key: 'a', value: 'b' }],
    ],
    [
      'a',
      [null],
      [{}],
      [{ key: 'a' }, { key: 'a b' }],
      [{ key: 'a', value: 'b c' }],
      [{ key: 'a', effect: 'Never' }],
      [{ key: 'a', timeAdded: '2026-01-01T00:00:00Z' }],
    ],
    'taints',
  ],
  [
    'reservedMemory',
    [[memory(0, { memory: '1Gi', 'hugepages-2Mi': 2 }), memory(1, { memory: '1Gi' }), { numaNode: 2 }]],
    [
      [memory(0, { memory: '1Gi', cpu: '1' })],
      [memory(0, { memory: '0Gi' })],
      [memory(0, { memory: 'much' })],
      [memory(0, { memory: '1Gi' }), memory(undefined, { memory: '2Gi' })],
    ],
    'NUMA node',
  ],
])('checks %s (%#)', (field, valid, invalid, rule, others = {}) => {
  for (const value of valid) expect(violations({ ...others, [field]: value }), JSON.stringify(value)).toEqual([])
  for (const value of invalid)
    expect(violations({ ...others, [field]: value }), JSON.stringify(value)).toEqual([{ field, rule: expect.stringContaining(rule) }])
})
