import { afterEach, expect, it, vi } from 'vitest'
import { VirtualClock } from '../../base/virtual-clock.js'
import { MemberClient } from '../../storage/etcd/member-client.js'
import { cluster, urlOf } from '../../storage/etcd/fence/testdata/views.js'
import { assertQuorumLost, contactMembers, knownUrls, type ReachedMember, replacementFor } from './survivors.js'

afterEach(() => void vi.restoreAllMocks())

const members = [{ id: '1' }, { id: '2' }, { id: '3' }, { id: '4', isLearner: true }]
const member = (memberId: string, status = {}) =>
  ({
    name: memberId,
    url: '',
    status: { memberId, clusterId: '7', leaderId: '0', ...status },
    view: { members },
  }) as unknown as ReachedMember
const check = (reached: ReachedMember[], error: string) => () => assertQuorumLost({ reached, unreached: [{ url: '', error }] }, () => '')

it.each([
  ['no member responds', []],
  ['a minority responds', [member('1')]],
  ['one member responds at two URLs', [member('1'), member('1')]],
  ['a member gives no member list', [{ ...member('4'), view: undefined }]],
  ['the second member is a learner', [member('1'), member('4')]],
  ['the second member belongs to another cluster', [member('1'), member('2', { clusterId: '8' })]],
])('takes quorum for lost if %s', (_, reached) => {
  expect(check(reached, 'connect ECONNREFUSED')).not.toThrow()
})

it.each([
  ['a member has a leader', [member('1', { leaderId: '2' })], '', 'ClusterAlive'],
  ['a majority is electing a leader', [member('1'), member('2')], '', 'ClusterAlive'],
  ['a member fails the TLS handshake', [member('1')], 'certificate has expired', 'EtcdUnreachable'],
])('does not take quorum for lost if %s', (_, reached, error, code) => {
  expect(check(reached, error)).toThrow(expect.objectContaining({ code }))
})

it('knows the endpoints and the members whose data is on this machine', () => {
  const directories = ['b', 'c'].map((host) => ({ dataDir: 'missing', clientUrl: urlOf(host) }))
  expect(knownUrls({ survey: { access: { endpoints: ['a', 'b'].map(urlOf) } }, directories })).toEqual(['a', 'b', 'c'].map(urlOf))
})

/** Each member reports the next of its leaders, or fails if none is left. */
function contact(hosts, views, leaders, { hasQuorum = true } = {}) {
  const reply = (value) => (value ? Promise.resolve(value) : Promise.reject(new Error('no response')))
  const viewOf = (client) => views.find(({ url }) => url === client.url)
  vi.spyOn(MemberClient.prototype, 'status').mockImplementation(function () {
    const leaderId = leaders[new URL(this.url).hostname]?.shift()
    return reply(leaderId && { clusterId: viewOf(this)?.clusterId, memberId: viewOf(this)?.memberId, leaderId })
  })
  vi.spyOn(MemberClient.prototype, 'view').mockImplementation(function () {
    return reply(viewOf(this))
  })
  vi.spyOn(MemberClient.prototype, 'prove').mockImplementation(() => reply(hasQuorum))
  return contactMembers([...hosts].map(urlOf), { access: {}, clock: new VirtualClock() })
}

it('contacts each member once, including those that the others list', async () => {
  const close = vi.spyOn(MemberClient.prototype, 'close')
  const { reached, unreached } = await contact('ad', cluster('1', 'ba', { lists: 'cba' }), { a: ['0'], b: ['0'], d: ['0'] })
  expect(reached.map(({ name }) => name).toSorted()).toEqual(['a', 'b', urlOf('d')])
  expect(unreached).toEqual([{ url: urlOf('c'), error: expect.stringContaining('no response') }])
  expect(close).toHaveBeenCalledTimes(4)
})

it.each([
  { reported: ['9', '0'], hasQuorum: true, leaderId: '9' },
  { reported: ['9', '0'], hasQuorum: false, leaderId: '0' },
  { reported: ['9'], hasQuorum: false, leaderId: '9' },
  { reported: ['0', '9'], hasQuorum: false, leaderId: '0' },
])('queries a member with a leader again only if its read fails: %j', async ({ reported, hasQuorum, leaderId }) => {
  const { reached } = await contact('a', cluster('1', 'a'), { a: [...reported] }, { hasQuorum })
  expect(reached).toMatchObject([{ status: { leaderId } }])
})

it('finds the successor of a member among the contacts', async () => {
  const views = [...cluster('1', 'a', { lists: 'abc' }), ...cluster('2', 'c')]
  const contacts = await contact('ad', views, { a: ['0'], c: ['0'], d: ['0'] })
  const successors = contacts.reached.map((each) => [each.name, replacementFor(each, contacts)?.endpoint])
  expect(Object.fromEntries(successors)).toEqual({ a: urlOf('c') })
})
