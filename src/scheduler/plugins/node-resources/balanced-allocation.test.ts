import { expect, it } from 'vitest'
import { PodInfo } from '../../cache/pod-info.js'
import { TestCluster } from '../../testdata/cluster.js'
import { node, pod } from '../../testdata/scheduler.js'
import { balancedAllocation } from './balanced-allocation.js'
import { nodeResourcesFit } from './fit.js'

const noDevices = { classOf: () => undefined, counter: () => undefined }

it('scores the change in balance that the pod causes', () => {
  const cluster = new TestCluster([node('lopsided'), node('empty')])
  cluster.runs('lopsided', pod('busy', { requests: { cpu: '2' } }))
  const slots = Int32Array.from(['lopsided', 'empty'], (name) => cluster.cache.nodes.slotOf(name) as number)
  const scores = new Float64Array(2)
  balancedAllocation({}, noDevices).score?.(new PodInfo(pod('p', { requests: { memory: '4Gi' } })), slots, cluster.snapshot, scores)
  expect([...scores]).toEqual([87, 62])
})

it('scores by container requests and ignores pod-level requests', () => {
  const cluster = new TestCluster([node('a')])
  const scores = new Float64Array(1)
  const whole = pod('p', { requests: { cpu: '1', memory: '2Gi' }, resources: { requests: { cpu: '3', memory: '6Gi' } } })
  nodeResourcesFit({}, noDevices).score?.(
    new PodInfo(whole),
    Int32Array.of(cluster.cache.nodes.slotOf('a') as number),
    cluster.snapshot,
    scores,
  )
  expect(scores[0]).toBe(75)
})

it('counts DRA devices for an extended resource that is not in allocatable (KEP-5004)', () => {
  const gpu = 'example.com/gpu'
  const cluster = new TestCluster([node('counts', { allocatable: { [gpu]: '4' } }), node('has devices')])
  const devices = { ...noDevices, counter: () => () => ({ total: 4, taken: 2 }) }
  const scoringStrategy = { resources: [{ name: gpu }] }
  const slots = Int32Array.from(['counts', 'has devices'], (name) => cluster.cache.nodes.slotOf(name) as number)
  const scores = new Float64Array(2)
  nodeResourcesFit({ scoringStrategy }, devices).score?.(
    new PodInfo(pod('p', { requests: { [gpu]: '1' } })),
    slots,
    cluster.snapshot,
    scores,
  )
  expect([...scores]).toEqual([75, 25])
})
