import { expect, it, onTestFinished, vi } from 'vitest'
import { realClock } from '../../base/real-clock.js'
import { freePort } from '../../base/testdata/free-ports.js'
import { serveEtcd } from '../../storage/etcd-server/server.js'
import { openMemoryStore } from '../../storage/memory/memory.js'
import { surveyCluster } from './cluster-state.js'
import { changeMembers } from './operations.js'
import { errorAt, statusAndPeers, withMember } from './survey.js'

it('connects to a real server by default', async () => {
  const [clock, port] = [realClock(), await freePort()]
  const server = await serveEtcd({ engine: openMemoryStore({ clock }), clock, address: { host: '127.0.0.1', port } })
  onTestFinished(() => server.close())
  const survey = { access: { endpoints: [`http://127.0.0.1:${port}`] }, clock }
  expect((await surveyCluster(survey)).quorum).toEqual({ voters: 1, needed: 1, healthy: 1, margin: 0 })
  expect(await changeMembers(survey, (members) => members.list())).toHaveLength(1)
})

it('closes a connection after a failure', async () => {
  const close = vi.fn()
  const survey = { access: {}, io: { member: () => ({ close }) } }
  await expect(withMember('', survey, () => Promise.reject(new Error('failed')))).rejects.toThrow('failed')
  expect(close).toHaveBeenCalledOnce()
})

it('gives a learner an empty member list', async () => {
  expect(await statusAndPeers({ status: async () => 'status', members: () => Promise.reject(new Error('learner')) })).toEqual([
    'status',
    [],
  ])
})

it.each(['refused', 'https://a:1: refused'])('names the URL once in "%s"', (message) => {
  expect(errorAt('https://a:1', new Error(message))).toBe('https://a:1: refused')
})
