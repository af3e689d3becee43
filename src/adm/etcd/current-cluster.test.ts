import { expect, it, vi } from 'vitest'
import { clusterToUse, findAfterElection, findCurrentCluster, hostsOf, unclearError } from './current-cluster.js'
import { restoreWithEtcdctl, wipe } from './testdata/model/events.js'
import { situation, url, urls } from './testdata/model/situations.js'

const summaryOf = (found) => `${found.doubt ?? found.kind} ${found.cluster ? hostsOf(found.cluster).join('') : '-'}`
const leaderless = (client) => ({ status: async () => ({ ...(await client.status()), leaderId: '0' }) })

/** Two clusters that serve, and of which neither has replaced the other. */
async function split(s) {
  await s.recoverOnC({ othersReturn: false })
  s.reinstall('a')
}

it.each([
  ['a healthy cluster', () => undefined, 'a', 'current abc'],
  ['the others, from the data of a stopped member', (s) => s.off('a'), 'a', 'current bc'],
  ['the others, from the flags of a damaged member', (s) => s.damage('c'), 'c', 'current ab'],
  ['nothing, from a damaged first member whose flags name nobody', (s) => s.damage('a'), 'a', 'no-quorum -'],
  ['a minority', (s) => s.off('bc'), 'a', 'no-quorum a'],
  ['a minority behind a partition', (s) => s.partition('a'), 'a', 'no-quorum a'],
  ['the cluster that lists a host which runs another', (s) => s.reinstall('c'), 'a', 'current ab'],
  ['the successor, from a fenced host', (s) => s.recoverOnC(), 'a', 'current c'],
  ['itself, from the recovered host', (s) => s.recoverOnC(), 'c', 'current c'],
  ['a fence, if the successor is silent', (s) => s.recoverOnC().then(() => s.off('c')), 'a', 'fenced ab'],
  ['no quorum, if this host is the silent successor', (s) => s.recoverOnC().then(() => s.damage('c')), 'c', 'no-quorum -'],
  ["a fence, although another cluster runs on the successor's host", (s) => s.recoverOnC().then(() => s.reinstall('c')), 'a', 'fenced ab'],
  ["itself, although another cluster runs on a former member's host", split, 'c', 'current c'],
  [
    'no quorum, if this host has joined the silent successor',
    async (s) => {
      await s.recoverOnC()
      await s.rejoin('a', 'c')
      s.off('ac')
    },
    'a',
    'no-quorum -',
  ],
  [
    'the cluster that has removed this member',
    async (s) => {
      s.partition('a')
      await s.on('b').survey.io.members(urls('b')).remove(s.world.host('a').disk.memberId)
      s.off('a')
      s.partition('')
    },
    'a',
    'current bc',
  ],
  [
    'one cluster, although a member has missed a join',
    async (s) => {
      s.partition('a')
      await s.rejoin('d', 'b')
      s.off('bc')
      s.partition('')
    },
    'd',
    'no-quorum d',
  ],
  [
    'a doubt, if a member fails the TLS handshake',
    (s) => {
      s.world.host('b').isUntrusted = true
      s.off('c')
      s.damage('a')
      s.world.host('a').initialCluster = ['b']
    },
    'a',
    'untrusted -',
  ],
])('finds %s', async (_, prepare, host, expected) => {
  const s = await situation()
  await prepare(s)
  expect(summaryOf(await findCurrentCluster(s.on(host).survey))).toBe(expected)
})

it('asks the other sources only if the own member names no other, and each member once', async () => {
  const s = await situation()
  const { survey } = s.on('a')
  const spies = [vi.spyOn(survey.host, 'storedView'), vi.spyOn(survey.host, 'otherUrls'), vi.spyOn(survey.io, 'member')]
  await findCurrentCluster(survey)
  expect(spies.map(({ mock }) => mock.calls.flat())).toEqual([[], [], urls('abc')])
  expect(spies.map(({ mock }) => mock.calls.length)).toEqual([0, 0, 3])
  wipe(s.world, s.world.host('a'))
  spies[1].mockResolvedValue(urls('b'))
  expect(summaryOf(await findCurrentCluster(survey))).toBe('current bc')
  expect(spies[0]).not.toHaveBeenCalled()
})

it('asks the own member, although the endpoints lack it', async () => {
  const s = await situation()
  const { survey } = s.on('a')
  s.partition('a')
  expect(summaryOf(await findCurrentCluster({ ...survey, access: { endpoints: urls('b') } }))).toBe('no-quorum a')
})

it("reads this host's data if its member is down, although the endpoint responds", async () => {
  const s = await situation()
  s.off('a')
  const { scope } = await findCurrentCluster({ ...s.on('a').survey, access: { endpoints: urls('b') } })
  expect(scope.stored.members).toHaveLength(3)
})

it('takes a cluster that only an additional URL names for a bystander', async () => {
  const s = await situation()
  s.reinstall('e')
  const found = await findCurrentCluster(s.on('e').survey, urls('ad'))
  expect([summaryOf(found), found.bystanders.map(({ node }) => node), found.silent.map((each) => each.url)]).toEqual([
    'current e',
    ['a', 'b', 'c'],
    urls('d'),
  ])
})

