import { createServer } from 'node:http'
import { expect, it, onTestFinished } from 'vitest'
import { currentState, fenceText, quorumText, surveyCluster } from './cluster-state.js'
import { checkMembers } from './member-checks.js'
import { situation, url, urls } from './testdata/model/situations.js'

const withStatus = (fields) => (client) => ({ status: async () => ({ ...(await client.status()), ...fields }) })
const fence = { clusterId: '1', members: ['a', 'b'], hasQuorum: true, replacedBy: url('c') }

it('describes each member, sorted by name', async () => {
  const s = await situation({ members: 'abcde' })
  await s.on('a').rejoin()
  s.off('c')
  const shell = s.patch(s.on('b'), 'b', withStatus({ raftIndex: 1, raftAppliedIndex: 1, version: '3.7.0' }))
  const state = await surveyCluster(s.patch(shell, 'd', withStatus({ leaderId: '0', quotaBytes: 9, raftAppliedIndex: 99 })).survey)
  const { index } = s.state('a')
  const common = { id: expect.stringMatching(/^[\da-f]+$/), dbSizeBytes: 2, dbSizeInUseBytes: 1, raftTerm: 1, version: undefined }
  const running = (name, fields) => ({
    ...common,
    name,
    endpoints: urls(name),
    role: 'follower',
    healthy: true,
    quotaBytes: 8,
    raftIndex: index,
    lag: 0,
    ...fields,
  })
  expect(state).toStrictEqual({
    clusterId: '1',
    leader: 'a',
    quorum: { voters: 5, needed: 3, healthy: 3, margin: 0 },
    alarms: [],
    members: [
      running('a', { role: 'leader' }),
      running('b', { raftIndex: 1, lag: index - 1, version: '3.7.0' }),
      { id: common.id, name: 'c', endpoints: urls('c'), role: 'unknown', healthy: false, fault: `${url('c')}: connection refused` },
      running('d', { healthy: false, fault: 'the member has no leader', quotaBytes: 9 }),
      running('e'),
    ],
  })
})

it.each([
  ['abc', '', 'Quorum: 3 of 3 voting members healthy, 2 needed. etcd can tolerate 1 member failure.'],
  ['abcde', '', 'Quorum: 5 of 5 voting members healthy, 3 needed. etcd can tolerate 2 member failures.'],
  ['a', '', 'Quorum: 1 of 1 voting member healthy, 1 needed. etcd cannot tolerate a member failure.'],
  ['abc', 'bc', 'No quorum: 1 of 3 members running but without a leader, 2 needed. etcd cannot accept writes.'],
])('sums up the members %s without "%s"', async (members, lost, text) => {
  const s = await situation({ members })
  s.off(lost)
  const state = await surveyCluster(s.on('a').survey)
  expect([quorumText(state), 'leader' in state]).toEqual([text, lost === ''])
})

it('counts the healthy members if too few are in reach, although they have a leader', async () => {
  const s = await situation()
  s.world.host('b').isUntrusted = true
  s.off('c')
  expect(quorumText(await surveyCluster(s.on('a').survey))).toMatch(/^No quorum: 1 of 3 voting members healthy/)
})

it('says why a member is missing', async () => {
  const s = await situation({ members: 'abcde' })
  await s.interrupt('e', 'start with a=https://a:2380,b=https://b:2380,c=https://c:2380,d=https://d:2380,e=https://e:2380', (shell) =>
    shell.rejoin(),
  )
  s.reinstall('d')
  const state = await surveyCluster(s.on('a').survey)
  expect(state.members.map(({ fault }) => fault)).toEqual([
    'the member has never started',
    undefined,
    undefined,
    undefined,
    'a separate cluster with the ID 4 responds at its URL',
  ])
  expect(quorumText(state)).toContain('split into 2 clusters, one on a, b, c and one on d')
  expect((await checkMembers(s.on('a').survey)).checks[0]).toEqual({
    member: 'unstarted',
    endpoint: 'https://e:2380',
    health: false,
    error: 'the member has never started',
  })
})

