/**
 * Runs the system tests in one CPU cgroup on cgroup v1. In the root group, each process of a local cluster weighs as much as all namespace
 * hosts together, so the test with hosts would starve. On cgroup v2, the login session is already such a group.
 */
import { mkdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { readControl, removeGroup } from '../../../src/base/node/cgroup-removal.js'
import { missingForHosts } from './hosts.js'

const hierarchy = '/sys/fs/cgroup/cpu'

/** Vitest calls this before the first test, and the returned function after the last one. */
export function setup(): (() => void) | undefined {
  const isInRootGroup = /[:,]cpu(,\w+)*:\/$/m.test(readControl('/proc/self/cgroup'))
  if (!isInRootGroup || missingForHosts() !== undefined) return undefined
  const group = join(hierarchy, `quorate-tests-${process.pid}`)
  mkdirSync(group, { recursive: true })
  moveTo(group)
  return () => {
    moveTo(hierarchy)
    removeGroup(group)
  }
}

function moveTo(group: string): void {
  writeFileSync(join(group, 'cgroup.procs'), String(process.pid))
}