it('reports a split unless the user has named one side', async () => {
  const s = await situation()
  await split(s)
  const found = await findCurrentCluster(s.on('a').survey, urls('c'))
  expect(summaryOf(found)).toBe('split a')
  expect(() => clusterToUse(found, {})).toThrow(expect.objectContaining({ code: 'ClustersDiffer' }))
  expect(unclearError(found).message.split('\n  ').slice(1)).toEqual([
    'the cluster 1 on a has a leader',
    expect.stringMatching(/^the cluster \w+ on c has a leader$/),
    `no response from ${url('b')}: connection refused`,
  ])
  expect(summaryOf(await findCurrentCluster(s.on('a', { endpoints: 'ac' }).survey))).toBe('split a')
})

it("takes a twin on a member's host for a rival, unless the user has named one side", async () => {
  const s = await situation()
  // This is the result of etcd --force-new-cluster.
  const { disk } = s.world.host('c')
  disk.state = { ...disk.state, raft: s.world.newRaft('1'), members: disk.state.members.slice(2) }
  s.world.replicate()
  expect(summaryOf(await findCurrentCluster(s.on('a').survey))).toBe('split ab')
  expect(summaryOf(await findCurrentCluster(s.on('a', { endpoints: 'a' }).survey))).toBe('current ab')
  expect(summaryOf(await findCurrentCluster(s.on('c').survey, urls('a')))).toBe('split c')
  s.off('b')
  const stray = s.patch(s.on('a'), 'c', (client) => ({ view: async () => ({ ...(await client.view()), kubernetesUid: 'other' }) }))
  expect(summaryOf(await findCurrentCluster(stray.survey))).toBe('no-quorum a')
})

it('follows named endpoints to their successor', async () => {
  const s = await situation()
  await s.recoverOnC()
  expect(summaryOf(await findCurrentCluster(s.on('e', { endpoints: 'a' }).survey))).toBe('current c')
})

it('follows a stored fence to a successor that the fenced cluster does not list', async () => {
  const s = await situation()
  await s.recoverOnC()
  await s.rejoin('d', 'c')
  s.world.commit(s.world.host('a'), ({ members }) => ({ members: members.slice(0, 2) }))
  expect(summaryOf(await findCurrentCluster(s.on('a').survey))).toBe('current cd')
})

it('does not fence a new cluster that has the ID of a fenced one', async () => {
  const s = await situation()
  await s.recoverOnC()
  s.reinstall('a')
  const { clusters } = await findCurrentCluster(s.on('a').survey, urls('b'))
  expect(clusters.filter(({ replacement }) => replacement).map(hostsOf)).toEqual([['b']])
})

it.each([
  ['its read fails, and it has lost its leader', false, ['9', '0'], 'no-quorum a'],
  ['its read fails, but it still names a leader', false, ['9', '9'], 'current a'],
  ['its read fails, and it stops responding', false, ['9'], 'current a'],
  ['its read passes', true, ['9', '0'], 'current a'],
  ['it has no leader', true, ['0', '9'], 'no-quorum a'],
])('evaluates a lone member if %s', async (_, hasQuorum, leaders, expected) => {
  const s = await situation()
  s.off('bc')
  const shell = s.patch(s.on('a'), 'a', (client) => ({
    status: async () => ({ ...(await client.status()), leaderId: leaders.shift() ?? (await Promise.reject(new Error('silent'))) }),
    prove: async () => hasQuorum || Promise.reject(new Error('timed out')),
  }))
  expect(summaryOf(await findCurrentCluster(shell.survey))).toBe(expected)
})

it.each([
  ['a majority names a leader', (s) => s.off('c'), 0],
  ['only a minority does', (s, shell) => s.patch(s.patch(shell, 'b', leaderless), 'c', leaderless), 1],
  [
    'the others have leaders of their own',
    (s) => {
      s.reinstall('bc')
      s.world.host('a').hasLeader = true
    },
    1,
  ],
])('confirms the leader with a read if %s', async (_, prepare, reads) => {
  const s = await situation()
  const prove = vi.fn(async () => undefined)
  const shell = s.patch(s.on('a'), 'a', () => ({ prove }))
  prepare(s, shell)
  await findCurrentCluster(shell.survey)
  expect(prove).toHaveBeenCalledTimes(reads)
})

it('does not count a leader in another cluster that has the same member IDs', async () => {
  const s = await situation()
  s.off('c')
  const prove = vi.fn(async () => undefined)
  const inOtherCluster = (client) => ({ status: async () => ({ ...(await client.status()), clusterId: '9' }) })
  await findCurrentCluster(
    s.patch(
      s.patch(s.on('a'), 'a', () => ({ prove })),
      'b',
      inOtherCluster,
    ).survey,
  )
  expect(prove).toHaveBeenCalledTimes(1)
})

