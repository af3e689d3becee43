import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { checkHistory, checkProgress } from './check.js'
import type { History, LoggedChange, Operation, Snapshot, Watch } from './history.js'
import { buildPorcupine, goMissing } from './linearizability.js'

const name = 'a'
const change = (type: LoggedChange['type'], revision: number, value: string, more = {}): LoggedChange => ({
  type,
  name,
  uid: 'u',
  revision,
  value,
  ...more,
})
/** Runs from `call` to the next position, so operations two apart do not overlap. */
const op = (call: number, kind: Operation['kind'], outcome: Operation['outcome'], more: Partial<Operation> = {}): Operation => ({
  server: 0,
  name,
  call,
  return: call + 1,
  kind,
  outcome,
  ...more,
})
const list = (call: number, revision: number, ...items: LoggedChange[]): Snapshot => ({
  server: 0,
  call,
  return: call + 1,
  revision,
  items,
})
const watch = (from: number, ...events: Watch['events']): Watch => ({ server: 0, from, events })

const added = change('ADDED', 10, 'x')
const modified = change('MODIFIED', 11, 'y')
const deleted = change('DELETED', 12, 'y')

/** Every history begins with a create of x at revision 10 and an update to y at revision 11, both done by position 4. */
const historyWith = ({ operations = [], log = [], snapshots = [], watches = [] }: Partial<History>): History => ({
  names: [name],
  operations: [
    op(1, 'create', 'Ok', { value: 'x', revision: 10 }),
    op(3, 'update', 'Ok', { value: 'y', expect: 10, revision: 11 }),
    ...operations,
  ],
  log: [added, modified, ...log],
  snapshots,
  watches,
  faults: [],
})

const z = change('MODIFIED', 12, 'z')
const good: Record<string, Partial<History>> = {
  'a read that overlaps a write and returns the old value': { operations: [op(2, 'get', 'Ok', { value: 'x', revision: 10, return: 9 })] },
  'a true conflict': { operations: [op(5, 'update', 'Conflict', { value: 'z', expect: 10 })] },
  'a write of unknown outcome without effect': { operations: [op(5, 'update', 'Unknown', { value: 'z', expect: 11 })] },
  'a write of unknown outcome that takes effect after a later read': {
    operations: [op(5, 'update', 'Unknown', { value: 'z', expect: 11 }), op(7, 'get', 'Ok', { value: 'y', revision: 11 })],
    log: [z],
  },
  'a delete of unknown outcome': { operations: [op(5, 'delete', 'Unknown'), op(7, 'get', 'NotFound')], log: [deleted] },
  'complete watches and lists': {
    watches: [watch(9, added, { type: 'BOOKMARK', revision: 10 }, modified), watch(10, modified), watch(9, added)],
    snapshots: [list(5, 11, modified)],
  },
}

const bad: [string, Partial<History>, string[]][] = [
  ['a stale read', { operations: [op(5, 'get', 'Ok', { value: 'x', revision: 10 })] }, ['not linearizable']],
  ['a stale list', { snapshots: [list(5, 10, added)] }, ['not linearizable']],
  ['a false conflict', { operations: [op(5, 'update', 'Conflict', { value: 'z', expect: 11 })] }, ['not linearizable']],
  ['a false NotFound', { operations: [op(5, 'patch', 'NotFound', { value: 'z' })] }, ['not linearizable']],
  [
    'two winners of one compare-and-swap',
    { operations: [op(3, 'update', 'Ok', { value: 'z', expect: 10, revision: 12 })], log: [z] },
    ['not linearizable'],
  ],
  [
    'a patch of a stale object',
    { operations: [op(5, 'patch', 'Ok', { value: 'z', revision: 12 })], log: [{ ...z, previous: 'x' }] },
    ['not linearizable'],
  ],
  [
    'a conflict for an update that took effect',
    { operations: [op(5, 'update', 'Conflict', { value: 'z', expect: 11 })], log: [z] },
    ['rejected write applied', 'not linearizable'],
  ],
  [
    'NotFound for a delete that took effect',
    { operations: [op(5, 'delete', 'NotFound')], log: [deleted] },
    ['write without a request', 'not linearizable'],
  ],
  [
    'a patch that was applied twice',
    {
      operations: [op(5, 'patch', 'Unknown', { value: 'z' })],
      log: [{ ...z, previous: 'y' }, change('MODIFIED', 13, 'z', { previous: 'z' })],
    },
    ['write applied twice'],
  ],
  ['a lost write', { operations: [op(5, 'update', 'Ok', { value: 'z', expect: 11, revision: 12 })] }, ['acknowledged write lost']],
  ['a list that is not the state at its revision', { snapshots: [list(5, 10, modified)] }, ['wrong snapshot']],
  ['a skipped event', { watches: [watch(9, modified)] }, ['watch gap']],
  ['a repeated event', { watches: [watch(9, added, added)] }, ['watch gap']],
  ['an event of the wrong type', { watches: [watch(10, { ...modified, type: 'ADDED' })] }, ['watch gap']],
  ['a bookmark that overtakes an event', { watches: [watch(9, added, { type: 'BOOKMARK', revision: 11 })] }, ['watch gap']],
]

describe.skipIf(goMissing)(`the history checker${goMissing ? ` (${goMissing})` : ''}`, () => {
  let dir: string
  let porcupine: string
  beforeAll(async () => {
    dir = mkdtempSync(join(tmpdir(), 'quorate-porcupine-'))
    porcupine = await buildPorcupine(dir)
  }, 10 * 60_000)
  afterAll(() => rmSync(dir, { recursive: true, force: true }))

  it.each(Object.entries(good))('accepts %s', async (_, parts) => {
    expect(await checkHistory(porcupine, historyWith(parts))).toEqual([])
  })

  it.each(bad)('rejects %s', async (_, parts, kinds) => {
    expect((await checkHistory(porcupine, historyWith(parts))).map(({ kind }) => kind)).toEqual(kinds)
  })
})

it('rejects a history with too little progress', () => {
  expect(checkProgress(historyWith({}))).toContainEqual({
    kind: 'too little progress',
    detail: '2 acknowledged writes on server 0; at least 50 are needed',
  })
})