it('shows a fence from both sides, and a split only where the endpoints have one', async () => {
  const s = await situation()
  await s.recoverOnC()
  const [old, current] = [await surveyCluster(s.on('a').survey), await surveyCluster(s.on('c').survey)]
  expect([old.fenced, current.fenced]).toEqual([true, false].map((isAtEndpoint) => [{ ...fence, isAtEndpoint }]))
  expect([old.leader, old.split.map(({ isReplaced }) => isReplaced), current.split]).toEqual(['c', [false, true], undefined])
  expect(quorumText(current)).toMatch(/^Quorum/)
  expect(fenceText(old.fenced[0])).toMatch(/^FENCED a, b: .*rejoin --endpoints https:\/\/c:2379.*unfence/)
})

it('does not call a fenced cluster usable while its successor is silent', async () => {
  const s = await situation()
  await s.recoverOnC()
  s.off('c')
  expect(quorumText(await surveyCluster(s.on('a').survey))).toMatch(/^Fenced: 2 of 3/)
  expect((await surveyCluster(s.on('c').survey)).fenced).toMatchObject([fence])
  await expect(currentState(s.on('a').survey)).rejects.toMatchObject({ code: 'NodeFenced' })
})

it('fails if no member returns its list', async () => {
  const s = await situation()
  const reject = () => Promise.reject(new Error('rejected'))
  const learner = s.patch(s.on('a', { endpoints: 'a' }), 'a', () => ({ view: reject, members: reject }))
  await expect(surveyCluster(learner.survey)).rejects.toMatchObject({ code: 'EtcdUnreachable' })
  s.off('abc')
  await expect(surveyCluster(s.on('a').survey)).rejects.toMatchObject({ code: 'EtcdUnreachable' })
})

it('prefers the advertised URL of a member, and otherwise reads its quota at the endpoint', async () => {
  const server = createServer((_, response) => response.end('etcd_server_quota_backend_bytes 77\n')).listen(0, '127.0.0.1')
  onTestFinished(() => server.close())
  await new Promise((resolve) => server.once('listening', resolve))
  const alias = `http://127.0.0.1:${server.address().port}`
  const s = await situation()
  const { survey } = s.on('a', { endpoints: 'a' })
  const { member } = survey.io
  const viaAlias = (direct, quotaBytes) => ({
    ...survey,
    access: { endpoints: [alias] },
    io: {
      member: (each) => (each === alias ? { ...member(url('a')), ...withStatus({ quotaBytes })(member(url('a'))) } : member(direct(each))),
    },
  })
  const { members } = await currentState(viaAlias((each) => each))
  expect(members.map(({ contact }) => contact.url)).toEqual(urls('abc'))
  const tunneled = (quotaBytes) => surveyCluster(viaAlias((each) => each.replace('//a', '//gone'), quotaBytes))
  expect([(await tunneled()).members[0], (await tunneled(5)).members[0]]).toMatchObject([
    { healthy: true, quotaBytes: 77 },
    { quotaBytes: 5 },
  ])
})

it('checks each member with a read', async () => {
  const s = await situation({ members: 'abcde' })
  s.off('c')
  const shell = s.patch(s.on('a'), 'b', () => ({ prove: () => Promise.reject(new Error('timed out')) }))
  const { checks, fenced } = await checkMembers(s.patch(shell, 'a', () => ({ prove: () => shell.survey.clock.sleep(1) })).survey)
  expect(fenced).toEqual([])
  expect(checks.slice(0, 3)).toEqual([
    { member: 'a', endpoint: url('a'), health: true, tookMs: 60_000 },
    { member: 'b', endpoint: url('b'), health: false, error: 'timed out' },
    { member: 'c', endpoint: url('c'), health: false, error: `${url('c')}: connection refused` },
  ])
})

it.each([
  ['a', '', { c: true, a: false, b: false }],
  ['c', '', { c: true }],
  ['a', 'c', { a: false, b: false, c: false }],
])('on %s without "%s", fails the fenced members that it would use', async (host, lost, expected) => {
  const s = await situation()
  await s.recoverOnC()
  s.off(lost)
  const { checks, fenced } = await checkMembers(s.on(host).survey)
  expect([checks.map(({ member, health }) => [member, health]), fenced]).toMatchObject([Object.entries(expected), [fence]])
})
