/** Finds the descendants of a process on Linux and macOS. */
import { readdirSync } from 'node:fs'
import { thisMachine } from '../../base/node/process-start.js'

export interface ListedProcess {
  readonly pid: number
  readonly parent: number
  readonly group: number
}

/** Lists the processes of this machine. Linux uses /proc, because minimal systems do not have `ps`. */
export function listProcesses(): ListedProcess[] {
  if (thisMachine.os === 'linux') return readdirSync('/proc').flatMap((entry) => (/^\d+$/.test(entry) ? readProcess(Number(entry)) : []))
  const lines = thisMachine.run('ps', ['-A', '-o', 'pid=', '-o', 'ppid=', '-o', 'pgid=']).trim().split('\n')
  return lines.map((line) => {
    const [pid = 0, parent = 0, group = 0] = line.trim().split(/\s+/).map(Number)
    return { pid, parent, group }
  })
}

function readProcess(pid: number): ListedProcess[] {
  try {
    const stat = thisMachine.readFile(`/proc/${pid}/stat`)
    const [, parent, group] = stat.slice(stat.lastIndexOf(')') + 2).split(' ')
    return [{ pid, parent: Number(parent), group: Number(group) }]
  } catch {
    // The process exited after /proc was listed.
    return []
  }
}

/** Returns the processes that are not in `known`, but whose parent or group leader is. The group finds those whose parent has exited. */
export function childrenOf(known: ReadonlySet<number>, processes: readonly ListedProcess[]): number[] {
  return processes.filter(({ pid, parent, group }) => !known.has(pid) && (known.has(parent) || known.has(group))).map(({ pid }) => pid)
}
