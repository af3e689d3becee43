/** The environment in which the local cluster commands run. Tests supply their own. */
import type { Clock } from '../base/clock.js'
import { QuorateError } from '../base/errors.js'
import { createExclusively, makeDirectory, readIfPresent, remove } from '../base/node/files.js'
import { checkClusterName, listClusterNames } from './home/cluster-state.js'
import { type ClusterPaths, clustersDirectory } from './home/paths.js'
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
}

export function processesOf(context: LocalContext, paths: ClusterPaths): ProcessTable {
  return new ProcessTable(paths, context.platform, context.clock)
}

export const defaultClusterName = 'default'

/** Returns the command line for the user to type. It includes `-c NAME` unless the cluster is the default one. */
export function commandOn(cluster: string, command: string): string {
  return cluster === defaultClusterName ? `quorate ${command}` : `quorate ${command} -c ${cluster}`
}

/** Returns the cluster to use if none is named. That is the only cluster if there is exactly one, and otherwise `default`. */
export function impliedClusterName(context: LocalContext): string {
  const names = listClusterNames(context.home)
  return names.length === 1 ? (names[0] as string) : defaultClusterName
}

const lockWaitMs = 30_000
const lockPollMs = 50

/** Runs `act` with the cluster's lock held, so that one command at a time changes it. The lock of a dead process is taken over. */
export async function withClusterLock<T>({ home, platform, clock }: LocalContext, name: string, act: () => Promise<T>): Promise<T> {
  checkClusterName(name)
  const file = `${clustersDirectory(home)}/.${name}.lock`
  const me = JSON.stringify({ pid: process.pid, start: platform.startOf(process.pid) ?? '' })
  const deadline = clock.monotonic() + lockWaitMs
  makeDirectory(clustersDirectory(home))
  while (!createExclusively(file, me)) {
    const held = readIfPresent(file)
    if (held !== undefined && !isAlive(held, platform)) {
      remove(file)
      continue
    }
    if (clock.monotonic() > deadline)
      throw new QuorateError('ClusterBusy', `another command is changing cluster "${name}"`, {
        remedy: 'Wait for that command to finish, then try again.',
      })
    await clock.sleep(lockPollMs)
  }
  try {
    return await act()
  } finally {
    remove(file)
  }
}

function isAlive(held: string, platform: Platform): boolean {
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
