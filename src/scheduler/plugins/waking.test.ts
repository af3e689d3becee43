import { describe, expect, it } from 'vitest'
import type { KubeObject } from '../../api/object.js'
import type { Node, Pod, PodSpec } from '../../api/types/core-v1.js'
import { PodInfo } from '../cache/pod-info.js'
import type { ClusterEvent } from '../framework/events.js'
import { TestCluster } from '../testdata/cluster.js'
import { node, pod } from '../testdata/scheduler.js'

const host = 'kubernetes.io/hostname'
const zone = 'topology.kubernetes.io/zone'
const of = (labels: Record<string, string>) => ({ labelSelector: { matchLabels: labels } })
const far = (...terms: object[]) =>
  ({ affinity: { podAntiAffinity: { requiredDuringSchedulingIgnoredDuringExecution: terms } } }) as unknown as PodSpec
const near = (...terms: object[]) =>
  ({ affinity: { podAffinity: { requiredDuringSchedulingIgnoredDuringExecution: terms } } }) as unknown as PodSpec
const spread = (more: object = {}) =>
  ({
    topologySpreadConstraints: [{ topologyKey: zone, maxSkew: 1, whenUnsatisfiable: 'DoNotSchedule', ...of({ app: 'web' }), ...more }],
  }) as unknown as PodSpec
const claims = (...names: string[]) => ({ volumes: names.map((name) => ({ name, persistentVolumeClaim: { claimName: name } })) })

const added = (of: Node): ClusterEvent => ({ kind: 'NodeAdd', node: of })
const went = (of: Pod): ClusterEvent => ({ kind: 'AssignedPodDelete', pod: new PodInfo(of) })
const came = (of: Pod): ClusterEvent => ({ kind: 'AssignedPodAdd', pod: new PodInfo(of) })
const relabelled = (old: Record<string, string>, labels: Record<string, string>): ClusterEvent => ({
  kind: 'AssignedPodUpdate',
  pod: new PodInfo(pod('r', {}, { labels })),
  old: new PodInfo(pod('r', {}, { labels: old })),
})
const relabelledNode = (old: Record<string, string>, labels: Record<string, string>): ClusterEvent => ({
  kind: 'NodeUpdateNodeLabel',
  node: node('n', { labels }),
  old: node('n', { labels: old }),
})
const tainted = (spec: Node['spec'], old: Node['spec']): ClusterEvent => ({
  kind: 'NodeUpdateNodeTaint',
  node: node('n', { spec }),
  old: node('n', { spec: old }),
})
const resized = (old: string, cpu: string): ClusterEvent => ({
  kind: 'NodeUpdateNodeAllocatable',
  node: node('n', { allocatable: { cpu } }),
  old: node('n', { allocatable: { cpu: old } }),
})
const updated = (now: Partial<PodSpec>, old: Partial<PodSpec>): ClusterEvent => ({
  kind: 'PodUpdate',
  pod: new PodInfo(pod('p', now)),
  old: new PodInfo(pod('p', old)),
})
const stored = (kind: Extract<ClusterEvent, { object: unknown }>['kind'], object: object, before?: object): ClusterEvent => ({
  kind,
  object: object as KubeObject,
  ...(before ? { before: before as KubeObject } : {}),
})
const claim = (name: string, namespace = 'default') => ({ metadata: { name, namespace } })
const csiNode = (count: number) => ({ metadata: { name: 'n' }, spec: { drivers: [{ name: 'd', allocatable: { count } }] } })
const app = (name: string) => pod('other', {}, { labels: { app: name } })
const taint = { key: 'only', effect: 'NoSchedule' as const }
const twoKinds = far({ topologyKey: host, ...of({ app: 'web' }) }, { topologyKey: host, ...of({ tier: 'x' }) })

type Case = readonly [
  what: string,
  plugin: string,
  spec: Partial<PodSpec> & { requests?: Record<string, string> },
  event: ClusterEvent,
  wakes: boolean,
]

