import { expect, it } from 'vitest'
import { QuorateError } from '../../base/errors.js'
import { situation, url, urls } from './testdata/model/situations.js'

const rejoinAt = (host) => expect.stringContaining(`rejoin --endpoints ${url(host)}`)

/** Leaves a without the last write, and b with it. Neither has a quorum, and only b responds. */
async function unevenSurvivors() {
  const s = await situation()
  s.off('a')
  s.world.write()
  s.off('c')
  return s
}

it.each([
  ['its own member has a leader', () => undefined, { remedy: expect.stringContaining('etcd status') }],
  ['the others have a leader', (s) => s.off('a'), { message: `etcd has quorum: b at ${url('b')} has a leader`, remedy: rejoinAt('b') }],
  ['it is fenced', (s) => s.recoverOnC(), { remedy: rejoinAt('c') }],
  ['it is fenced, and the successor is silent', (s) => s.recoverOnC().then(() => s.off('c')), { remedy: rejoinAt('c') }],
  [
    'only another member says so',
    async (s) => {
      await s.recoverOnC()
      s.off('c')
      s.damage('a')
      s.world.host('a').initialCluster.push('b')
    },
    { remedy: rejoinAt('c') },
  ],
  ['only its data says so', (s) => s.recoverOnC().then(() => s.off('abc')), { remedy: rejoinAt('c') }],
  [
    'it runs a separate cluster',
    (s) => {
      s.reinstall('a')
      s.off('c')
      s.world.host('a').initialCluster = ['b']
    },
    { remedy: expect.stringContaining('lacks the data') },
  ],
  [
    'the cluster has retired it',
    (s) => s.recoverOnC().then(() => s.rejoin('de', 'c').then(() => s.off('abde'))),
    { message: expect.stringContaining('no longer a member') },
  ],
])('changes nothing if %s', async (_, prepare, error) => {
  const s = await situation()
  await prepare(s)
  const shell = s.on('a')
  await expect(shell.recover()).rejects.toMatchObject({ code: 'ClusterAlive', ...error })
  expect(shell.changes).toEqual([])
})

it('does not take a member with an untrusted certificate for lost', async () => {
  const s = await unevenSurvivors()
  s.world.host('b').isUntrusted = true
  await expect(s.on('a').recover()).rejects.toMatchObject({ code: 'EtcdUnreachable' })
})

it('uses the most recent survivor, and names the hosts that it fences', async () => {
  const s = await unevenSurvivors()
  const shell = s.on('a')
  expect(await shell.recover()).toEqual({ member: 'b', revision: 6, toRejoin: urls('bc'), resumed: false })
  expect(shell.printed).toEqual(
    expect.arrayContaining([
      `No response from ${url('c')}: connection refused`,
      'These hosts will be fenced until they rejoin: b (b), c (c)',
      'a has revision 4',
    ]),
  )
  expect([shell.changes, s.state('a').writes]).toEqual([
    ['stage', 'stop', 'swap', 'start', 'wait'],
    [1, 2, 3],
  ])
})

it.each([
  ['is more recent', (s) => s.leaveABehind(), 'b'],
  ['has the same revision', (s) => s.off('bc'), 'b'],
])('uses its own data if that %s', async (_, prepare, host) => {
  const s = await situation()
  prepare(s)
  expect(await s.on(host).recover()).toMatchObject({ member: host })
})

it('tries the data in a dry run, and changes nothing', async () => {
  const shell = (await unevenSurvivors()).on('a')
  expect(await shell.recover({ dryRun: true })).toMatchObject({ member: 'b' })
  expect(shell.changes).toEqual(['stage'])
})

it('changes nothing if the quorum returns while it reads the data', async () => {
  const s = await unevenSurvivors()
  const shell = s.on('a', { gate: async () => s.boot('c') })
  await expect(shell.recover()).rejects.toMatchObject({ code: 'ClusterAlive' })
  expect(shell.changes).toEqual(['stage'])
})

it('recovers the successor of a fenced cluster that still has its quorum', async () => {
  const s = await situation()
  await s.recoverOnC()
  s.off('c')
  await s.on('c').recover()
  s.boot('c')
  expect([s.serving(), s.state('c').writes]).toEqual(['c', [1, 2, 3]])
})

it.each([
  ['its own data is the successor', 'c', 'a'],
  ['the running member is the successor', 'a', 'c'],
])('prefers the successor to a higher revision if %s', async (_, host, running) => {
  const s = await situation()
  s.partition('c')
  await s.on('c').recover()
  s.world.host('d').side = 1
  await s.rejoin('d', 'c')
  s.world.commit(s.world.host('a'), () => ({ revision: Number.MAX_SAFE_INTEGER }))
  s.world.host(running).api = undefined
  s.off(`bd${host}`)
  s.partition('')
  expect(await s.on(host).recover()).toMatchObject({ member: 'c' })
})

