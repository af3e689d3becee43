import { afterEach, beforeEach, describe, expect, it } from 'vitest'
import type { Node, NodeSpec, Pod, PodSpec } from '../../api/types/core-v1.js'
import { VirtualClock } from '../../base/virtual-clock.js'
import { resources } from '../../client/resources.js'
import { runTestControllers, type TestControllers } from '../testdata/run.js'
import { corednsSpreadController } from './coredns-spread.js'

const labels = { 'k8s-app': 'kube-dns' }
const term = { labelSelector: { matchLabels: labels }, topologyKey: 'kubernetes.io/hostname' }
const affinity = { podAntiAffinity: { preferredDuringSchedulingIgnoredDuringExecution: [{ weight: 100, podAffinityTerm: term }] } }
const conditions = (isReady: boolean) => [{ type: 'Ready', status: isReady ? 'True' : 'False' }]

describe('coredns-spread-controller', () => {
  let clock: VirtualClock
  let running: TestControllers

  async function addNode(name: string, spec: NodeSpec = {}, isReady = true): Promise<void> {
    const nodes = running.client.resource<Node>(resources.nodes)
    const created = await nodes.create({ metadata: { name } })
    const updated = await nodes.update({ ...created, spec })
    await nodes.updateStatus({ ...updated, status: { conditions: conditions(isReady) } })
  }

  async function addReplica(name: string, spec: Partial<PodSpec> = {}, isReady = true): Promise<void> {
    const pods = running.client.resource<Pod>(resources.pods)
    const ownerReferences = [{ apiVersion: 'apps/v1', kind: 'ReplicaSet', name: 'coredns-1', uid: '1', controller: true }]
    const created = await pods.create({
      metadata: { namespace: 'kube-system', name, labels, ownerReferences },
      spec: { nodeName: 'cp-1', affinity, containers: [{ name: 'coredns', image: 'coredns' }], ...spec },
    })
    await pods.updateStatus({ ...created, status: { phase: 'Running', conditions: conditions(isReady) } })
  }

  async function remainingAfter(ms: number): Promise<string[]> {
    await running.settled()
    await clock.advance(ms)
    await running.settled()
    const pods = await running.list<Pod>(resources.pods, 'kube-system')
    return pods.flatMap(({ metadata }) => (metadata.deletionTimestamp ? [] : (metadata.name ?? '')))
  }

  beforeEach(async () => {
    clock = new VirtualClock()
    running = await runTestControllers({ controllers: [corednsSpreadController()], clock })
    await running.client.resource(resources.serviceAccounts).create({ metadata: { namespace: 'kube-system', name: 'default' } })
    await addNode('cp-1')
  })
  afterEach(() => running.stop())

  it('deletes one replica when a second node can run it', async () => {
    await addReplica('a')
    await addReplica('b')
    expect(await remainingAfter(60_000)).toEqual(['a', 'b'])
    await addNode('worker-1')
    expect(await remainingAfter(5_000)).toEqual(['b'])
    await addReplica('c', { nodeName: 'worker-1' })
    expect(await remainingAfter(600_000)).toEqual(['b', 'c'])
  })

  it('ignores nodes that are not Ready, cordoned or tainted', async () => {
    await addReplica('a')
    await addReplica('b')
    await addNode('not-ready', {}, false)
    await addNode('cordoned', { unschedulable: true })
    await addNode('tainted', { taints: [{ key: 'gpu', effect: 'NoSchedule' }] })
    expect(await remainingAfter(60_000)).toEqual(['a', 'b'])
  })

  it.each<[string, Partial<PodSpec>, boolean]>([
    ['the other replica is not ready', {}, false],
    ['the pod has no anti-affinity', { affinity: {} }, true],
    ['no other node matches the node selector', { nodeSelector: { dns: 'yes' } }, true],
  ])('deletes nothing if %s', async (_, spec, isOtherReady) => {
    await addNode('worker-1')
    await addReplica('a', spec)
    await addReplica('b', spec, isOtherReady)
    expect(await remainingAfter(60_000)).toEqual(['a', 'b'])
  })

  it('waits longer each time that the replacement returns to the same node', async () => {
    await addNode('worker-1')
    await addReplica('a')
    await addReplica('b')
    expect(await remainingAfter(5_000)).toEqual(['b'])
    await addReplica('c')
    expect(await remainingAfter(50_000)).toEqual(['b', 'c'])
    expect(await remainingAfter(20_000)).toEqual(['c'])
    await addReplica('d')
    expect(await remainingAfter(110_000)).toEqual(['c', 'd'])
    expect(await remainingAfter(20_000)).toEqual(['d'])
  })
})
