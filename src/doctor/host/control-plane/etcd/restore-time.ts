/** Dates a restore, and the starts of the old members, from the recovery record and the members' data directories. */
import { quorumOf } from '../../../../base/quorum.js'
import { recoveryOf, votersOf } from '../../../../storage/etcd/fence/cluster-views.js'
import { ifReadable } from '../../per-host.js'
import type { HostEntry } from '../../view.js'
import { pathOnHost } from '../instances.js'
import type { RestoreTime } from './activity.js'
import { type Place, viewsAt } from './roster.js'

/** A restore stores its record when it ends. This allows for the time in which the new member started. */
const startMs = 10_000

/** `current` are the members of the restored cluster. Returns undefined if nothing dates the restore. */
export async function restoreTimeOf(current: readonly Place[]): Promise<RestoreTime | undefined> {
  const recordedMs = recoveryOf(viewsAt(current))?.timeMs
  const builtMs = Math.min(...(await Promise.all(current.map(snapshotTimes))).flat())
  if (recordedMs === undefined) return Number.isFinite(builtMs) ? { beganMs: builtMs, endedMs: builtMs } : undefined
  return { beganMs: builtMs <= recordedMs ? builtMs : recordedMs - startMs, endedMs: recordedMs }
}

/** Every restore, also one with etcd's own tools, writes the member's first Raft snapshot. etcd keeps it until it has five later ones. */
async function snapshotTimes(place: Place): Promise<readonly number[]> {
  const entries = await dataEntries(place, '/member/snap')
  // The times are rounded down to seconds.
  return entries.filter(({ name }) => name.endsWith('.snap')).map(({ modifiedMs }) => modifiedMs + 999)
}

/** Returns whether a majority of the members has run since before the restore. Each start of etcd touches its directory "member". */
export async function keptRunning(side: readonly Place[], { beganMs }: RestoreTime): Promise<boolean> {
  const entries = (await Promise.all(side.map((place) => dataEntries(place, '')))).flat()
  const running = entries.filter(({ name, modifiedMs }) => name === 'member' && modifiedMs < beganMs)
  return running.length >= quorumOf(votersOf(viewsAt(side)[0] ?? { members: [] }).length)
}

async function dataEntries({ instance }: Place, path: string): Promise<readonly HostEntry[]> {
  const directory = instance && pathOnHost(instance, instance.flags.get('data-dir') ?? '')
  return (instance && directory ? await ifReadable(instance.view.list(directory + path)) : undefined) ?? []
}
