/** The environment in which the local cluster commands run. Tests supply their own. */
import { existsSync } from 'node:fs'
import { join } from 'node:path'
import type { Clock } from '../base/clock.js'
import { QuorateError } from '../base/errors.js'
import { makeDirectory, remove, writeFileAtomically } from '../base/node/files.js'
import { loadTimeoutScale, timeoutScaleText } from '../base/node/timeout-scale-file.js'
import { pollUntil } from '../base/poll.js'
import { tryLockFile } from '../base/node/lock-file.js'
import { checkClusterName, listClusterNames } from './home/cluster-state.js'
import { type ClusterPaths, clusterPaths, clustersDirectory } from './home/paths.js'
import type { Platform } from './home/platform.js'
import { ProcessTable } from './home/process-table.js'

export interface LocalContext {
  /** The directory of all local clusters ($QUORATE_HOME). */
  readonly home: string
  readonly platform: Platform
  readonly clock: Clock
  /** The Node.js binary and the entry script that run Quorate. */
  readonly launcher: { readonly node: string; readonly entry: string }
  /** The value of $KUBECONFIG. */
  readonly kubeconfigVariable: string | undefined
  /** The command's --wait, if it has one. */
  readonly waitMs?: number
}

/** Returns the limit for one step of a start. A longer --wait raises it. */
export function startLimitMs({ waitMs = 0 }: LocalContext, usualMs: number): number {
  return Math.max(usualMs, waitMs)
}

/** Saves the timeout scale, if one is set, for the later commands that change the cluster. */
export function saveTimeoutScale({ home }: LocalContext, name: string): void {
  const text = timeoutScaleText()
  if (text && existsSync(clusterPaths(home, name).state)) writeFileAtomically(scaleFile(home, name), text)
}

function scaleFile(home: string, name: string): string {
  return join(clusterPaths(home, name).dir, 'timeout-scale.env')
}

export function processesOf(context: LocalContext, paths: ClusterPaths): ProcessTable {
  return new ProcessTable(paths, context.platform, context.clock)
}

export const defaultClusterName = 'default'

/** Returns the command line for the user to type. It includes `-c NAME` unless the cluster is the default one. */
export function commandOn(cluster: string, command: string): string {
  return cluster === defaultClusterName ? `quorate ${command}` : `quorate ${command} -c ${cluster}`
}

const lockWaitMs = 30_000
const lockPollMs = 50

/** Runs `act` with the cluster's lock held, so that one command at a time changes it. The lock of a dead process is taken over. */
export async function withClusterLock<T>({ home, platform, clock }: LocalContext, name: string, act: () => Promise<T>): Promise<T> {
  checkClusterName(name)
  const file = `${clustersDirectory(home)}/.${name}.lock`
  const acquire = (): boolean => tryLock(file, platform)
  loadTimeoutScale(scaleFile(home, name))
  makeDirectory(clustersDirectory(home))
  if (!(await pollUntil({ clock, timeoutMs: lockWaitMs, intervalMs: lockPollMs }, acquire)))
    throw new QuorateError('ClusterBusy', `another command is changing cluster "${name}"`, {
      remedy: 'Wait for that command to finish, then try again.',
    })
  try {
    return await act()
  } finally {
    remove(file)
  }
}

/** Takes a lock file for this process unless a running process holds it. Removing the file releases the lock. */
export function tryLock(file: string, platform: Platform): boolean {
  return tryLockFile(file, holderRecord(platform), (held) => !isHolderAlive(held, platform))
}

/** Returns the text that identifies this process, even after its PID is reused. */
export function holderRecord(platform: Platform): string {
  return JSON.stringify({ pid: process.pid, start: platform.startOf(process.pid) ?? '' })
}

/** Returns whether the process of a `holderRecord` is running. */
export function isHolderAlive(held: string, platform: Platform): boolean {
  try {
    const { pid, start } = JSON.parse(held) as { pid: number; start: string }
    return platform.startOf(pid) === start
  } catch {
    return false
  }
}

export function clusterUnknown(context: LocalContext, name: string): QuorateError {
  const others = listClusterNames(context.home)
  return new QuorateError('ClusterUnknown', `cluster "${name}" does not exist`, {
    remedy:
      others.length > 0
        ? `Specify an existing cluster (${others.join(', ')}), or run \`quorate up ${name}\` to create this one.`
        : `Run \`quorate up ${name}\` to create it.`,
  })
}
