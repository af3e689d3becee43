import { expect, it } from 'vitest'
import { findCurrentCluster } from './current-cluster.js'
import { situation, url, urls } from './testdata/model/situations.js'
import { withdrawRecovery } from './unfence.js'

const [fence, lift] = ['quorate_fencing/replacement', 'quorate_fencing/reinstatement']
const force = { force: true }

async function fenced() {
  const s = await situation()
  await s.recoverOnC()
  return s
}

it('stops the successor before it lifts the fence, and keeps the data of both', async () => {
  const s = await fenced()
  const servingAt = []
  const shell = s.on('a', { gate: async () => void servingAt.push(s.world.serving().map(({ name }) => name)) })
  expect(await shell.unfence()).toEqual({ lifted: true, clusterId: '1', endpoint: url('a'), toRejoin: urls('c') })
  expect([shell.changes, servingAt, s.serving()]).toEqual([[fence, lift], [['c'], []], 'ab'])
  expect([s.state('a').writes, s.state('c').writes]).toEqual([
    [1, 2],
    [1, 2, 3],
  ])
  await s.on('c').rejoin()
  expect(s.serving()).toBe('abc')
})

it('can be repeated on the same side, and undone on the other, any number of times', async () => {
  const s = await fenced()
  for (const [host, serving] of [
    ['a', 'ab'],
    ['c', 'c'],
    ['b', 'ab'],
    ['c', 'c'],
  ]) {
    await s.on(host).unfence()
    const again = s.on(host)
    expect([await again.unfence(), again.changes, s.serving()]).toEqual([
      expect.objectContaining({ lifted: false, toRejoin: [] }),
      [],
      serving,
    ])
  }
  expect(s.state('c').records.reinstatement).toMatchObject({ round: 4, replaced: ['1'] })
})

it.each([
  ['a', 'ab'],
  ['c', 'c'],
])('after an interruption, both sides are fenced until it runs on %s', async (host, serving) => {
  const s = await fenced()
  await s.interrupt('a', lift, (shell) => shell.unfence())
  expect(s.serving()).toBe('')
  const shell = s.on(host)
  await shell.unfence()
  expect([shell.changes, s.serving()]).toEqual([[lift], serving])
})

it.each([
  ['does not respond', (s) => s.off('c'), (s) => s.boot('c'), 'c'],
  ['is behind a partition, and whole', (s) => s.rejoin('de', 'c').then(() => s.partition('cde')), (s) => s.partition(''), 'c'],
  ['has no quorum', (s) => s.rejoin('d', 'c').then(() => s.off('d')), (s) => s.boot('d'), 'cd'],
  ['is full', (s) => s.raise('c', 'NOSPACE'), () => undefined, 'c'],
])('needs --force if the successor %s, which is fenced when it returns', async (_, prepare, restore, toRejoin) => {
  const s = await fenced()
  await prepare(s)
  const shell = s.on('a')
  await expect(shell.unfence()).rejects.toMatchObject({ code: 'ClusterAlive', remedy: expect.stringContaining('--force') })
  expect(shell.changes).not.toContain(lift)
  expect(await shell.unfence(force)).toMatchObject({ lifted: true, toRejoin: urls(toRejoin) })
  expect(shell.printed.filter((line) => line.startsWith('Warning:'))).toHaveLength(1)
  restore(s)
  expect(s.serving()).toBe('ab')
})

it('does not wait if no other cluster responds', async () => {
  const s = await fenced()
  s.off('c')
  const shell = s.on('a')
  await shell.unfence(force)
  expect(shell.survey.clock.monotonic()).toBe(0)
})

it('lifts a fence whose successor was replaced in turn, and is not overruled by either', async () => {
  const s = await situation({ members: 'abcde' })
  s.off('abcd')
  await s.on('e').recover()
  s.boot('abcd')
  await s.on('d').restore('backup', force)
  expect(s.serving()).toBe('d')
  expect(await s.on('a').unfence()).toMatchObject({ toRejoin: urls('de') })
  expect(s.serving()).toBe('abc')
})

it('keeps an earlier choice when it lifts a second fence', async () => {
  const s = await situation({ members: 'abcde' })
  s.off('abcd')
  await s.on('e').recover()
  s.boot('abcd')
  s.off('e')
  await s.on('a').unfence(force)
  s.damage('d')
  await s.on('d').restore('backup', force)
  expect(s.serving()).toBe('d')
  await s.on('a').unfence()
  s.boot('e')
  expect(s.serving()).toBe('abc')
})

it("fences a successor with another cluster's data, but no separate cluster", async () => {
  const s = await situation({ members: 'abcde' })
  s.reinstall('e')
  await s.on('e', { endpoints: 'e' }).save('foreign')
  s.damage('d')
  await s.on('d').restore('foreign', force)
  s.world.snapshots.set('foreign', undefined)
  s.reinstall('e')
  expect(s.serving()).toBe('de')
  await s.on('a').unfence()
  expect(s.serving()).toBe('abce')
})

