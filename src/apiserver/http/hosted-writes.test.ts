import { expect, it } from 'vitest'
import { HostedWrites } from './hosted-writes.js'

const turn = () => new Promise((resolve) => setImmediate(resolve))

function limited(gone = new AbortController()) {
  const sent = []
  const transport = new HostedWrites(gone.signal).limit({ request: async ({ path }) => sent.push(path) })
  const writes = Array.from({ length: 40 }, (_, i) => transport.request({ method: 'POST', path: `/pods/${i}` }))
  return { sent, transport, writes }
}

it('spreads a burst of writes over several turns, in order', async () => {
  const { sent, writes } = limited()
  await turn()
  expect(sent.length).toBeLessThan(20)
  await Promise.all(writes)
  expect(sent).toEqual(writes.map((_, i) => `/pods/${i}`))
})

it('lets reads and Lease renewals overtake the burst', async () => {
  const { sent, transport, writes } = limited()
  const lease = '/apis/coordination.k8s.io/v1/namespaces/kube-system/leases/kube-scheduler'
  await Promise.all([transport.request({ method: 'PUT', path: lease }), transport.request({ method: 'GET', path: '/nodes' })])
  expect(sent.slice(0, 2)).toEqual([lease, '/nodes'])
  await Promise.all(writes)
})

it('does not pass waiting writes to a server that has stopped', async () => {
  const gone = new AbortController()
  const { sent, writes } = limited(gone)
  gone.abort()
  const outcomes = await Promise.allSettled(writes)
  expect(sent).toHaveLength(8)
  expect(outcomes.filter(({ status }) => status === 'rejected')).toHaveLength(32)
})
