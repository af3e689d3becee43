import { expect, it } from 'vitest'
import { planRemoval } from './plan.js'

/** In `hosts`, "a" is a healthy voter, "b!" an unhealthy one and "c?" a learner. A member's ID is its host and its cluster's ID. */
function view(clusterId, hosts, hasQuorum = true) {
  const members = hosts.split(' ').map(([host, mark]) => ({ id: host + clusterId, host, isVoter: mark !== '?', isHealthy: mark !== '!' }))
  return { clusterId, hasQuorum, members }
}
const member = (...args) => ({ hasMember: true, isNode: true, view: view(...args) })
const stranded = (clusterId, hosts) => member(clusterId, hosts, false)
const client = (...args) => ({ ...member(...args), hasMember: false })
const crashed = { hasMember: true, isNode: true, problem: 'cannot query etcd' }
const worker = { hasMember: false, isNode: true }
const empty = { hasMember: false, isNode: false }
const off = { problem: 'is off' }

/** Removes the host "a". The reports belong to "a", "b", "c" and "d". */
function outcome(reports) {
  const [target, ...others] = reports.map((report, at) => ({ host: 'abcd'[at], ...report }))
  try {
    const removals = planRemoval(target, others, (words) => `quorate ${words}`)
    return removals.map(({ memberId, through }) => `${memberId} through ${through}`).join() || 'only the host'
  } catch (error) {
    return `${error.code}: ${error.message}`
  }
}

it.each([
  ['one of two members', [member('1', 'a b'), member('1', 'a b')], 'a1 through b'],
  ['a member that is off', [off, member('1', 'a! b c'), member('1', 'a! b c')], 'a1 through b'],
  ['an isolated member', [stranded('1', 'a b! c!'), member('1', 'a! b c'), member('1', 'a! b c')], 'a1 through b'],
  ['a member beside an isolated one', [member('1', 'a b! c d'), stranded('1', 'a! b c! d!'), member('1', 'a b! c d')], 'a1 through c'],
  ['a member that a reset left behind', [empty, member('1', 'a! b c')], 'a1 through b'],
  ['a learner', [crashed, member('1', 'a? b')], 'a1 through b'],
  ['an external member', [member('1', 'a c'), client('1', 'a c'), crashed], 'a1 through b'],
  ['a member that only its own host can query', [member('1', 'a b'), crashed], 'a1 through a'],
  ['a member beside a replaced host that is silent', [member('2', 'a b'), member('2', 'a b'), crashed], 'a2 through b'],
  ['a separate cluster whose former member is still listed', [member('2', 'a'), member('1', 'a! b c')], 'a1 through b'],
  ['an empty host among empty hosts', [empty, empty], 'only the host'],
  ['an empty host beside hosts that are off', [empty, off, crashed], 'only the host'],
  ['a host that is off among empty hosts', [off, empty], 'only the host'],
  ['a worker during a lost quorum', [worker, stranded('1', 'b c!'), off], 'only the host'],
  ['a worker that is off, like another', [off, member('1', 'b'), off], 'only the host'],
  ['a worker that is off, beside a crashed member', [off, member('1', 'b c! d'), crashed], 'only the host'],
  ['a control plane node with external etcd', [client('1', 'b'), member('1', 'b')], 'only the host'],
  ['a separate cluster', [member('2', 'a'), member('1', 'b')], 'only the host'],
  ['a fenced host', [member('2', 'b'), member('2', 'b'), member('2', 'b')], 'only the host'],
  ['a replaced host that is off, like another', [off, member('2', 'b'), off], 'only the host'],
  ['a replaced host with an outdated list', [stranded('1', 'a b! c!'), member('2', 'b'), off], 'only the host'],
  ['a host whose member an interrupted run removed', [crashed, member('1', 'b')], 'only the host'],
  ['a host that a stranded cluster does not list', [off, member('1', 'b'), stranded('2', 'c d!')], 'only the host'],
])('removes %s', (_, reports, expected) => {
  expect(outcome(reports)).toBe(expected)
})

it.each([
  ['the only member', [member('1', 'a'), empty], /^MemberNeeded.*only voting/],
  ['the only voter', [member('1', 'a b?'), crashed, member('2', 'c')], /^MemberNeeded.*only voting/],
  ['the only member that another host uses', [member('1', 'a'), client('1', 'a'), member('2', 'c')], /^MemberNeeded.*only voting/],
  ['a member that the quorum needs', [member('1', 'a b c!'), member('1', 'a b c!'), off], /^MemberNeeded.*Unhealthy members: c$/],
  ['a member of a cluster without a quorum', [off, stranded('1', 'a! b'), empty], /^NoQuorum.*: a is off; b finds no quorum$/],
  ['the last survivor', [stranded('1', 'a b!'), off], /^NoQuorum.*: a finds no quorum; b is off$/],
  ['a crashed member among empty hosts', [crashed, empty], /^NoQuorum.*: a cannot query etcd$/],
  ['a host that is off, beside a worker', [off, worker], /^NoQuorum.*: a is off$/],
  ['a host that is off, like the only other one', [off, off], /^NoQuorum.*: a is off; b is off$/],
  ['a member of a stranded cluster beside another', [off, stranded('1', 'a! b'), member('2', 'c')], /^NoQuorum.*: b finds no quorum$/],
  ['a survivor beside another cluster', [stranded('1', 'a b!'), off, member('2', 'c')], /^NoQuorum.*: a finds no quorum$/],
  ['a host that a silent member may need', [off, crashed, member('2', 'c')], /^NoQuorum.*: b cannot query etcd$/],
])('keeps %s', (_, reports, expected) => {
  expect(outcome(reports)).toMatch(expected)
})
