import { describe, expect, it } from 'vitest'
import { VirtualClock } from '../../../base/virtual-clock.js'
import { restClient } from '../../../client/rest-client.js'
import { defaultCluster } from '../../config/defaults.js'
import { runPhases } from '../phase.js'
import type { JoinContext } from './context.js'
import { spreadDnsPhase } from './spread-dns.js'

const conditions = (isReady: boolean) => ({ conditions: [{ type: 'Ready', status: isReady ? 'True' : 'False' }] })
const replica = (name: string, nodeName?: string, isReady = true) => ({
  metadata: { name, ownerReferences: [{ kind: 'ReplicaSet' }] },
  spec: { nodeName },
  status: conditions(isReady),
})
const together = [replica('b', 'cp-1'), replica('a', 'cp-1')]
const readyNode = { metadata: { name: 'cp-2' }, status: conditions(true) }
const taintedNode = { ...readyNode, spec: { taints: [{ key: 'node.kubernetes.io/not-ready', effect: 'NoSchedule' }] } }

/** Runs the phase against an API that answers with `items`, and with each of `nodes` in turn. */
async function joinWith(items: readonly object[], nodes: object[] = [readyNode], status = 200) {
  const deleted: string[] = []
  const lines: string[] = []
  const client = restClient({
    async request({ method, path }) {
      if (method === 'DELETE') deleted.push(path.split('?')[0]?.split('/').at(-1) ?? '')
      const body = path.includes('/nodes/') ? (nodes.length > 1 ? nodes.shift() : nodes[0]) : { metadata: {}, items }
      return { status, headers: { 'content-type': 'application/json' }, body: new TextEncoder().encode(JSON.stringify(body)) }
    },
    stream: () => Promise.reject(new Error('unexpected stream')),
    close: async () => undefined,
  })
  const clock = new VirtualClock()
  const context = {
    join: { controlPlane: {}, nodeRegistration: { name: 'cp-2' } },
    clock,
    admin: async () => client,
    configuration: async () => defaultCluster({}),
    print: (line: string) => lines.push(line),
  } as unknown as JoinContext
  await Promise.all([runPhases([spreadDnsPhase], context), clock.advance(60_000)])
  return { deleted, printed: lines.join('\n') }
}

describe('a control plane node that joins', () => {
  it('deletes one CoreDNS replica when all share a node, as soon as the new node accepts pods', async () => {
    expect((await joinWith(together, [taintedNode, readyNode])).deleted).toEqual(['a'])
  })

  it('leaves replicas alone that are spread, unscheduled or the only one', async () => {
    for (const items of [[replica('a', 'cp-1'), replica('b', 'worker-1')], [replica('a'), replica('b')], [replica('a', 'cp-1')], []])
      expect(await joinWith(items)).toEqual({ deleted: [], printed: '' })
  })

  it('only warns if the node stays tainted, no other replica is ready, or the API denies the request', async () => {
    const warned = { deleted: [], printed: expect.stringMatching(/WARNING.*kubectl rollout restart/s) }
    expect(await joinWith(together, [taintedNode])).toEqual(warned)
    expect(await joinWith([replica('a', 'cp-1'), replica('b', 'cp-1', false)])).toEqual(warned)
    expect(await joinWith(together, [readyNode], 403)).toEqual(warned)
  })
})
