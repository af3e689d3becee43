/** Each check must accept a correct run and reject a faulty one. */
import { describe, expect, it } from 'vitest'
import { checkEnded, checkExitCode, type Outcome } from './check-commands.js'
import { checkOneCluster, HolderCheck, hasSwitched } from './check-servers.js'
import { Ledger, type Rewind } from './ledger.js'
import { type Report, type State, stateOf } from './state.js'

function verdict(check: () => void): string {
  try {
    check()
    return 'passes'
  } catch (error) {
    return (error as Error).message
  }
}

describe('the ledger', () => {
  /** Write N is sent at time 10 N, and answered 5 later. */
  function ledgerOf(statuses: readonly number[], rewinds: readonly Rewind[] = []): Ledger {
    const ledger = new Ledger()
    for (const [at, status] of statuses.entries()) ledger.writes.push({ name: `${at}`, from: 10 * at, to: 10 * at + 5, status })
    for (const rewind of rewinds) ledger.rewinds.push(rewind)
    return ledger
  }
  // Writes 1 and 2 overlap the snapshot, and 4 and 5 overlap the command.
  const restore: Rewind = { kind: 'restore', state: { from: 12, to: 22 }, command: { from: 38, to: 58 } }
  const histories = {
    nothing: [],
    'a restore': [restore],
    'a failed restore': [{ ...restore, kind: 'failed restore' }],
    'two restores': [restore, { ...restore, command: { from: 68, to: 69 } }],
    'a takeover': [{ ...restore, kind: 'takeover' }],
    'an unfence': [{ kind: 'unfence', state: { from: 38, to: 38 }, command: restore.command }],
    'a recovery': [{ kind: 'recover', state: { from: 18, to: 38 }, command: restore.command }],
  } as const

  it.each([
    ['nothing', '01234567', 'passes'],
    ['nothing', '0123456', '1 acknowledged but lost'],
    ['a restore', '067', 'passes'],
    ['a restore', '012567', 'passes'],
    ['a restore', '67', 'acknowledged but lost, from 0'],
    ['a restore', '07', 'acknowledged but lost, from 6'],
    ['a restore', '01234567', 'kept by the restore'],
    ['a restore', '0267', 'although a later write was kept'],
    ['a restore', '0467', 'by the restored store but lost'],
    ['a failed restore', '01234567', 'passes'],
    ['a failed restore', '067', 'passes'],
    ['two restores', '017', 'passes'],
    ['two restores', '0167', 'kept by the restore'],
    ['a takeover', '0467', 'passes'],
    ['a takeover', '0123467', 'kept by the restore'],
    ['a takeover', '047', 'acknowledged but lost, from 6'],
    ['an unfence', '012367', 'passes'],
    ['an unfence', '0123567', 'passes'],
    ['an unfence', '01267', 'acknowledged but lost, from 3'],
    ['a recovery', '01234567', 'passes'],
    ['a recovery', '014567', 'passes'],
    ['a recovery', '04567', 'acknowledged but lost, from 1'],
    ['a recovery', '0134567', 'although a later write was kept'],
    ['a recovery', '01567', 'acknowledged but lost, from 4'],
  ] as const)('after %s, with the writes %s: %s', (history, found, expected) => {
    expect(verdict(() => ledgerOf(Array(8).fill(201), histories[history]).check(new Set(found), 100))).toContain(expected)
  })

  it.each([
    [403, '0', 'rejected but stored'],
    [403, '', 'passes'],
    [500, '0', 'passes'],
    [0, '0', 'passes'],
    [0, '', 'passes'],
  ])('for status %i and the writes "%s": %s', (status, found, expected) => {
    expect(verdict(() => ledgerOf([status]).check(new Set(found), 100))).toContain(expected)
  })

  it('does not expect a write that overlaps the list', () => {
    expect(verdict(() => ledgerOf([201]).check(new Set(), 3))).toBe('passes')
  })

  it('chooses a witness that no restore can discard', () => {
    expect([6, 7].map((count) => ledgerOf(Array(count).fill(201), [restore]).witness?.name)).toEqual(['0', '6'])
  })
})

