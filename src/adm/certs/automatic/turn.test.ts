import { afterEach, beforeEach, expect, it } from 'vitest'
import { VirtualClock } from '../../../base/virtual-clock.js'
import { testApiServer, type TestApiServer } from '../../../client/testdata/api-server.js'
import { takeTurn } from './turn.js'

let api: TestApiServer
beforeEach(async () => {
  api = await testApiServer()
})
afterEach(() => api.stop())

const take = (node: string, minute = 0) => takeTurn(api.client, node, new VirtualClock(Date.UTC(2030, 0, 1, 0, minute)))

it('gives the turn to one of several nodes, and to another after its release', async () => {
  for (const round of [1, 2]) {
    const turns = await Promise.all(['a', 'b', 'c'].map((node) => take(`${node}-${round}`)))
    const granted = turns.filter((turn) => turn !== undefined)
    expect(granted).toHaveLength(1)
    await granted[0]?.release()
  }
})

it('lets an interrupted holder continue', async () => {
  await take('cp-1')
  expect(await take('cp-1')).toBeDefined()
})

it.each([11, -11])('waits for a holder, unless its time differs by %i minutes', async (minutes) => {
  await take('cp-1')
  expect(await take('cp-2', 9)).toBeUndefined()
  expect(await take('cp-2', minutes)).toBeDefined()
})
