import { expect, it } from 'vitest'
import type { Frame } from '../live-cluster.js'
import { ChangeLog } from './updates.js'

function frame(state: string, pods: Readonly<Record<string, number>>): Frame {
  const nodes = new Map(Object.entries(pods).map(([name, count]) => [name, { name, pods: count }]))
  return { nowMs: 0, overview: { api: { state }, rehearsal: null }, nodes } as unknown as Frame
}

it('sends each page the changes since its own last poll', () => {
  const log = new ChangeLog()
  const first = log.since(0, frame('available', { a: 1, b: 1, c: 1 }))
  expect(first).toMatchObject({ isFirst: true, overview: { api: { state: 'available' }, rehearsal: null }, nodes: { length: 3 } })
  const changes = { isFirst: false, overview: { api: { state: 'down' } }, nodes: [{ name: 'a', pods: 2 }], removedNodes: ['b'] }
  const poll = (since: number) => log.since(since, frame('down', { a: 2, c: 1 }))
  const second = poll(first.version)
  expect(second).toEqual({ ...changes, version: 2, nowMs: 0 })
  expect(poll(second.version)).toEqual({ version: 3, nowMs: 0, isFirst: false, overview: {}, nodes: [], removedNodes: [] })
  expect(poll(first.version)).toMatchObject(changes)
})