/** These cases follow upstream's hints. Requeueing more often wastes attempts, and requeueing less often delays pods. */
const cases: readonly Case[] = [
  ['the pod that was avoided goes', 'InterPodAffinity', far({ topologyKey: host, ...of({ app: 'web' }) }), went(app('web')), true],
  ['another goes', 'InterPodAffinity', far({ topologyKey: host, ...of({ app: 'web' }) }), went(app('db')), false],
  ['one of two kinds goes', 'InterPodAffinity', twoKinds, went(app('web')), false],
  ['a pod that avoided everyone goes', 'InterPodAffinity', {}, went(pod('shy', far({ topologyKey: host, labelSelector: {} }))), true],
  ['a peer comes', 'InterPodAffinity', near({ topologyKey: host, ...of({ app: 'web' }) }), came(app('web')), true],
  ['a peer goes', 'InterPodAffinity', near({ topologyKey: host, ...of({ app: 'web' }) }), went(app('web')), false],
  ['a pod becomes a peer', 'InterPodAffinity', near({ topologyKey: host, ...of({ app: 'web' }) }), relabelled({}, { app: 'web' }), true],
  ['a peer is one no more', 'InterPodAffinity', near({ topologyKey: host, ...of({ app: 'web' }) }), relabelled({ app: 'web' }, {}), false],
  ['a node comes for who avoids', 'InterPodAffinity', twoKinds, added(node('n')), true],
  ['a node comes for who is avoided', 'InterPodAffinity', {}, added(node('n')), false],
  ['a node without the key comes', 'InterPodAffinity', near({ topologyKey: zone, ...of({ app: 'web' }) }), added(node('n')), false],
  ['a node moves', 'InterPodAffinity', near({ topologyKey: zone, ...of({ app: 'web' }) }), relabelledNode({}, { [zone]: 'a' }), true],
  ['any taint changes', 'InterPodAffinity', {}, tainted({}, { taints: [taint] }), true],
  ['one that counts comes', 'PodTopologySpread', spread(), came(app('web')), true],
  ['one that does not comes', 'PodTopologySpread', spread(), came(app('db')), false],
  ['a node without the key comes', 'PodTopologySpread', spread(), added(node('n')), false],
  ['a node gets the key', 'PodTopologySpread', spread(), relabelledNode({}, { [zone]: 'a' }), true],
  ['a node gets another label', 'PodTopologySpread', spread(), relabelledNode({ [zone]: 'a' }, { [zone]: 'a', disk: 'ssd' }), false],
  ['a toleration counts', 'PodTopologySpread', spread({ nodeTaintsPolicy: 'Honor' }), updated({ tolerations: [{}] }, {}), true],
  ['a toleration does not count', 'PodTopologySpread', spread(), updated({ tolerations: [{}] }, {}), false],
  ['a cordon is lifted', 'NodeUnschedulable', {}, tainted({}, { unschedulable: true }), true],
  ['a taint goes', 'NodeUnschedulable', {}, tainted({}, { taints: [taint] }), false],
  [
    'the pod tolerates cordons now',
    'NodeUnschedulable',
    { tolerations: [{ operator: 'Exists' }] },
    updated({ tolerations: [{ operator: 'Exists' }] }, {}),
    true,
  ],
  ['the taint goes', 'TaintToleration', {}, tainted({}, { taints: [taint] }), true],
  ['the node was open already', 'TaintToleration', {}, tainted({}, {}), false],
  ['the label comes', 'NodeAffinity', { nodeSelector: { disk: 'ssd' } }, relabelledNode({}, { disk: 'ssd' }), true],
  [
    'the label was there',
    'NodeAffinity',
    { nodeSelector: { disk: 'ssd' } },
    relabelledNode({ disk: 'ssd' }, { disk: 'ssd', a: 'b' }),
    false,
  ],
  ['a node grows', 'NodeResourcesFit', { requests: { cpu: '2' } }, resized('1', '2'), true],
  ['a node stays too small', 'NodeResourcesFit', { requests: { cpu: '4' } }, resized('1', '2'), false],
  ['a node shrinks', 'NodeResourcesFit', { requests: { cpu: '2' } }, resized('4', '2'), false],
  ['its own claim comes', 'VolumeBinding', claims('data'), stored('PersistentVolumeClaimAdd', claim('data')), true],
  ['a claim of another comes', 'VolumeBinding', claims('data'), stored('PersistentVolumeClaimAdd', claim('data', 'other')), false],
  ['a volume comes', 'VolumeBinding', claims('data'), stored('PersistentVolumeAdd', {}), true],
  ['a node allows more volumes', 'NodeVolumeLimits', claims('data'), stored('CSINodeUpdate', csiNode(2), csiNode(1)), true],
  ['a node allows fewer volumes', 'NodeVolumeLimits', claims('data'), stored('CSINodeUpdate', csiNode(1), csiNode(2)), false],
  ['a volume is detached', 'NodeVolumeLimits', claims('data'), stored('VolumeAttachmentDelete', {}), true],
  ['the user of the claim goes', 'VolumeRestrictions', claims('data'), went(pod('u', claims('data'))), true],
]

describe('a rejected pod', () => {
  it.each(cases)('%s (%s)', (_, plugin, spec, event, wakes) => {
    const hint = new TestCluster([]).profile.hints.get(plugin)?.get(event.kind)
    expect(hint?.(new PodInfo(pod('p', spec, { labels: { app: 'web' } })), event) ?? false).toBe(wakes)
  })
})

it('requeues a nominated pod when its own node becomes too small for it', () => {
  const hint = new TestCluster([]).profile.hints.get('NodeResourcesFit')?.get('NodeUpdateNodeAllocatable')
  const nominated = new PodInfo({ ...pod('p', { requests: { cpu: '3' } }), status: { nominatedNodeName: 'n' } })
  const shrinks = (name: string, cpu: string) =>
    hint?.(nominated, { kind: 'NodeUpdateNodeAllocatable', node: node(name, { allocatable: { cpu } }), old: node(name) })
  expect([shrinks('n', '2'), shrinks('n', '3'), shrinks('other', '2')]).toEqual([true, false, false])
})
