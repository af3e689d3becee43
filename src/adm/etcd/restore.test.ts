import { expect, it } from 'vitest'
import { powerOn, wipe } from './testdata/model/events.js'
import { situation, url, urls } from './testdata/model/situations.js'

const force = { force: true }
const leaderless = (client) => ({ status: async () => ({ ...(await client.status()), leaderId: '0' }) })
const fenceLines = ({ printed }) => printed.filter((line) => line.includes('fenced'))

it.each([
  ['a healthy member', () => undefined, 'a', 'abc'],
  ['a stopped member', (s) => s.off('a'), 'a', 'bc'],
  ['a damaged member', (s) => s.damage('a'), 'a', 'bc'],
  ['a member without data', (s) => wipe(s.world, s.world.host('c')), 'c', 'ab'],
  ['a fenced member', (s) => s.recoverOnC(), 'a', 'c'],
  ['a fenced member whose successor is silent', (s) => s.recoverOnC().then(() => s.off('c')), 'a', ''],
  [
    'a host with another cluster, beside a lost one',
    (s) => {
      s.reinstall('c')
      s.off('b')
    },
    'c',
    'c',
  ],
])('changes nothing without --force on %s', async (_, prepare, host, serving) => {
  const s = await situation()
  await prepare(s)
  const shell = s.on(host)
  await expect(shell.restore('backup')).rejects.toMatchObject({ code: 'ClusterAlive', remedy: expect.stringContaining('--force') })
  expect([shell.changes, s.serving()]).toEqual([[], serving])
  await shell.restore('backup', force)
  expect([s.serving(), s.state(host).writes]).toEqual([host, [1]])
})

it.each([
  ['an election', (s, shell) => s.patch(s.patch(shell, 'a', leaderless), 'b', leaderless), 'ClusterAlive'],
  [
    'a member with an untrusted certificate',
    (s, shell) => {
      s.world.host('b').isUntrusted = true
      return s.patch(shell, 'a', leaderless)
    },
    'EtcdUnreachable',
  ],
])('needs --force beside %s', async (_, prepare, code) => {
  const s = await situation()
  s.off('c')
  const shell = prepare(s, s.on('a'))
  await expect(shell.restore('backup')).rejects.toMatchObject({ code })
  await shell.restore('backup', force)
  expect(shell.changes).toEqual(['stage', 'stop', 'swap', 'start', 'wait'])
})

it('replaces a cluster without quorum, and first names the hosts that it fences', async () => {
  const s = await situation()
  s.off('ab')
  const lines = []
  const shell = s.on('c', { gate: async () => void lines.push(fenceLines(shell)) })
  expect(await shell.restore('backup')).toEqual({ revision: 3, toRejoin: urls('ab') })
  expect([lines[0], fenceLines(shell)]).toEqual(Array(2).fill(['These hosts will be fenced until they rejoin: a (a), b (b)']))
  expect(shell.printed.join()).not.toContain('separate copy')
  expect(s.state('c').records.recovery).toMatchObject({ replaced: [], formerEndpoints: urls('cab'), voters: 3 })
  s.boot('ab')
  expect(s.serving()).toBe('c')
})

it('is not stopped by a separate cluster on another host', async () => {
  const s = await situation()
  s.reinstall('c')
  s.off('b')
  await s.on('a').restore('backup')
  expect(s.state('a').writes).toEqual([1])
})

it('removes the other members of a running cluster, the unhealthy ones first, and keeps every write', async () => {
  const s = await situation({ members: 'abcd' })
  s.off('c')
  const shell = s.on('b')
  expect(await shell.restore('backup', force)).toMatchObject({ toRejoin: urls('acd') })
  expect(shell.changes).toEqual(['stage', 'remove c', 'remove a', 'remove d', 'stop', 'swap', 'start', 'wait'])
  expect([s.world.host('b').setAside[0].state.writes, s.state('b').records.recovery.voters]).toEqual([[1, 2], 4])
})

it.each([
  ['damaged', (s) => s.damage('a')],
  ['a learner', (s) => s.interrupt('a', 'promote', (shell) => shell.rejoin())],
])('removes no member if its own is %s', async (_, prepare) => {
  const s = await situation()
  await prepare(s)
  const shell = s.on('a')
  await shell.restore('backup', force)
  expect([shell.changes, s.serving()]).toEqual([['stage', 'stop', 'swap', 'start', 'wait'], 'a'])
})

it('changes nothing if the quorum returns while it unpacks', async () => {
  const s = await situation()
  s.off('ab')
  const shell = s.on('c', { gate: async () => s.boot('a') })
  await expect(shell.restore('backup')).rejects.toMatchObject({ code: 'ClusterAlive' })
  expect([shell.changes, s.serving()]).toEqual([['stage'], 'ac'])
})