describe('the servers', () => {
  const samples = (statuses: readonly number[], holders = '') =>
    statuses.map((status, at) => ({ node: `cp-${at + 1}`, status, holdsAddress: holders.includes(`${at + 1}`) }))

  it.each([
    [[200, 503, 0], 'passes'],
    [[200, 404, 404], 'two clusters'],
    [[0, 404, 404], 'does not exist on cp-2, cp-3'],
  ])('with the reads %j: %s', (statuses, expected) => {
    expect(verdict(() => checkOneCluster(samples(statuses), 'write'))).toContain(expected)
  })

  it.each([
    [[503, 404, 0], true],
    [[404, 404, 404], true],
    [[200, 404, 503], false],
    [[503, 404, 200], false],
    [[0, 404, 503], false],
    [[503, 503, 503], false],
  ])('with the reads %j, the switch away from cp-1 has ended: %s', (statuses, expected) => {
    expect(hasSwitched(samples(statuses), { write: 'write', former: ['cp-1'] })).toBe(expected)
  })

  it.each([
    [['1', '1', '1'], 200, 'passes'],
    [['12', '12', '2', '12', '', ''], 200, 'passes'],
    [['12', '12', '12'], 200, 'cp-1 and cp-2 hold'],
    [['', '', ''], 200, 'no node holds'],
    [['', '', ''], 503, 'passes'],
  ])('with the holders %j and status %i: %s', (history, status, expected) => {
    const check = new HolderCheck(1)
    const replay = () => history.forEach((holders, at) => check.add(samples([status, status], holders), at))
    expect(verdict(replay)).toContain(expected)
  })
})

const names = ['cp-1', 'cp-2', 'cp-3']
const members = names.map((name, at) => ({ name, endpoint: '', healthy: true, leader: at === 0 }))
const report: Report = {
  apiAnswers: true,
  nodes: names.map((name) => ({ name, role: 'control-plane', address: '', machine: 'on', ready: true })),
  processes: [{ name: 'lb', pid: 1 }],
  components: [],
  store: { kind: 'stacked', quorum: 2, members },
}
const changeNodes = (count: number, change: object) => ({
  nodes: report.nodes.map((node, at) => (at < count ? { ...node, ...change } : node)),
})
const withOff = (count: number): State =>
  stateOf({ ...report, ...changeNodes(count, { machine: 'off' }) }, names.slice(count < 2 ? count : 3))

describe('convergence', () => {
  it.each<[string, Partial<Report>]>([
    ['', {}],
    ['the API does not respond', { apiAnswers: false }],
    ['lb is off', { processes: [{ name: 'lb' }] }],
    ['cp-1 is paused', changeNodes(1, { paused: true })],
    ['cp-1 is isolated', changeNodes(1, { partition: 1 })],
    ['cp-1 is not Ready', changeNodes(1, { ready: false })],
    ['the Node old is left over', { otherNodes: [{ name: 'old' }] }],
    ['the member cp-3 is left over', { nodes: report.nodes.slice(0, 2) }],
    ['cp-3 is not a healthy member', { store: { ...report.store, members: members.slice(0, 2) } }],
    ['etcd has 3 leaders', { store: { ...report.store, members: members.map((member) => ({ ...member, leader: true })) } }],
    ['etcd/cp-1 is not ready', { components: [{ name: 'etcd', node: 'cp-1', state: 'Running', ready: false, restarts: 0, leads: false }] }],
  ])('reports "%s"', (problem, change) => {
    expect(stateOf({ ...report, ...change }, names).problems.join()).toBe(problem)
  })

  it('takes the hosts of an external etcd for members, and not for Nodes', () => {
    const hosts = ['etcd-1', 'etcd-2', 'etcd-3']
    const nodes = [...report.nodes, ...hosts.map((name) => ({ name, role: 'etcd', machine: 'on' }))]
    const store = { kind: 'external', members: members.map((member, at) => ({ ...member, name: hosts[at] })) }
    expect(stateOf({ ...report, nodes, store }, hosts)).toMatchObject({ nodes: names, members: hosts, problems: [] })
  })

  it('does not trust the status of a member that serves no read', () => {
    expect(stateOf(report, names.slice(1)).problems).toEqual(['cp-1 is not a healthy member'])
  })
})

