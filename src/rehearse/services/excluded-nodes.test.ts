import { expect, test } from 'vitest'
import { Inventory } from '../inventory.js'
import { scenariosOf } from '../scenarios.js'
import { app, budget, node, play, service, spread } from '../testdata/clusters.js'
import { scenario, workload } from '../testdata/results.js'
import { withExcludedNodes } from './excluded-nodes.js'

const prefix = 'service.beta.kubernetes.io/aws-load-balancer-'
const inPool = (name: string, pool = 'main') => node(name, { 'eks.amazonaws.com/nodegroup': pool })
function balancer(spec = {}, annotations = {}) {
  const { metadata, ...rest } = service('web', { type: 'LoadBalancer', externalTrafficPolicy: 'Local', ...spec })
  return { ...rest, metadata: { ...metadata, annotations } }
}

function resultOf({ spec, annotations, settings, secondPool, kind = 'ReplicaSet', ready = 'True', before = {} }) {
  const nodes = [inPool('a1'), inPool('b1', secondPool)]
  const pods = ['a1', 'b1'].map((nodeName) => ({
    ...app('web', { kind: 'Pod', nodeName }),
    metadata: {
      namespace: 'default',
      name: nodeName,
      labels: { 'k8s-app': 'web' },
      ownerReferences: [{ kind, name: 'web', controller: true }],
    },
    status: { conditions: [{ type: 'Ready', status: ready }] },
  }))
  const scenarios = scenariosOf({ lose: [], drain: [], upgrade: ['all'], ...settings }, nodes)
  const results = [scenario('upgrade all', [workload('web', 'degraded', { kind, namespace: 'default', ...before })])]
  const start = { inventory: new Inventory([...nodes, ...pods]), services: [balancer(spec, annotations)] }
  return withExcludedNodes(results, scenarios, start)[0].workloads[0]
}

test.each([
  [{}, 'interrupted'],
  [{ annotations: { [`${prefix}nlb-target-type`]: 'instance' } }, 'interrupted'],
  [{ annotations: { [`${prefix}nlb-target-type`]: 'ip' } }, 'degraded'],
  [{ annotations: { [`${prefix}type`]: 'nlb-ip' } }, 'degraded'],
  [{ spec: { externalTrafficPolicy: 'Cluster' } }, 'degraded'],
  [{ spec: { type: 'NodePort' } }, 'degraded'],
  [{ kind: 'DaemonSet' }, 'degraded'],
  [{ ready: 'False' }, 'degraded'],
  [{ secondPool: 'other' }, 'degraded'],
  [{ settings: { provider: 'gke' } }, 'degraded'],
  [{ settings: { maxSurge: '0' } }, 'degraded'],
  [{ before: { outcome: 'down' } }, 'down'],
])('with %j, the pods behind a load balancer are %s', (options, outcome) => {
  expect(resultOf(options).outcome).toBe(outcome)
})

test('a proof of other advice does not extend to the load balancer', () => {
  const { fix } = resultOf({ before: { outcome: 'interrupted', fix: 'Add a budget.', fixId: 'web' } })
  expect(fix).toMatch(/^Add a budget\. Use a load balancer .* not proven\.$/)
})

test('EKS interrupts a Service with local traffic, although its budget holds', async () => {
  const cluster = [
    inPool('a1'),
    inPool('b1'),
    app('web', { replicas: 2, ...spread('web') }),
    budget('web', { maxUnavailable: 1 }),
    balancer(),
  ]
  expect((await play(cluster, { upgrade: ['all'] })).of.web).toMatchObject({
    outcome: 'interrupted',
    replicas: { fewest: 1 },
    reason: expect.stringContaining('removes all old nodes of pool main from load balancers'),
  })
})
