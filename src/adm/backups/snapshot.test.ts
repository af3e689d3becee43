import { expect, it } from 'vitest'
import { situation } from '../etcd/testdata/model/situations.js'
import { saveServing, servingEtcd } from './snapshot.js'

const { signal } = new AbortController()

it('saves a cluster that has lost a minority', async () => {
  const s = await situation()
  s.off('a')
  const { survey } = s.on('b')
  expect(await saveServing('now', survey, await servingEtcd(survey), signal)).toMatchObject({ hasQuorum: true })
})

it.each([
  ['has no quorum', (s) => s.off('bc'), 'has a quorum'],
  ['is fenced', (s) => s.recoverOnC(), 'is fenced'],
  ['is corrupt', (s) => s.raise('a', 'CORRUPT'), 'CORRUPT'],
])('rejects a cluster that %s', async (_, prepare, why) => {
  const s = await situation()
  await prepare(s)
  await expect(servingEtcd(s.on('a').survey)).rejects.toThrow(why)
})

it('accepts a cluster whose database is full', async () => {
  const s = await situation()
  s.raise('a', 'NOSPACE')
  expect((await servingEtcd(s.on('a').survey)).alarms).toHaveLength(1)
})

it('rejects a snapshot if the cluster was replaced meanwhile', async () => {
  const s = await situation()
  const before = await servingEtcd(s.on('c').survey)
  await s.recoverOnC()
  await expect(saveServing('now', s.on('c').survey, before, signal)).rejects.toThrow('was restored during the snapshot')
})
