import { expect, test, vi } from 'vitest'
import { VirtualClock } from '../../base/virtual-clock.js'
import type { EtcdMember, EtcdMembers } from '../../storage/etcd/members.js'
import { addMember, memberEndpoints, promoteMember, removeMember } from './membership.js'

const peerUrl = (id: string): string => `https://192.0.2.${id}:2380`
const member = (id: string, name: string): EtcdMember => ({ id, name, peerUrls: [peerUrl(id)], clientUrls: [], isLearner: false })

test('a new member gets the name of a member that joined while it waited', async () => {
  const clock = new VirtualClock()
  const etcd = { list: [member('1', 'cp-1')], accepts: false }
  const members: Partial<EtcdMembers> = {
    list: async () => [...etcd.list],
    addLearner: async () => (etcd.accepts ? member('3', '') : Promise.reject(new Error('too many learner members in cluster'))),
  }
  const added = addMember(members as EtcdMembers, peerUrl('3'), { timeout: '2m0s', clock })
  await clock.advance(1_000)
  // A member can be promoted before it has published its name.
  etcd.list[1] = member('2', '')
  etcd.accepts = true
  await clock.advance(1_000)
  etcd.list[1] = member('2', 'cp-2')
  await clock.advance(1_000)
  expect(await added).toEqual({ own: member('3', ''), others: [member('1', 'cp-1'), member('2', 'cp-2')] })
})

/** Each wait takes a minute, so that a retry loop ends after a few attempts. */
function hurriedClock() {
  let nowMs = 0
  return { monotonic: () => nowMs, sleep: async () => void (nowMs += 60_000) }
}

test('the member of an earlier attempt is used again', async () => {
  const own = { ...member('3', ''), peerUrls: ['https://other:2380', peerUrl('3')] }
  const members = { list: async () => [member('1', 'cp-1'), own] }
  expect(await addMember(members, peerUrl('3'), { timeout: '1s', clock: hurriedClock() })).toEqual({ own, others: [member('1', 'cp-1')] })
})

test('a member that never starts is named at the timeout', async () => {
  const members = { list: async () => [member('2', '')] }
  await expect(addMember(members, peerUrl('3'), { timeout: '2m0s', clock: hurriedClock() })).rejects.toMatchObject({
    code: 'Failed',
    message: expect.stringContaining(peerUrl('2')),
  })
})

test.each([
  ['a learner', [member('1', 'a'), { ...member('3', 'c'), isLearner: true }], 2],
  ['a learner that a lagging member does not list', [member('1', 'a')], 2],
  ['a voter', [{ ...member('1', 'a'), isLearner: true }, member('3', 'c')], 0],
])('%s is promoted as needed', async (_, list, attempts) => {
  const promote = vi.fn().mockRejectedValueOnce(new Error('not in sync')).mockResolvedValue(undefined)
  await promoteMember({ list: async () => list, promote }, '3', '2m0s', hurriedClock())
  expect(promote.mock.calls).toEqual(Array(attempts).fill(['3']))
})

test('a learner gets the whole timeout to catch up', async () => {
  const clock = hurriedClock()
  const promote = async () => clock.monotonic() >= 300_000 || Promise.reject(new Error('not in sync'))
  await expect(promoteMember({ list: async () => [], promote }, '3', '10m0s', clock)).resolves.toBeUndefined()
})

test('a learner that does not catch up is an error', async () => {
  const members = { list: async () => [], promote: () => Promise.reject(new Error('not in sync')) }
  await expect(promoteMember(members, '3', '2m0s', hurriedClock())).rejects.toMatchObject({ code: 'MemberNotPromoted' })
})

test('a removal whose response is lost is not repeated', async () => {
  const list = [member('1', 'a'), member('3', 'c')]
  const remove = vi.fn(async () => list.pop() && Promise.reject(new Error('reset')))
  await removeMember({ list: async () => list, remove }, '3', hurriedClock(), 120_000)
  expect(remove.mock.calls).toEqual([['3']])
})

test.each([
  [undefined, ['one', 'two', 'none']],
  ['two', ['one', 'none']],
])('the endpoints in the API omit the node %s', async (exceptNode, expected) => {
  const pod = (url, spec) => ({ metadata: { annotations: { 'kubeadm.kubernetes.io/etcd.advertise-client-urls': url } }, spec })
  const items = [pod('one', { nodeName: 'one' }), pod('two', { nodeName: 'two' }), pod('none'), { metadata: { annotations: {} } }]
  expect(await memberEndpoints({ resource: () => ({ list: async () => ({ items }) }) }, { exceptNode })).toEqual(expected)
})

test('a change that times out after the deadline is checked once more', async () => {
  const clock = hurriedClock()
  const list = [member('1', 'a'), member('3', 'c')]
  const remove = async () => {
    list.pop()
    await clock.sleep()
    throw new Error('timed out')
  }
  await expect(removeMember({ list: async () => list, remove }, '3', clock)).resolves.toBeUndefined()
})