it('does not replace its fenced data with that of an old member which has missed the fence', async () => {
  const s = await situation({ members: 'abcde' })
  s.partition('b')
  s.off('acd')
  await s.on('e').recover()
  s.boot('acd')
  s.off('acde')
  s.partition('')
  await expect(s.on('a').recover()).rejects.toMatchObject({ code: 'ClusterAlive', remedy: rejoinAt('e') })
})

it("skips its fenced data if the successor's survivor responds", async () => {
  const s = await situation({ members: 'abcd' })
  s.off('abd')
  await s.on('c').recover()
  s.boot('abd')
  await s.rejoin('b', 'c')
  s.off('abd')
  const shell = s.on('a')
  expect(await shell.recover()).toMatchObject({ member: 'c' })
  expect(shell.printed).toContain('Skipping a: its data is fenced')
})

it.each([
  ['CORRUPT on the recent member', [['CORRUPT', 'b']], 'a', []],
  ['CORRUPT on another member', [['CORRUPT', 'c']], 'b', []],
  ['NOSPACE', [['NOSPACE', 'b']], 'b', ['compact', 'defragment']],
  [
    'NOSPACE and CORRUPT',
    [
      ['NOSPACE', 'b'],
      ['CORRUPT', 'c'],
    ],
    'b',
    [],
  ],
])('handles the alarm %s', async (_, alarms, member, changes) => {
  const s = await situation()
  s.partition('a')
  s.world.write()
  for (const [alarm, host] of alarms) s.raise('b', alarm, host)
  s.off('bc')
  s.partition('')
  const shell = s.on('b')
  expect(await shell.recover({ dryRun: true })).toMatchObject({ member })
  expect(shell.changes).toEqual([...changes, 'stage'])
})

it.each([
  [new Error('no space left on device'), 'FileUnwritable'],
  [new QuorateError('FileUnwritable', 'read-only'), 'FileUnwritable'],
  [new QuorateError('EtcdRuns', 'it keeps writing'), 'EtcdRuns'],
  [new QuorateError('EtcdDown', 'it is slow'), 'EtcdDown'],
  [new QuorateError('EtcdEnded', 'it is damaged'), undefined],
])('after "%s" from its own data, fails with %s instead of using another', async (error, code) => {
  const shell = (await unevenSurvivors()).on('a')
  shell.memberHost.directory.open = () => Promise.reject(error)
  expect(await shell.recover().catch((thrown) => thrown)).toMatchObject(code ? { code } : { member: 'b' })
})

it('fails if no survivor is usable, and says why', async () => {
  const s = await unevenSurvivors()
  s.damage('a')
  s.world.host('a').initialCluster = ['b']
  const shell = s.on('a')
  shell.survey.io.saveSnapshot = () => Promise.reject(new Error('reset'))
  await expect(shell.recover()).rejects.toMatchObject({
    code: 'SnapshotFailed',
    message: 'no reachable etcd member has usable data:\n  a: it has no usable data\n  b: reset',
  })
})

it.each([
  ['this release', (note) => note],
  ['Quorate 0.5.0', (note) => JSON.stringify(JSON.parse(note).recovery)],
])('continues an interrupted run of %s, unless the others have quorum again', async (_, rewrite) => {
  const s = await situation()
  s.off('ab')
  await s.interrupt('c', 'start', (shell) => shell.recover())
  const { disk } = s.world.host('c')
  Object.assign(disk, { note: rewrite(disk.note), state: { ...disk.state, records: {} } })
  s.world.host('c').initialCluster = []
  s.boot('ab')
  await expect(s.on('c').recover()).rejects.toMatchObject({ code: 'ClusterAlive' })
  s.off('ab')
  await s.interrupt('c', 'wait', (shell) => shell.recover())
  const shell = s.on('c')
  expect(await shell.recover()).toEqual({ member: 'c', revision: 4, toRejoin: urls('ab'), resumed: true })
  expect(shell.changes).toEqual(['start', 'wait'])
  expect(disk.state.records.recovery).toMatchObject({ replaced: [], formerEndpoints: urls('cab'), voters: 3 })
})

it('does not take an interrupted restore for its own run', async () => {
  const s = await situation()
  s.off('ab')
  await s.interrupt('c', 'wait', (shell) => shell.restore('backup'))
  await expect(s.on('c').recover()).rejects.toMatchObject({ code: 'ClusterAlive' })
})