it.each([
  ['the same Kubernetes cluster is the successor', 'production', { lifted: true }],
  ['another Kubernetes cluster is not', 'other', { code: 'ClusterAlive' }],
])("with the successor's ID but not at its endpoint, %s", async (_, kubernetesUid, outcome) => {
  const s = await situation({ members: 'abcde' })
  s.off('abcd')
  await s.on('e').recover()
  s.boot('abcd')
  await s.rejoin('d', 'e')
  const [silent, running] = s.state('a').records.replacement.endpoint === url('e') ? 'ed' : 'de'
  const shell = s.patch(s.on('a'), silent, () => ({ status: () => Promise.reject(new Error('timed out')) }))
  s.patch(shell, running, (client) => ({ view: async () => ({ ...(await client.view()), kubernetesUid }) }))
  expect(await shell.unfence().catch((error) => error)).toMatchObject(outcome)
})

it("fences a second successor with another cluster's data", async () => {
  const s = await situation({ members: 'abcde' })
  s.world.snapshots.set('foreign', { ...s.world.snapshots.get('backup'), kubernetesUid: 'foreign' })
  s.off('abcd')
  await s.on('e').recover()
  s.boot('abcd')
  await s.on('d').restore('foreign', force)
  expect(s.serving()).toBe('d')
  expect(await s.on('a').unfence()).toMatchObject({ toRejoin: urls('de') })
  expect(s.serving()).toBe('abc')
})

it('fences a second successor, which no record names', async () => {
  const s = await situation({ members: 'abcde' })
  s.partition('de')
  s.off('e')
  await s.on('d').recover()
  s.off('d')
  await s.on('e').recover()
  s.boot('d')
  s.off('e')
  s.partition('')
  s.boot('e')
  expect(await s.on('a').unfence()).toMatchObject({ toRejoin: urls('de') })
  expect(s.serving()).toBe('abc')
})

it('writes through a voter that has a leader', async () => {
  const s = await fenced()
  const shell = s.patch(s.on('a'), 'a', (client) => ({
    status: async () => ({ ...(await client.status()), leaderId: '0' }),
    store: () => Promise.reject(new Error('no leader')),
  }))
  await shell.unfence()
  expect(s.serving()).toBe('ab')
})

it.each([
  ['the fenced cluster has no quorum', (s) => s.off('b'), undefined, 'NoQuorum'],
  ['the fenced cluster is full', (s) => s.raise('a', 'NOSPACE'), undefined, 'EtcdRefused'],
  ['its member does not respond', (s) => s.off('a'), undefined, 'EtcdUnreachable'],
  ['the endpoints are on both sides', () => undefined, 'abc', 'ClustersDiffer'],
])('changes nothing if %s', async (_, prepare, endpoints, code) => {
  const s = await fenced()
  prepare(s)
  const shell = s.on('a', { endpoints })
  await expect(shell.unfence(force)).rejects.toMatchObject({ code })
  expect([shell.changes, s.serving()]).toEqual([[], 'c'])
})

it('says that both sides may be fenced if its last step fails', async () => {
  const s = await fenced()
  const shell = s.on('a', { gate: async (change) => change === lift && s.off('b') })
  await expect(shell.unfence()).rejects.toMatchObject({ code: 'EtcdRefused', remedy: expect.stringContaining('Both clusters') })
})

it('moves the API servers of external etcd back', async () => {
  const s = await situation({ isExternal: true })
  await s.recoverOnC()
  expect(s.serving()).toBe('c')
  await s.on('x', { endpoints: 'a' }).unfence()
  expect(s.serving()).toBe('a')
})

const recovered = { recovery: { clusterId: '7', formerEndpoints: urls('ab') }, members: [{}] }
const withRecovery = (fields) => ({ ...recovered, recovery: { ...recovered.recovery, ...fields } })

async function withdraw(s, stored) {
  const { survey } = s.on('a')
  await withdrawRecovery(stored, (await findCurrentCluster(survey)).cluster, survey)
  return s.state('a').records.reinstatement
}

it('withdraws each recovery that ran on one host once, and keeps the earlier ones', async () => {
  const s = await situation()
  expect(await withdraw(s, recovered)).toEqual({ clusterId: '1', round: 1, replaced: ['7'] })
  expect(await withdraw(s, withRecovery({ clusterId: '8' }))).toEqual({ clusterId: '1', round: 2, replaced: ['8', '7'] })
  expect(await withdraw(s, recovered)).toMatchObject({ round: 2 })
})

it.each([
  ['was never recovered', { members: [{}] }],
  ['has a restore that no operator chose', withRecovery({ isUnconfirmed: true })],
  ['replaced no other host', withRecovery({ formerEndpoints: urls('a') })],
  ['is already fenced', { ...recovered, replacement: {} }],
  ['has other members, which may still serve', { ...recovered, members: [{}, {}] }],
  ['belongs to the cluster that the host joins', withRecovery({ clusterId: '1' })],
])('withdraws no recovery for data that %s', async (_, stored) => {
  expect(await withdraw(await situation(), stored)).toBeUndefined()
})
