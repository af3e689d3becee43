import { expect, test } from 'vitest'
import { VirtualClock } from '../../base/virtual-clock.js'
import type { EtcdMember, EtcdMembers } from '../../storage/etcd/members.js'
import { addMember } from './membership.js'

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
