/**
 * Runs the system tests in one CPU cgroup on cgroup v1. In the root group, each process of a local cluster weighs as much as all namespace
 * hosts together, so the test with hosts would starve. On cgroup v2, the login session is already such a group.
 */
import { appendFileSync, existsSync, mkdirSync, readdirSync } from 'node:fs'
import { join } from 'node:path'
import { readControl, removeGroup } from '../../../src/base/node/cgroup-removal.js'
import { missingForHosts } from './hosts.js'

const hierarchy = '/sys/fs/cgroup/cpu'

/** Vitest calls this before the first test, and the returned function after the last one. */
export function setup(): (() => void) | undefined {
  const isInRootGroup = /[:,]cpu(,\w+)*:\/$/m.test(readControl('/proc/self/cgroup'))
  if (!isInRootGroup || missingForHosts() !== undefined) return undefined
  return joinTestGroup(hierarchy)
}

/** Moves this process into a new group below `root`, and returns a function that removes the group. */
export function joinTestGroup(root: string): () => void {
  removeAbandoned(root)
  const group = join(root, `quorate-tests-${process.pid}`)
  mkdirSync(group, { recursive: true })
  moveTo(group, String(process.pid))
  return () => {
    // Vitest's own child processes can outlive the teardown, and a group with a process cannot be removed.
    for (const pid of readControl(join(group, 'cgroup.procs')).match(/\d+/g) ?? []) moveTo(root, pid)
    removeGroup(group)
  }
}

/** A run that is killed has no teardown. The kernel keeps a group that still has a process. */
function removeAbandoned(root: string): void {
  for (const name of readdirSync(root)) {
    const owner = /^quorate-tests-(\d+)$/.exec(name)?.[1]
    if (owner && !existsSync(`/proc/${owner}`)) removeGroup(join(root, name))
  }
}

function moveTo(group: string, pid: string): void {
  try {
    appendFileSync(join(group, 'cgroup.procs'), `${pid}\n`)
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'ESRCH') throw error
  }
}