describe('a command', () => {
  it.each([
    [1, 'error: etcd has no leader', 'passes'],
    [null, '', 'hang'],
    [1, 'TypeError: x\n    at up (/quorate.cjs:1:2)\n', 'crash'],
  ])('with exit code %s and the error %j: %s', (code, stderr, expected) => {
    expect(verdict(() => checkEnded('up', { code, stdout: '', stderr }))).toContain(expected)
  })

  it.each<[string, number, string, Partial<Outcome>]>([
    ['kill cp-1', 0, 'passes', { after: withOff(1) }],
    ['kill cp-1', 0, 'without its effect', {}],
    ['kill cp-1', 1, 'nothing prevented it', { isHindered: true }],
    ['kill cp-1', 1, 'passes', { before: withOff(1) }],
    ['start cp-1', 1, 'nothing prevented it', { before: withOff(1) }],
    ['start cp-1', 1, 'passes', { before: withOff(1), isHindered: true }],
    ['start cp-1', 1, 'passes', { isHindered: true }],
    ['up', 0, 'passes', {}],
    ['up', 0, 'without its effect', { after: withOff(1) }],
    ['up', 0, 'passes', { after: withOff(1), isDiskFull: true }],
    ['up', 0, 'without its effect', { after: { ...withOff(0), replaced: ['cp-1'] }, isHindered: true }],
    ['up', 1, 'nothing prevented it', { before: withOff(3) }],
    ['up', 1, 'passes', { isHindered: true }],
    ['down', 0, 'without its effect', { after: withOff(3) }],
    ['down', 1, 'nothing prevented it', { isHindered: true }],
    ['down', 1, 'passes', { isDiskFull: true }],
    ['save', 1, 'nothing prevented it', {}],
    ['save', 1, 'passes', { before: withOff(3) }],
    ['recover', 0, 'had a quorum', { before: withOff(1) }],
    ['recover', 1, 'passes', { before: withOff(1) }],
    ['recover', 0, 'passes', { before: withOff(2) }],
    ['recover', 1, 'nothing prevented it', { before: withOff(2) }],
    ['restore-on cp-3', 1, 'nothing prevented it', { before: withOff(2) }],
    ['test-backup', 1, 'nothing prevented it', { before: withOff(3) }],
    ['test-backup cp-1', 1, 'passes', { before: withOff(1) }],
    ['unfence cp-1', 1, 'nothing prevented it', { before: { ...withOff(0), replaced: ['cp-1', 'cp-2'] } }],
    ['unfence cp-1', 1, 'passes', { before: { ...withOff(0), replaced: ['cp-1'] } }],
    ['unfence cp-3', 1, 'passes', { before: { ...withOff(0), replaced: ['cp-1', 'cp-2'] } }],
    ['node add', 0, 'without its effect', {}],
    ['node remove cp-1', 0, 'without its effect', {}],
    ['partition cp-1', 0, 'without its effect', {}],
    ['heal', 0, 'without its effect', { after: { ...withOff(0), isolated: ['cp-1'] } }],
  ])('"%s" with exit code %i: %s (%#)', (step, code, expected, change) => {
    const outcome = {
      step,
      code,
      before: withOff(0),
      after: withOff(0),
      isHindered: false,
      mustRefuse: false,
      isDiskFull: false,
      ...change,
    }
    expect(verdict(() => checkExitCode(outcome))).toContain(expected)
  })
})