it('takes a majority without a leader for an election, and can wait for it', async () => {
  const s = await situation()
  s.off('c')
  let electing = 4
  const slowly = (client) => (electing-- > 0 ? leaderless(client) : {})
  const { survey } = s.patch(s.patch(s.on('a'), 'a', slowly), 'b', slowly)
  const found = await findCurrentCluster(survey)
  expect([summaryOf(found), clusterToUse(found, survey)]).toEqual(['electing ab', found.cluster])
  expect(unclearError(found)).toMatchObject({ code: 'ClusterAlive', message: expect.stringContaining('2 of 3 etcd members') })
  expect(summaryOf(await findAfterElection(survey))).toBe('current ab')
})

it.each([
  ['no quorum', (s) => s.off('bc')],
  ['a fence', (s) => s.recoverOnC().then(() => s.off('c'))],
])('does not wait after it has found %s', async (_, prepare) => {
  const s = await situation()
  await prepare(s)
  const { survey } = s.on('a')
  const sleep = vi.spyOn(survey.clock, 'sleep')
  await findAfterElection(survey)
  expect(sleep).not.toHaveBeenCalled()
})

it('reads the list of a member that rejects its view, and uses no cluster without a list', async () => {
  const s = await situation()
  const reject = () => Promise.reject(new Error('rejected'))
  expect(summaryOf(await findCurrentCluster(s.patch(s.on('a'), 'a', () => ({ view: reject })).survey))).toBe('current abc')
  const { survey } = s.patch(s.on('a', { endpoints: 'a' }), 'a', () => ({ view: reject, members: reject }))
  const found = await findCurrentCluster(survey)
  expect(() => clusterToUse(found, survey)).toThrow(`no etcd member is reachable:\n  the cluster 1 on ${url('a')} has a leader`)
})

it('names every silent member, and a problem of this host', async () => {
  const s = await situation({ members: 'ab' })
  s.off('ab')
  const { survey } = s.on('a')
  const found = await findCurrentCluster(survey)
  const lines = ['no etcd member is reachable:', ...urls('ab').map((each) => `${each}: connection refused`)]
  expect(() => clusterToUse(found, survey)).toThrow(expect.objectContaining({ code: 'EtcdUnreachable', message: lines.join('\n  ') }))
  expect(() => clusterToUse(found, { localError: () => 'disk full' })).toThrow([...lines, 'disk full'].join('\n  '))
})

it('says which member fails the TLS handshake, and still lets commands use the others', async () => {
  const s = await situation()
  s.off('c')
  s.world.host('b').isUntrusted = true
  const { survey } = s.patch(s.on('a'), 'a', leaderless)
  const found = await findCurrentCluster(survey)
  expect(unclearError(found)).toMatchObject({ code: 'EtcdUnreachable', message: expect.stringContaining(`${url('b')}: certificate`) })
  expect(hostsOf(clusterToUse(found, survey))).toEqual(['a'])
})

it.each([
  ['its running member', (s) => s.off('bc'), 'no-quorum a'],
  ['its data', (s) => s.off('abc'), 'no-quorum -'],
])('ignores an untrusted host that %s does not name', async (_, prepare, expected) => {
  const s = await situation()
  s.reinstall('e')
  s.world.host('e').isUntrusted = true
  prepare(s)
  expect(summaryOf(await findCurrentCluster(s.on('a').survey, urls('e')))).toBe(expected)
  expect(summaryOf(await findCurrentCluster(s.on('d', { endpoints: 'e' }).survey))).toBe('untrusted -')
})

it('uses a fenced cluster only on request, and only at the endpoints', async () => {
  const s = await situation()
  await s.recoverOnC()
  const use = async (host, wantsFenced) => {
    const { survey } = s.on(host, { wantsFenced })
    return hostsOf(clusterToUse(await findCurrentCluster(survey), survey)).join('')
  }
  expect([await use('a', false), await use('a', true)]).toEqual(['c', 'ab'])
  await expect(use('c', true)).rejects.toMatchObject({ code: 'BadUsage' })
  s.off('c')
  await expect(use('a', false)).rejects.toMatchObject({
    code: 'NodeFenced',
    message: expect.stringMatching(/has replaced it:.*the cluster 1 on a, b has a leader, and is fenced/s),
  })
})

it.each([
  [0, 1, true],
  [2, 3, true],
  [3, 3, false],
])('after %i failures, has read the records of a member %i times', async (failures, reads, hasRecords) => {
  const s = await situation({ members: 'a' })
  let count = 0
  const { survey } = s.patch(s.on('a'), 'a', (client) => ({
    view: () => (count++ < failures ? Promise.reject(new Error('timed out')) : client.view()),
  }))
  const { cluster } = await findCurrentCluster(survey)
  expect([count, cluster.reports[0].lineage !== undefined]).toEqual([reads, hasRecords])
})

it('says that a restored member has yielded, although the other cluster is silent', async () => {
  const s = await situation()
  restoreWithEtcdctl(s.world, s.world.host('c'), 'backup')
  expect(s.serving()).toBe('ab')
  s.off('ab')
  const error = unclearError(await findCurrentCluster(s.on('c').survey))
  expect(error).toMatchObject({
    code: 'NodeFenced',
    message: expect.stringMatching(/has kept its quorum:\n.*is fenced/),
    remedy: expect.stringMatching(/rejoin --endpoints https:..[ab]:2379/),
  })
})
