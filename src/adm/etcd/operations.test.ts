import { expect, it, vi } from 'vitest'
import { changeMembers, defragment, disarm, findMember, moveLeader } from './operations.js'
import { situation, url, urls } from './testdata/model/situations.js'

const withStatus = (fields) => (client) => ({ status: async () => ({ ...(await client.status()), ...fields }) })
const unstarted = (s) => s.on('a').survey.io.members(urls('a')).addLearner('https://e:2380')

/** Records these calls to every member. A call fails on the hosts in `failing`. */
function recording(s, shell, methods, failing = '') {
  const calls = []
  for (const name of 'abcde') {
    const record = (method) => async (argument) => {
      calls.push([name, method, argument].filter((each) => each !== undefined))
      if (failing.includes(name)) throw new Error('rejected')
    }
    s.patch(shell, name, () => Object.fromEntries(methods.map((method) => [method, record(method)])))
  }
  return { survey: shell.survey, calls }
}

it.each([
  ['keeps the history', undefined, undefined, []],
  ['keeps the history during another alarm', 'CORRUPT', undefined, []],
  ['compacts a full database', 'NOSPACE', undefined, [2, 3, 4]],
  ['compacts on request', undefined, { compacts: true }, [2, 3, 4]],
])('defragments the leader last, and %s', async (_, alarm, options, revisions) => {
  const s = await situation()
  await unstarted(s)
  if (alarm) s.raise('a', alarm)
  const { survey, calls } = recording(s, s.patch(s.on('a'), 'b', withStatus({ revision: 2 })), ['compact', 'defragment'])
  const done = vi.fn()
  expect(await defragment(survey, done, options)).toBe(0)
  expect(done.mock.calls).toEqual('bca'.split('').map((name) => [name, { beforeBytes: 2, afterBytes: 2 }]))
  expect(calls).toEqual(
    'bca'.split('').flatMap((name, at) => [...(revisions[at] ? [[name, 'compact', revisions[at]]] : []), [name, 'defragment']]),
  )
})

it('counts the members that it cannot defragment', async () => {
  const s = await situation()
  s.off('c')
  const done = vi.fn()
  expect(await defragment(recording(s, s.on('a'), ['defragment'], 'b').survey, done)).toBe(2)
  expect(done.mock.calls.slice(0, 2)).toEqual([
    ['b', { fault: 'rejected' }],
    ['c', { fault: `${url('c')}: connection refused` }],
  ])
})

it.each([
  [undefined, 'c', true],
  ['b', 'b', true],
  ['a', 'a', false],
])('moves the leadership to %s', async (target, to, isMoved) => {
  const s = await situation()
  const { survey, calls } = recording(s, s.patch(s.on('b'), 'b', withStatus({ raftAppliedIndex: 0 })), ['moveLeader'])
  expect(await moveLeader(target, survey)).toEqual({ from: 'a', to })
  expect(calls).toEqual(isMoved ? [['a', 'moveLeader', s.world.host(to).disk.memberId]] : [])
})

it.each([
  ['a', '', undefined, 'NoFollower', 'the only member'],
  ['abc', 'c', 'c', 'NoFollower', 'to c: the new leader'],
  ['abc', '', 'x', 'TargetUnknown', 'no etcd member matches'],
  ['abc', 'bc', undefined, 'NoQuorum', 'because it has lost quorum'],
])('among %s without "%s", cannot move the leadership to %s', async (members, lost, target, code, text) => {
  const s = await situation({ members })
  s.off(lost)
  await expect(moveLeader(target, s.on('a').survey)).rejects.toMatchObject({ code, message: expect.stringContaining(text) })
})

it('moves the leadership to no learner, and to no follower without a leader', async () => {
  const s = await situation()
  await s.interrupt('c', 'promote', (shell) => shell.rejoin())
  await expect(moveLeader(undefined, s.patch(s.on('a'), 'b', withStatus({ leaderId: '0' })).survey)).rejects.toThrow('leadership: the new')
})

it('disarms each alarm through the first voter that accepts it', async () => {
  const s = await situation()
  const disarmed = async (failing) => {
    const { survey, calls } = recording(s, s.on('a'), ['disarm'], failing)
    return [(await disarm(survey)).length, calls.map(([name, , { alarm }]) => `${name} ${alarm}`)]
  }
  expect(await disarmed('')).toEqual([0, []])
  s.raise('a', 'NOSPACE')
  s.raise('a', 'CORRUPT')
  s.off('c')
  expect(await disarmed('a')).toEqual([2, ['a NOSPACE', 'b NOSPACE', 'b CORRUPT']])
  const message = `cannot disarm the etcd alarms:\n  ${url('a')}: rejected\n  ${url('b')}: rejected`
  await expect(disarmed('ab')).rejects.toMatchObject({ code: 'EtcdRefused', message })
  s.off('b')
  await expect(disarmed('')).rejects.toMatchObject({ code: 'NoQuorum' })
})

it('has nothing to disarm without a quorum and an alarm', async () => {
  const s = await situation()
  s.off('bc')
  expect(await disarm(s.on('a').survey)).toEqual([])
})

it('changes the members of the current cluster, through its working voters', async () => {
  const s = await situation()
  await s.recoverOnC()
  await s.interrupt('b', 'promote', (shell) => shell.rejoin())
  const { survey } = s.on('a')
  const close = vi.fn()
  const members = vi.spyOn(survey.io, 'members').mockReturnValue({ close })
  expect(await changeMembers(survey, async (_, known) => known.map(({ name }) => name))).toEqual(['b', 'c'])
  expect([members.mock.calls, close.mock.calls.length]).toEqual([[[urls('c')]], 1])
})

it('changes no member without a quorum', async () => {
  const s = await situation()
  s.off('bc')
  await expect(changeMembers(s.on('a').survey, vi.fn())).rejects.toMatchObject({ code: 'NoQuorum' })
})

const list = [
  { id: '171', name: 'cp-1' },
  { id: '2', name: '' },
  { id: '3', name: '2' },
]

it.each(['cp-1', 'ab', 'AB'])('finds the member %s', (target) => {
  expect(findMember(list, target)).toBe(list[0])
})

it.each([
  ['cp-9', 'TargetUnknown'],
  ['2', 'TargetAmbiguous'],
])('lists the members if it cannot choose %s', (target, code) => {
  const remedy = expect.stringContaining('cp-1 (ab), unstarted (2), 2 (3)')
  expect(() => findMember(list, target)).toThrow(expect.objectContaining({ code, remedy }))
})

it('changes the members although one response was lost', async () => {
  const s = await situation({ members: 'a' })
  let calls = 0
  const shell = s.patch(s.on('a'), 'a', ({ status }) => ({ status: () => (calls++ === 0 ? Promise.reject(new Error('reset')) : status()) }))
  expect(await changeMembers(shell.survey, async (_, known) => known.length)).toBe(1)
})

it('does not wait before a change if the cluster has a quorum', async () => {
  const { survey } = (await situation()).on('a')
  expect(await changeMembers(survey, async () => survey.clock.monotonic())).toBe(0)
})