it('names and records the additional hosts that it finds while it unpacks', async () => {
  const s = await situation()
  s.off('c')
  await s.rejoin('d', 'a')
  s.off('abd')
  const shell = s.on('c', { gate: async (change) => change === 'stage' && s.boot('abd') })
  await shell.restore('backup', force)
  expect(fenceLines(shell).map((line) => line.split(': ')[1])).toEqual(['a (a), b (b)', 'a (a), b (b), d (d)'])
  expect(s.state('c').records.recovery.formerEndpoints).toContain(url('d'))
})

it.each([
  ['a host that the cluster still lists', () => undefined],
  ['a former member that the cluster still waits for', (s) => s.recoverOnC({ othersReturn: false })],
  ['a former member that the cluster has forgotten', (s) => s.recoverOnC({ othersReturn: false }).then(() => s.rejoin('de', 'c'))],
])('does not let --force for a test cluster stop production, on %s', async (_, prepare) => {
  const s = await situation()
  await prepare(s)
  s.reinstall('a')
  const [shell, before] = [s.on('a'), s.serving()]
  await expect(shell.restore('backup', force)).rejects.toMatchObject({ code: 'ClustersDiffer' })
  expect([shell.changes, s.serving()]).toEqual([[], before])
})

it.each([
  ['has a quorum', ''],
  ['has lost its quorum', 'de'],
])('rejects a retired host with its old data, if the cluster %s', async (_, lost) => {
  const s = await situation()
  await s.recoverOnC()
  await s.rejoin('de', 'c')
  s.off(lost)
  await expect(s.on('a').restore('backup', force)).rejects.toMatchObject({
    code: 'ClusterAlive',
    message: expect.stringContaining('no longer'),
  })
})

it('rejects a removed member, although its data lists the running ones', async () => {
  const s = await situation()
  s.off('a')
  await s.on('b').survey.io.members(urls('b')).remove(s.world.host('a').disk.memberId)
  await expect(s.on('a').restore('backup', force)).rejects.toThrow('no longer a member of the etcd cluster on b, c')
})

it('accepts a host that only a lagging member does not list', async () => {
  const s = await situation()
  s.partition('a')
  await s.rejoin('d', 'b')
  s.off('bcd')
  s.partition('')
  await s.on('d').restore('backup')
  expect(s.state('d').writes).toEqual([1])
})

it('lets a restore on a retired host give way after a partition', async () => {
  const s = await situation()
  await s.recoverOnC()
  await s.rejoin('de', 'c')
  s.partition('a')
  await s.on('a').restore('backup', force)
  expect(s.serving()).toBe('acde')
  s.partition('')
  expect(s.serving()).toBe('cde')
})

it('makes a separate copy on a host that the running cluster does not count', async () => {
  const s = await situation()
  await s.recoverOnC()
  await s.rejoin('ab', 'c')
  await s.on('a').save('later')
  await s.on('a').survey.io.members(urls('a')).remove(s.world.host('b').disk.memberId)
  await s.rejoin('d', 'a')
  s.reinstall('e')
  const shell = s.on('e')
  expect(await shell.restore('later', force)).toMatchObject({ toRejoin: [] })
  expect(shell.printed.slice(0, 2)).toEqual([expect.stringContaining('keeps running on c, a, d.'), 'No other host will be fenced'])
  expect(s.state('e').records.recovery).toMatchObject({ replaced: [], formerEndpoints: urls('e'), voters: 1 })
  expect(s.serving()).toBe('acde')
})

it.each([
  ['its former host', 'a', urls('abc'), 3],
  ['a new host', 'e', urls('e'), 1],
])('rebuilds a lost cluster on %s', async (_, host, formerEndpoints, voters) => {
  const s = await situation()
  s.off('abc')
  s.reinstall(host)
  const shell = s.on(host)
  await shell.restore('backup', force)
  expect(s.state(host).records.recovery).toMatchObject({ formerEndpoints, voters })
  expect(fenceLines(shell)).toEqual([host === 'a' ? 'These hosts will be fenced until they rejoin: b, c' : 'No other host will be fenced'])
})

it.each([
  ['its own data', (s) => s.off('abcde'), 'b', urls('bcd')],
  ['the running cluster', (s) => s.reinstall('a'), 'a', urls('a')],
])('does not take the members from an old snapshot if %s knows better', async (_, prepare, host, formerEndpoints) => {
  const s = await situation()
  await s.rejoin('d', 'a')
  await s.on('b').survey.io.members(urls('b')).remove(s.world.host('a').disk.memberId)
  prepare(s)
  await s.on(host).restore('backup', force)
  expect(s.state(host).records.recovery).toMatchObject({ formerEndpoints, voters: formerEndpoints.length })
})

it('does not record a separate cluster that runs on the host of a former member', async () => {
  const s = await situation()
  await s.recoverOnC({ othersReturn: false })
  s.reinstall('b')
  s.off('c')
  const shell = s.on('c')
  expect(await shell.restore('backup')).toMatchObject({ toRejoin: urls('a') })
  expect([s.state('c').records.recovery.replaced, shell.printed.join()]).toEqual([
    [s.world.host('c').setAside.at(-1).state.raft.id],
    expect.not.stringContaining('separate copy'),
  ])
})

