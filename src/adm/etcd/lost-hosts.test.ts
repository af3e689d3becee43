import { expect, it, vi } from 'vitest'
import { clusterStateOf, fenceText } from './cluster-state.js'
import { findCurrentCluster } from './current-cluster.js'
import { assertNoneServes, confirmLost, dataToReplace, silentHosts } from './lost-hosts.js'
import { closeEtcdPorts, restoreWithEtcdctl, returnDisk } from './testdata/model/events.js'
import { situation, urls } from './testdata/model/situations.js'

const commands = [
  ['recover', (shell, options) => shell.recover(options)],
  ['restore', (shell, options) => shell.restore('backup', options)],
]

it.each(commands)('%s stops while an API server serves, even if the hosts are named', async (_, run) => {
  const s = await situation()
  closeEtcdPorts(s.world, s.world.host('c'))
  const shell = s.on('c')
  await expect(run(shell, { lost: ['a', 'b'] })).rejects.toMatchObject({ code: 'ClusterAlive', message: expect.stringContaining('a:6443') })
  expect(shell.changes).toEqual([])
})

it.each(commands)('%s stops for an API server whose cluster it cannot identify', async (_, run) => {
  const s = await situation()
  s.off('ab')
  const shell = s.on('c')
  shell.survey.host.servingApis = async () => [{ url: 'https://api:6443' }]
  await expect(run(shell)).rejects.toMatchObject({ code: 'ClusterAlive' })
  shell.survey.host.servingApis = async () => [{ url: 'https://api:6443', kubernetesUid: 'other' }]
  await expect(run(shell)).resolves.toBeDefined()
})

it.each(commands)('%s needs the name of every silent member', async (_, run) => {
  const s = await situation()
  s.off('ab')
  const shell = s.on('c')
  const error = { code: 'NotConfirmed', message: expect.stringMatching(/: b \(b\)$/), remedy: expect.stringContaining('--lost a,b') }
  await expect(run(shell, { lost: ['a'] })).rejects.toMatchObject(error)
  expect(shell.changes).toEqual([])
  await run(shell, { lost: ['b', 'a'] })
  expect(s.serving()).toBe('c')
})

it.each(commands)('%s asks once for the names that it lacks', async (_, run) => {
  const s = await situation()
  s.off('ab')
  await expect(run(s.on('c'), { lost: [], askForLost: async () => ['y'] })).rejects.toMatchObject({ code: 'NotConfirmed' })
  const askForLost = vi.fn(async () => ['b'])
  await run(s.on('c'), { lost: ['a'], askForLost })
  expect([askForLost.mock.calls, s.serving()]).toEqual([[[[{ name: 'b', address: 'b' }]]], 'c'])
})

it.each(commands)('%s needs no name of a survivor that responds, unless that falls silent before the swap', async (_, run) => {
  const s = await situation({ members: 'abcde' })
  s.off('abc')
  const gate = async (change) => change === 'stage' && s.partition('d')
  await expect(run(s.on('e', { gate }), { lost: ['a', 'b', 'c'] })).rejects.toMatchObject({ code: 'NotConfirmed' })
  s.partition('')
  await run(s.on('e'), { lost: ['a', 'b', 'c'] })
  expect(s.serving()).toBe('e')
})

it.each(commands)('%s stops if an API server starts to serve before the swap', async (_, run) => {
  const s = await situation()
  s.off('ab')
  closeEtcdPorts(s.world, s.world.host('c'))
  const shell = s.on('c', { gate: async () => s.boot('ab') })
  await expect(run(shell)).rejects.toMatchObject({ code: 'ClusterAlive' })
  expect(shell.changes).toEqual(['stage'])
})

it.each(commands)('%s does not continue an interrupted run while an API server serves', async (_, run) => {
  const s = await situation()
  s.off('ab')
  await s.interrupt('c', 'start', run)
  closeEtcdPorts(s.world, s.world.host('c'))
  s.boot('ab')
  const shell = s.on('c')
  await expect(run(shell)).rejects.toMatchObject({ code: 'ClusterAlive', message: expect.stringContaining('a:6443') })
  expect(shell.changes).toEqual([])
})

