import { expect, test } from 'vitest'
import { capabilitiesOf } from '../../local/capabilities.js'
import { curriculum } from '../curriculum.js'
import { examDrills, leftOutOf } from './left-out.js'

const clusterOn = (runtime: 'sim' | 'hosts') => ({
  capabilities: capabilitiesOf[runtime],
  state: {},
  store: { kind: runtime === 'sim' ? 'embedded' : 'stacked' },
  nodes: [],
  controlPlanes: ['cp-1', 'cp-2', 'cp-3'],
  workers: ['worker-1', 'worker-2'],
  processes: ['lb', 'store'],
})
const dns = 'Cluster DNS with CoreDNS'

test('every drill has a topic, so that none is left out silently', () => {
  expect(examDrills.filter(({ id }) => !curriculum.some(({ ids }) => ids.includes(id))).map(({ id }) => id)).toEqual([])
})

test('a simulated cluster leaves out the topics that need a lab, and a lab includes the most', () => {
  const { unfitTopics, clusters, unchosenTopics } = leftOutOf(clusterOn('sim'), ['flashsale'])
  const { unfit, total } = unfitTopics.find(({ topic }) => topic === dns) ?? { total: 0 }
  expect(unfit).toBe(total)
  expect(unfitTopics.map(({ topic }) => topic)).not.toContain('NetworkPolicies')
  expect(clusters[0]?.command).toBe('quorate up NAME --driver docker')
  expect(unchosenTopics.filter((topic) => [dns, 'Autoscaling', 'NetworkPolicies'].includes(topic))).toEqual(['NetworkPolicies'])
})

test('a lab leaves out the drills that need simulated workers', () => {
  const { unfitTopics, clusters } = leftOutOf(clusterOn('hosts'), [])
  expect(unfitTopics.map(({ topic }) => topic)).not.toContain(dns)
  expect(clusters.map(({ command }) => command)).toContain('quorate up NAME')
})
