import { expect, it } from 'vitest'
import { situation, url } from './testdata/model/situations.js'

const peers = (names) => `start with ${[...names].map((name) => `${name}=https://${name}:2380`).join(',')}`

it.each([
  ['a running member', () => undefined, undefined, ['remove a', 'stop', 'set aside', 'add', peers('bca'), 'promote']],
  ['a stopped member', (s) => s.off('a'), undefined, ['remove a', 'stop', 'set aside', 'add', peers('bca'), 'promote']],
  ['a fenced member', (s) => s.recoverOnC(), undefined, ['stop', 'set aside', 'add', peers('ca'), 'promote']],
  ['a fenced member that names the successor', (s) => s.recoverOnC(), 'c', ['stop', 'set aside', 'add', peers('ca'), 'promote']],
])('lets %s join again, and keeps its data', async (_, prepare, endpoints, changes) => {
  const s = await situation()
  await prepare(s)
  const shell = s.on('a', { endpoints })
  await shell.rejoin()
  expect([shell.changes, s.world.host('a').setAside[0].state.writes]).toEqual([changes, [1, 2]])
  expect(s.serving()).toContain('a')
})

it.each([
  ['before', false],
  ['after', true],
])('survives an error %s each membership change is applied', async (_, isApplied) => {
  const s = await situation()
  const shell = s.on('a')
  const { members } = shell.survey.io
  const failOnce = (change) => {
    let hasFailed = false
    return async (...args) => {
      if (hasFailed) return change(...args)
      hasFailed = true
      if (isApplied) await change(...args)
      throw new Error('etcdserver: leader changed')
    }
  }
  shell.survey.io.members = (urls) => {
    const client = members(urls)
    return { ...client, remove: failOnce(client.remove), addLearner: failOnce(client.addLearner), promote: failOnce(client.promote) }
  }
  await shell.rejoin()
  expect([shell.changes, s.serving()]).toEqual([['remove a', 'stop', 'set aside', 'add', peers('bca'), 'promote'], 'abc'])
})

it('returns only when its member serves clients', async () => {
  const rejoinWith = async (silentChecks) => {
    const shell = (await situation()).on('a')
    const { member } = shell.survey.io
    let checks = 0
    shell.survey.io.member = (address) =>
      address === url('a') && shell.changes.includes('promote') && checks++ < silentChecks
        ? { status: () => Promise.reject(new Error('connection refused')), close: () => undefined }
        : member(address)
    await shell.rejoin()
    return checks
  }
  expect(await rejoinWith(1)).toBe(2)
  await expect(rejoinWith(Number.POSITIVE_INFINITY)).rejects.toThrow('has rejoined, but did not respond')
})

it('needs only the other member in a cluster of two', async () => {
  const s = await situation({ members: 'ab' })
  await s.on('b').rejoin()
  expect(s.serving()).toBe('ab')
})

it.each([
  ['the others need its vote', (s) => s.off('c'), 'a', undefined, { message: expect.stringContaining('no quorum without it') }],
  [
    'the only other working member is a learner',
    (s) => s.interrupt('c', 'promote', (shell) => shell.rejoin()).then(() => s.off('b')),
    'a',
    undefined,
    { message: expect.stringContaining('has a leader') },
  ],
  ['nobody has a leader', (s) => s.off('bc'), 'a', 'b', { message: expect.stringContaining('has a leader') }],
  ['it is the only member', (s) => s.recoverOnC(), 'c', undefined, { message: expect.stringContaining('no quorum without it') }],
  ['it has replaced the named cluster', (s) => s.recoverOnC(), 'c', 'a', { remedy: expect.stringContaining('has the recovered data') }],
  ['the named cluster is fenced', (s) => s.recoverOnC(), 'a', 'b', { remedy: expect.stringContaining(`--endpoints ${url('c')}`) }],
  [
    'the successor is silent',
    (s) => s.recoverOnC().then(() => s.off('c')),
    'a',
    undefined,
    { message: expect.stringContaining('replaced') },
  ],
  ['the endpoints name two clusters', (s) => s.reinstall('e'), 'a', 'be', { code: 'ClustersDiffer' }],
])('changes nothing if %s', async (_, prepare, host, endpoints, error) => {
  const s = await situation()
  await prepare(s)
  const shell = s.on(host, { endpoints })
  await expect(shell.rejoin()).rejects.toMatchObject({ code: 'NoQuorum', ...error })
  expect(shell.changes).toEqual([])
})

it('does not count a learner among the others', async () => {
  const s = await situation()
  await s.interrupt('c', 'promote', (shell) => shell.rejoin())
  const shell = s.on('a')
  await s.interrupt('a', 'stop', (each) => each.rejoin())
  expect([shell.changes, s.state('b').members.map(({ name }) => name)]).toEqual([[], ['b', 'c']])
})

it.each(['stop', 'set aside', 'add', peers('bca'), 'promote'])('can run again after an interruption before "%s"', async (change) => {
  const s = await situation()
  await s.interrupt('a', change, (shell) => shell.rejoin())
  await s.on('a', { endpoints: 'b' }).rejoin()
  expect([s.serving(), s.state('a').members.map(({ name, isLearner }) => !isLearner && name)]).toEqual(['abc', ['b', 'c', 'a']])
})