it.each([
  ['a new run', () => undefined],
  ['an interrupted run', (s) => s.interrupt('c', 'start', (shell) => shell.restore('backup', { force: true }))],
])("--force lets %s replace the host's own cluster while an API server serves", async (_, prepare) => {
  const s = await situation()
  closeEtcdPorts(s.world, s.world.host('c'))
  await prepare(s)
  await s.on('c').restore('backup', { force: true, lost: [] })
  expect(s.state('c').writes).toEqual([1])
})

it.each([
  ["this host's data", 'production'],
  ['the snapshot', 'foreign'],
])('restore stops for an API server of the cluster of %s, also after an interruption', async (_, kubernetesUid) => {
  const s = await situation()
  s.world.snapshots.set('foreign', { ...s.world.snapshots.get('backup'), kubernetesUid: 'foreign' })
  s.off('ab')
  const restoreBeside = (uid) => {
    const shell = s.on('c')
    shell.survey.host.servingApis = async () => [{ url: 'https://api:6443', kubernetesUid: uid }]
    return shell.restore('foreign')
  }
  await expect(restoreBeside(kubernetesUid)).rejects.toMatchObject({ code: 'ClusterAlive' })
  await s.interrupt('c', 'start', (shell) => shell.restore('foreign'))
  await expect(restoreBeside('foreign')).rejects.toMatchObject({ code: 'ClusterAlive' })
  await expect(restoreBeside('other')).resolves.toBeDefined()
})

it("--force on a test cluster ignores that cluster's own API server", async () => {
  const s = await situation()
  s.off('abc')
  s.reinstall('c')
  await s.on('c').restore('backup', { force: true })
  expect(s.state('c').writes).toEqual([1])
})

it("restore searches for API servers in the snapshot, and on its members' hosts", async () => {
  const s = await situation()
  s.off('ab')
  const shell = s.on('c')
  const servingApis = vi.spyOn(shell.survey.host, 'servingApis')
  await shell.restore('backup')
  expect(servingApis.mock.calls).toEqual(Array(2).fill([urls('abc'), 'backup']))
})

it.each([
  ['a real run', 'abc', false],
  ['a dry run without silent hosts', 'a', true],
])('%s prints no advice about --lost', async (_, members, dryRun) => {
  const s = await situation({ members })
  s.off(members)
  const shell = s.on('a')
  await shell.recover({ dryRun })
  expect(shell.printed.join()).not.toContain('--lost')
})

it('a dry run needs no names, and prints them', async () => {
  const s = await situation()
  s.off('ab')
  const shell = s.on('c')
  await shell.recover({ dryRun: true, lost: [] })
  expect(shell.printed.join()).toContain('--lost a,b')
})

it('a second recovery needs no names of the hosts that the first gave up', async () => {
  const s = await situation()
  await s.recoverOnC({ othersReturn: false })
  await s.rejoin('d', 'c')
  s.off('d')
  await s.on('c').recover({ lost: ['d'] })
  s.boot('ab')
  expect(s.serving()).toBe('c')
})

it("--force gives up the members of the host's own cluster, but not those that only the snapshot names", async () => {
  const s = await situation()
  s.off('ab')
  await s.on('c').restore('backup', { force: true, lost: [] })
  s.reinstall('c')
  await expect(s.on('c').restore('backup', { force: true, lost: [] })).rejects.toMatchObject({ code: 'NotConfirmed' })
  await s.on('c').restore('backup', { force: true, lost: ['a', 'b'] })
  s.boot('ab')
  expect(s.serving()).toBe('c')
})

it.each(['a', 'c'])('--force on %s does not give up the silent members of a cluster that only lists this host', async (host) => {
  const s = await situation()
  s.reinstall(host)
  s.off('b')
  const shell = s.on(host)
  await expect(shell.restore('backup', { force: true, lost: [] })).rejects.toMatchObject({ code: 'NotConfirmed' })
  expect(shell.changes).toEqual([])
})

it("--force on a test cluster stops while an API server of the snapshot's cluster serves", async () => {
  const s = await situation()
  closeEtcdPorts(s.world, s.world.host('c'))
  s.reinstall('c')
  await expect(s.on('c').restore('backup', { force: true })).rejects.toMatchObject({ code: 'ClusterAlive' })
})