it("takes the snapshot's members although a separate cluster runs on one of their hosts", async () => {
  const s = await situation()
  s.off('c')
  s.reinstall('ab')
  expect(await s.on('a').restore('backup', force)).toMatchObject({ toRejoin: urls('c') })
})

it('takes no member from an old snapshot if one of several running clusters knows better', async () => {
  const s = await situation()
  await s.rejoin('d', 'a')
  await s.on('b').survey.io.members(urls('b')).remove(s.world.host('a').disk.memberId)
  s.off('a')
  s.reinstall('d')
  expect(await s.on('b').restore('backup', force)).toMatchObject({ toRejoin: urls('cd') })
})

it('replaces the cluster that its snapshot came from, despite a slow clock and lost data', async () => {
  const s = await situation()
  await s.recoverOnC({ othersReturn: false })
  await s.on('c').save('later')
  s.off('c')
  s.damage('b')
  s.world.host('b').clockOffsetMs = -86_400_000
  await s.on('b').restore('later')
  s.boot('bc')
  expect(s.serving()).toBe('b')
})

it('continues an interrupted run, and keeps its writes', async () => {
  const s = await situation()
  s.off('ab')
  await s.interrupt('c', 'wait', (shell) => shell.restore('backup'))
  s.serving()
  s.world.write()
  const shell = s.on('c')
  expect(await shell.restore('backup')).toMatchObject({ toRejoin: urls('ab') })
  expect([shell.changes, s.state('c').writes]).toEqual([
    ['start', 'wait'],
    [1, 3],
  ])
  await expect(shell.restore('backup')).rejects.toMatchObject({ code: 'ClusterAlive' })
})

it('does not continue an interrupted run after the others have regained quorum', async () => {
  const s = await situation()
  s.off('ab')
  await s.interrupt('c', 'start', (shell) => shell.restore('backup'))
  s.boot('ab')
  await expect(s.on('c').restore('backup')).rejects.toMatchObject({ code: 'ClusterAlive' })
  expect(s.serving()).toBe('ab')
})

it.each([
  ['another snapshot', (shell) => shell.restore('other')],
  ['a recovery', (shell) => shell.recover()],
])('starts again after an interrupted run of %s, and keeps its former members', async (_, run) => {
  const s = await situation()
  await s.rejoin('d', 'a')
  await s.on('a').save('other')
  s.off('abd')
  await s.interrupt('c', 'start', run)
  s.world.host('c').disk.isDamaged = true
  s.world.host('c').setAside = []
  expect(await s.on('c').restore('backup')).toMatchObject({ toRejoin: urls('abd') })
  expect(s.state('c').writes).toEqual([1])
})

it('continues a run of Quorate 0.5.0, and records the members of its snapshot', async () => {
  const s = await situation()
  s.off('ab')
  await s.interrupt('c', 'start', (shell) => shell.restore('backup'))
  const { disk } = s.world.host('c')
  Object.assign(disk, { note: JSON.parse(disk.note).digest, state: { ...disk.state, records: {} } })
  powerOn(s.world, s.world.host('c'))
  await s.on('c').restore('backup')
  expect(disk.state.records.recovery).toEqual({
    clusterId: disk.state.raft.id,
    timeMs: s.world.nowMs,
    replaced: [],
    formerEndpoints: urls('abc'),
    voters: 3,
  })
})

it('fences the old cluster after an interruption, even from the host of a former member', async () => {
  const s = await situation()
  await s.recoverOnC()
  await s.interrupt('a', 'start', (shell) => shell.restore('backup', force))
  s.boot('a')
  expect(s.serving()).toBe('a')
})

it('fails if it cannot store its record, and stores it in the next run', async () => {
  const s = await situation()
  s.off('ab')
  const shell = s.patch(s.on('c'), 'c', () => ({
    store: () => Promise.reject(new Error('database space exceeded')),
  }))
  const { stage } = shell.memberHost
  shell.memberHost.stage = (file, revision, prepare) =>
    stage(file, revision, () => prepare({ view: () => Promise.reject(new Error('full')) }))
  await expect(shell.restore('backup')).rejects.toMatchObject({ code: 'RestoreFailed', message: expect.stringContaining('space exceeded') })
  await s.on('c').restore('backup')
  expect(s.state('c').records.recovery).toMatchObject({ formerEndpoints: urls('cab') })
})

it('rejects a snapshot of the embedded store', async () => {
  const shell = (await situation()).on('a')
  shell.memberHost.readSnapshot = async () => ({ info: { store: 'embedded' } })
  await expect(shell.restore('backup', force)).rejects.toMatchObject({ code: 'SnapshotUnusable' })
})
