/** Waits for the namespaces that unshare(1) creates, and writes the ID maps of a user namespace. */
import { readFileSync, readlinkSync } from 'node:fs'
import { userInfo } from 'node:os'
import type { Clock } from '../../../base/clock.js'
import { QuorateError } from '../../../base/errors.js'
import { readIfPresent } from '../../../base/node/files.js'
import { pollUntil } from '../../../base/poll.js'
import { slowMachineHint } from '../../../base/timeout-scale.js'
import { subordinateRange, writeIdMaps } from './id-maps.js'

const pollMs = 10
const timeoutMs = 30_000

/** Writes the ID maps of a process that was just started as `unshare --user`. */
export async function mapUserIds(pid: number, clock: Clock): Promise<void> {
  await until('timed out waiting for unshare to create the user namespace', clock, () => hasOwnNamespace(pid, 'user'))
  const { username: name, uid, gid } = userInfo()
  const users = subordinateRange(readFileSync('/etc/subuid', 'utf8'), { name, id: uid })
  const groups = subordinateRange(readFileSync('/etc/subgid', 'utf8'), { name, id: uid })
  if (!users || !groups)
    throw new QuorateError('NoSubordinateIds', `user ${name} needs a range of subordinate IDs in both /etc/subuid and /etc/subgid`)
  await writeIdMaps(pid, { ...users, self: uid }, { ...groups, self: gid })
}

/** Returns the PID, as this machine sees it, of the first process in the namespaces of `unshare --pid --net --fork`. */
export async function firstProcess(unshare: number, clock: Clock): Promise<number> {
  let found = 0
  await until('timed out waiting for unshare to create the PID and network namespaces', clock, () => {
    const children = readFileSync(`/proc/${unshare}/task/${unshare}/children`, 'utf8').trim().split(' ').map(Number)
    found = children.find((pid) => pid > 0 && hasOwnNamespace(pid, 'pid') && hasOwnNamespace(pid, 'net')) ?? 0
    return found > 0
  })
  return found
}

/** Returns the first process of the container host that a node's process runs, or undefined if it runs none. */
export function firstProcessOfNode(node: number): number | undefined {
  const childrenOf = (pid: number): number[] => readIfPresent(`/proc/${pid}/task/${pid}/children`)?.match(/\d+/g)?.map(Number) ?? []
  return childrenOf(node)
    .flatMap(childrenOf)
    .find((pid) => hasOwnNamespace(pid, 'pid'))
}

function hasOwnNamespace(pid: number, kind: 'user' | 'net' | 'pid'): boolean {
  try {
    return readlinkSync(`/proc/${pid}/ns/${kind}`) !== readlinkSync(`/proc/self/ns/${kind}`)
  } catch {
    return false
  }
}

async function until(problem: string, clock: Clock, done: () => boolean): Promise<void> {
  if (!(await pollUntil({ clock, timeoutMs, intervalMs: pollMs }, done)))
    throw new QuorateError('HostNotMade', problem, { remedy: slowMachineHint })
}
