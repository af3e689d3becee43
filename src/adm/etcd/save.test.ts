import { expect, it } from 'vitest'
import { QuorateError } from '../../base/errors.js'
import { situation, url } from './testdata/model/situations.js'

const withStatus = (fields) => (client) => ({ status: async () => ({ ...(await client.status()), ...fields }) })
const recovered = (s) => s.recoverOnC()

it.each([
  ['a follower', () => undefined, 'a', {}, 'b', true, [1, 2]],
  [
    'the quorum beside a stopped member',
    (s) => {
      s.off('a')
      s.world.write()
    },
    'a',
    {},
    'c',
    true,
    [1, 2, 3],
  ],
  ['the successor among mixed endpoints', recovered, 'e', { endpoints: 'abc' }, 'c', true, [1, 2, 3]],
  ['the successor, from its own host', recovered, 'c', {}, 'c', true, [1, 2, 3]],
  ['the successor, if the fenced member is down', (s) => recovered(s).then(() => s.off('a')), 'a', {}, 'c', true, [1, 2, 3]],
  ['a running survivor', (s) => s.off('ab'), 'e', { endpoints: 'abc' }, 'c', false, [1, 2]],
  ['its own data', (s) => s.off('abc'), 'a', {}, 'a', false, [1, 2]],
  [
    'the more recent survivor',
    (s) => {
      s.off('a')
      s.world.write()
      s.off('c')
    },
    'a',
    {},
    'b',
    false,
    [1, 2, 3],
  ],
  ['its own more recent data', (s) => s.leaveABehind(), 'b', {}, 'b', false, [1, 2, 3]],
  ['the fenced cluster on request', recovered, 'a', { wantsFenced: true }, 'b', true, [1, 2]],
  ['its fenced data on request', (s) => recovered(s).then(() => s.off('ab')), 'a', { wantsFenced: true }, 'a', false, [1, 2]],
])('saves %s', async (_, prepare, host, options, member, hasQuorum, writes) => {
  const s = await situation()
  await prepare(s)
  expect(await s.on(host, options).save('now')).toMatchObject({ member, hasQuorum, store: 'etcd' })
  expect(s.world.snapshots.get('now').writes).toEqual(writes)
})

it.each([
  ['on a fenced host', recovered, 'a', {}, 'NodeFenced'],
  ['at fenced endpoints', recovered, 'e', { endpoints: 'ab' }, 'NodeFenced'],
  ['while the successor is down', (s) => recovered(s).then(() => s.off('c')), 'e', { endpoints: 'abc' }, 'NodeFenced'],
  [
    'while the successor is silent, and a request names both sides',
    (s) => recovered(s).then(() => s.off('c')),
    'a',
    { endpoints: 'ac' },
    'NodeFenced',
  ],
  ['from fenced data', (s) => recovered(s).then(() => s.off('abc')), 'a', {}, 'NodeFenced'],
  [
    'from a removed member',
    (s) =>
      s
        .on('c')
        .restore('backup', { force: true })
        .then(() => s.off('c')),
    'a',
    {},
    'EtcdUnreachable',
  ],
  ['while no endpoint responds', (s) => s.off('abc'), 'e', { endpoints: 'abc' }, 'EtcdUnreachable'],
  ['from two clusters', (s) => s.reinstall('e'), 'd', { endpoints: 'ae' }, 'ClustersDiffer'],
  ['if nothing is fenced', () => undefined, 'a', { wantsFenced: true }, 'BadUsage'],
])('writes no file %s', async (_, prepare, host, options, code) => {
  const s = await situation()
  await prepare(s)
  await expect(s.on(host, options).save('now')).rejects.toMatchObject({ code })
  expect(s.world.snapshots.has('now')).toBe(false)
})

it('uses a running survivor if its own data is unreadable', async () => {
  const s = await situation()
  s.damage('c')
  s.off('b')
  expect(await s.on('c').save('now')).toMatchObject({ member: 'a', hasQuorum: false, skipped: ['c: it has no usable data'] })
})

it.each([
  ['has no leader', { leaderId: '0' }],
  ['lags', { raftAppliedIndex: 0 }],
])('avoids a follower that %s', async (_, fields) => {
  const s = await situation()
  expect(await s.patch(s.on('a'), 'b', withStatus(fields)).save('now')).toMatchObject({ member: 'c' })
})

it('prefers the leader to a learner', async () => {
  const s = await situation({ members: 'ab' })
  await s.interrupt('a', 'promote', (shell) => shell.rejoin())
  s.world.hosts.reverse()
  expect(await s.on('b').save('now')).toMatchObject({ member: 'b' })
})

it.each([
  [new Error('reset'), 'SnapshotFailed'],
  [new QuorateError('FileUnwritable', 'read-only'), 'FileUnwritable'],
])('reports "%s" as %s', async (error, code) => {
  const shell = (await situation()).on('a')
  shell.survey.io.saveSnapshot = () => Promise.reject(error)
  await expect(shell.save('now')).rejects.toMatchObject({ code })
})

it('names the way to each side of a fence', async () => {
  const s = await situation()
  await recovered(s)
  const advice = { remedy: expect.stringMatching(`--endpoints ${url('c')}.*--fenced`) }
  await expect(s.on('a').save('now')).rejects.toMatchObject(advice)
  s.off('c')
  await expect(s.on('a').save('now')).rejects.toMatchObject(advice)
})
