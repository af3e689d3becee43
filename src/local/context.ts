/** What the commands of clusters on this machine are given; a test gives its own. */
import type { Clock } from '../base/clock.js'
import { QuorateError } from '../base/errors.js'
import { createExclusively, makeDirectory, readIfPresent, remove } from '../base/node/files.js'
import { checkClusterName, listClusterNames } from './home/cluster-state.js'
import { type ClusterPaths, clustersDirectory } from './home/paths.js'
import type { Platform } from './home/platform.js'
import { ProcessTable } from './home/process-table.js'

export interface LocalContext {
  /** $QUORATE_HOME */
  readonly home: string
  readonly platform: Platform
  readonly clock: Clock
  /** How this package is run: Node and the entry of the command. */
  readonly launcher: { readonly node: string; readonly entry: string }
  /** $KUBECONFIG */
  readonly kubeconfigVariable: string | undefined
}

export function processesOf(context: LocalContext, paths: ClusterPaths): ProcessTable {
  return new ProcessTable(paths, context.platform, context.clock)
}

export const defaultClusterName = 'default'

/** A command as it is to be typed: without a name it may mean another cluster. */
export function commandOn(cluster: string, command: string): string {
  return cluster === defaultClusterName ? `quorate ${command}` : `quorate ${command} -c ${cluster}`
}

/** The cluster that a command without a name means: `default`, or the only one there is. */
export function impliedClusterName(context: LocalContext): string {
  const names = listClusterNames(context.home)
  return names.length === 1 ? (names[0] as string) : defaultClusterName
}

const lockWaitMs = 30_000
const lockPollMs = 50

/** One command at a time changes a cluster. A lock whose holder has died is nobody's. */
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