it.each([
  ['rejoin', (s) => s.rejoin('c', 'a'), 'abc', [1, 2]],
  ['unfence', (s) => s.on('c').unfence(), 'c', [1]],
])('a member that etcdctl restored yields, until %s', async (_, run, serving, writes) => {
  const s = await situation()
  restoreWithEtcdctl(s.world, s.world.host('c'), 'backup')
  expect(s.serving()).toBe('ab')
  await run(s)
  expect([s.serving(), s.state('c').writes]).toEqual([serving, writes])
})

it('every command on a member that has yielded says how to rejoin or to take over', async () => {
  const s = await situation()
  restoreWithEtcdctl(s.world, s.world.host('c'), 'backup')
  expect(s.serving()).toBe('ab')
  const shell = s.on('c')
  const advice = /"quorate etcd rejoin --endpoints \S+".*"quorate etcd unfence"/
  const error = { code: 'NodeFenced', message: expect.stringContaining('kept its quorum'), remedy: expect.stringMatching(advice) }
  await expect(shell.recover()).rejects.toMatchObject(error)
  await expect(shell.save('now')).rejects.toMatchObject(error)
  const found = await findCurrentCluster(shell.survey)
  expect(clusterStateOf(found.cluster, found).fenced.map(fenceText)).toEqual([expect.stringMatching(advice)])
})

it('the members that a recovery has replaced are not described as restored', async () => {
  const s = await situation()
  await s.recoverOnC()
  const found = await findCurrentCluster(s.on('a').survey)
  expect(clusterStateOf(found.cluster, found).fenced.map(fenceText)).toEqual([expect.stringContaining('FENCED a, b: replaced by')])
})

it('a member that etcdctl restored after a true loss serves, and fences the old members when they return', async () => {
  const s = await situation()
  s.off('ab')
  restoreWithEtcdctl(s.world, s.world.host('c'), 'backup')
  expect(s.serving()).toBe('c')
  s.boot('ab')
  expect(s.serving()).toBe('c')
})

it('a restore on a member that has yielded gives up all hosts of the lost cluster', async () => {
  const s = await situation({ members: 'abcde' })
  restoreWithEtcdctl(s.world, s.world.host('a'), 'backup')
  expect(s.serving()).toBe('bcde')
  s.off('bcde')
  await s.on('a').restore('backup', { force: true })
  s.boot('bcde')
  expect(s.serving()).toBe('a')
})

it('a member that etcdctl restored behind a partition yields when that heals', async () => {
  const s = await situation()
  s.partition('c')
  restoreWithEtcdctl(s.world, s.world.host('c'), 'backup')
  expect(s.serving()).toBe('abc')
  s.partition('')
  expect(s.serving()).toBe('ab')
})

it('a recovery yields if its data returns after its host has rejoined the old cluster', async () => {
  const s = await situation()
  s.partition('c')
  await s.on('c').recover()
  s.world.stop(s.world.host('c'))
  s.partition('')
  await s.rejoin('c', 'a')
  expect(s.serving()).toBe('abc')
  returnDisk(s.world, s.world.host('c'))
  expect(s.serving()).toBe('ab')
})

const nothingFound = { clusters: [], bystanders: [], silent: [], scope: {} }

it('names a member with several URLs once, and only if none responds', () => {
  const urls = ['https://[fd00::1]:2379', 'https://10.0.0.1:2379']
  const lists = [{ members: [{ name: 'cp-1', clientUrls: urls }] }]
  expect(silentHosts(urls, nothingFound, lists)).toEqual([{ name: 'cp-1', address: 'fd00::1' }])
  expect(silentHosts(urls, { ...nothingFound, bystanders: [{ url: urls[1] }] }, lists)).toEqual([])
})

it.each(['cp-1', '10.0.0.1'])('accepts %s for a lost host', async (name) => {
  await expect(confirmLost([{ name: 'cp-1', address: '10.0.0.1' }], { lost: [name] })).resolves.toEqual([name])
})

it("stops for another cluster's API server only if the data does not show its own cluster", () => {
  const check = (stored) => () =>
    assertNoneServes([{ url: 'https://a', kubernetesUid: 'other' }], dataToReplace({ scope: { stored } }), nothingFound)
  expect(check({ kubernetesUid: 'ours' })).not.toThrow()
  expect(check({})).toThrow('still serves')
  expect(check(undefined)).toThrow('still serves')
})
