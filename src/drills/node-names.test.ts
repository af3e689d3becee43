import { expect, test } from 'vitest'
import { capabilitiesOf } from '../local/capabilities.js'
import type { LocalCluster } from '../local/cluster.js'
import type { DrillContext } from './drill.js'
import { drills } from './drills.js'
import { whyUnfit } from './fit.js'
import { nodeNamesOf, withNodeNames } from './node-names.js'
import { drillNamed } from './session.js'

const kindNames = { controlPlanes: ['kind-control-plane', 'kind-control-plane2'], workers: ['kind-worker'] }

test('no drill shows a node or an address of another lab', () => {
  const texts = drills.map((drill) => JSON.stringify(withNodeNames(drill, nodeNamesOf(kindNames))))
  expect(texts.filter((text) => /\b(cp|worker|etcd)-\d|10\.89\./.test(text))).toEqual([])
})

test.each([
  ['doorbell', 'kind-worker'],
  ['homecoming', 'kind-worker'],
  ['yearend', 'kind-control-plane'],
])("%s fits a lab with kind's names, and works on %s", async (id, expected) => {
  const node = (name: string): never => {
    throw new Error(`reached ${name}`)
  }
  const cluster = { ...kindNames, capabilities: capabilitiesOf.hosts, state: {}, nodes: [], node } as unknown as LocalCluster
  const drill = withNodeNames(drillNamed(id), nodeNamesOf(cluster))
  expect(whyUnfit(drill, cluster)).toBeUndefined()
  expect(drill.complaint).toContain(expected)
  await expect(drill.inject({ cluster, notes: new Map() } as unknown as DrillContext)).rejects.toThrow(`reached ${expected}`)
})
