import { expect, it } from 'vitest'
import type { Power } from '../model.js'
import { stackedPicture } from '../testdata/stacked-picture.js'
import { detailsOf } from './details.js'

function predicted(name: string, powers: Readonly<Record<string, Power>> = {}) {
  const { prediction } = detailsOf({ kind: name.startsWith('zone') ? 'Zone' : 'Node', namespace: '', name }, stackedPicture(powers))
  return prediction?.flatMap(({ lines }) => lines.map((line) => [`${line.tone}:`, line.name, line.text].filter(Boolean).join(' ')))
}

it("predicts that the cluster recovers if it keeps its quorum, and counts the API's own Service", () => {
  expect(predicted('zone-a')).toEqual([
    expect.stringContaining('warning: The cluster tolerates no more'),
    'good: No leader would change.',
    'warning: default/kubernetes would keep 2 of 3 endpoints.',
    'warning: default/web would keep 2 of 3 endpoints.',
    'good: No budget would lose a pod.',
    'warning: 1 pod would be recreated after eviction, if other nodes have room.',
  ])
})

it('predicts no leaders and no new pods without a quorum, even if the leaders are on another node', () => {
  expect(predicted('zone-a', { 'cp-3': 'off' })).toEqual(
    expect.arrayContaining([
      expect.stringContaining('bad: The control plane is down: etcd has lost quorum'),
      'bad: etcd would have no leader until the control plane is back.',
      'bad: kube-scheduler would have no leader until the control plane is back.',
      'bad: 1 pod would not be recreated until the control plane is back.',
    ]),
  )
})

it("predicts a worker's loss from the control plane's present state", () => {
  expect(predicted('worker-1')).toContain('good: The control plane would not be affected.')
  const lines = predicted('worker-1', { 'cp-1': 'off', 'cp-3': 'off' })
  expect(lines?.[0]).toContain('bad: The control plane is down')
  expect(lines).toContain('bad: 1 pod would not be recreated until the control plane is back.')
})

it('does not count the endpoints on a node that has just failed', () => {
  expect(predicted('worker-1', { 'worker-2': 'off', 'worker-3': 'paused' })).toContain('bad: default/web would have no endpoint left.')
})

it('predicts nothing for a node or zone that is already lost', () => {
  expect(predicted('worker-2', { 'worker-2': 'off' })).toBeUndefined()
  expect(predicted('zone-b', { 'worker-2': 'off' })).toBeDefined()
  expect(predicted('zone-b', { 'worker-2': 'off', 'cp-2': 'off' })).toBeUndefined()
})
