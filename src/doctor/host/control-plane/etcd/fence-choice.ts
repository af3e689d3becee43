/** Finds a fenced cluster that may be the one to keep, and describes both ways forward. Only the operator knows which writes matter. */
import { hasLeader } from '../../../../adm/etcd/health/report.js'
import { sh } from '../../../../base/shell-word.js'
import { perRun } from '../../../reads/per-run.js'
import { clipped } from '../../../text.js'
import { grouped } from '../../../workloads.js'
import type { Hosts } from '../../host.js'
import { ifReadable } from '../../per-host.js'
import { pathOnHost } from '../instances.js'
import { addressOf } from '../urls.js'
import { type Activity, activityOf, hasLastWriteOf, type RestoreTime, userWrites } from './activity.js'
import { ownReplacement } from './answer.js'
import { type LastWrites, lastWritesOf } from './last-writes.js'
import { etcdRoster, namesOf, type Place, type Roster } from './roster.js'
import { latest } from './stored-times.js'

export interface FenceChoice {
  /** A clause that says why the doctor does not choose. */
  readonly why: string
  readonly evidence: readonly string[]
  /** Both ways forward. They are text, because scripts run the commands of a finding. */
  readonly remedy: string
}

type Side = readonly [Place, ...Place[]]

const reasons: Readonly<Record<Exclude<Activity, 'idle'> | 'unknown', string>> = {
  wrote: 'the fenced cluster accepted writes after the restore',
  served: 'the fenced cluster still had its quorum and was serving',
  unclear: 'the fenced cluster served after the restore, and may have accepted writes',
  unknown: 'the fenced cluster has a quorum, and may have accepted writes after the restore',
}

const writesShown = 5
/** A restore stores its record when it ends. This allows for the time in which the new member started. */
const startMs = 10_000

/** Returns undefined if no cluster is fenced, or if the evidence shows that its hosts can rejoin without losing a later write. */
export const fenceChoice = perRun(async (hosts: Hosts): Promise<FenceChoice | undefined> => {
  // The members of a local cluster of processes are always restored together.
  if (hosts.storeAnswers) return undefined
  const roster = await etcdRoster(hosts)
  const replaced = roster.outsiders.filter(({ standing }) => standing === 'replaced')
  for (const fenced of grouped(replaced, ({ answer }) => answer?.status?.clusterId ?? '')) {
    const choice = await (roster.clusterId === undefined ? withoutSuccessor(hosts, fenced) : withSuccessor(hosts, roster, fenced))
    if (choice) return choice
  }
  return undefined
})

async function withSuccessor(hosts: Hosts, roster: Roster, fenced: Side): Promise<FenceChoice | undefined> {
  const current = roster.members.filter(({ answer, standing }) => answer?.status && !standing)
  const [time, writes] = await Promise.all([restoreTimeOf(current), lastWritesOf(hosts, fenced)])
  const activity = time && writes ? activityOf(writes, time) : 'unknown'
  const hasQuorum = fenced.some(({ answer }) => answer && hasLeader(answer))
  if (activity === 'idle' || (activity === 'unknown' && !hasQuorum)) return undefined
  const currentWrites = await lastWritesOf(hosts, current)
  if (activity === 'unknown' && writes && currentWrites && hasLastWriteOf(currentWrites, writes)) return undefined
  const [fencedHost, currentHost] = [fenced[0].name, current[0]?.name]
  return {
    why: reasons[activity],
    evidence: [
      ...(time ? [`the restore took place at about ${timeText(time.beganMs)}`] : []),
      ...writesText('fenced', writes),
      ...writesText('restored', currentWrites),
    ],
    remedy: [
      'Choose the cluster to keep. The writes that only the other one has are set aside.',
      `To save both first, run \`quorate etcd snapshot save FILE\` on ${currentHost}, and \`quorate etcd snapshot save FILE --fenced\` on ${fencedHost}.`,
      `To keep the restored cluster, run ${rejoinText(current)} on ${namesOf(fenced)}, one host at a time.`,
      `To keep the fenced cluster, run \`quorate etcd unfence\` on ${fencedHost} while that cluster has a quorum, and then ${rejoinText(fenced)} on ${namesOf(current)} (docs/hosts/fencing.md).`,
    ].join(' '),
  }
}

async function withoutSuccessor(hosts: Hosts, fenced: Side): Promise<FenceChoice> {
  const endpoint = fenced.map(({ answer }) => answer && ownReplacement(answer)).find(Boolean)?.endpoint
  const host = endpoint === undefined ? undefined : hosts.hosts.find(({ address }) => address === addressOf(endpoint)?.host)
  const start = host?.isolation?.undoCommand ?? (host?.isOn ? undefined : host?.startCommand)
  return {
    why: `the cluster that replaced it${endpoint ? `, at ${endpoint},` : ''} does not respond`,
    evidence: writesText('fenced', await lastWritesOf(hosts, fenced)),
    remedy: [
      'Choose the cluster to keep.',
      `To keep the restored cluster, start its host${start ? ` with \`${start}\`` : ' and its etcd member'}, and run the doctor again.`,
      `If it is lost, or was only a test, run \`quorate etcd unfence --force\` on ${fenced[0].name} while the fenced cluster has a quorum.`,
      'The writes that only the restored cluster has are then left behind (docs/hosts/fencing.md).',
    ].join(' '),
  }
}

async function restoreTimeOf(current: readonly Place[]): Promise<RestoreTime | undefined> {
  // A record that came with the snapshot describes an earlier restore.
  const recordedMs = latest(
    current.map(({ answer }) => {
      const recovery = answer?.lineage?.recovery
      return recovery?.clusterId === answer?.status?.clusterId ? recovery?.timeMs : undefined
    }),
  )
  const builtMs = Math.min(...(await Promise.all(current.map(snapshotTimes))).flat())
  if (recordedMs === undefined) return Number.isFinite(builtMs) ? { beganMs: builtMs, endedMs: builtMs } : undefined
  return { beganMs: builtMs <= recordedMs ? builtMs : recordedMs - startMs, endedMs: recordedMs }
}

/** Every restore, also one with etcd's own tools, writes the member's first Raft snapshot. etcd keeps it until it has five later ones. */
async function snapshotTimes({ instance }: Place): Promise<readonly number[]> {
  const directory = instance && pathOnHost(instance, instance.flags.get('data-dir') ?? '')
  const entries = instance && directory ? await ifReadable(instance.view.list(`${directory}/member/snap`)) : undefined
  // The times are rounded down to seconds.
  return (entries ?? []).filter(({ name }) => name.endsWith('.snap')).map(({ modifiedMs }) => modifiedMs + 999)
}

const timeText = (ms: number): string => new Date(ms).toISOString().replace(/\.\d+Z$/, 'Z')

function writesText(side: 'fenced' | 'restored', writes: LastWrites | undefined): readonly string[] {
  if (!writes) return [`the last writes of the ${side} cluster were not read`]
  const servedMs = latest(writes.leases.map(({ renewedMs }) => renewedMs))
  return [
    ...(servedMs === undefined ? [] : [`the ${side} cluster last renewed a Lease at ${timeText(servedMs)}`]),
    ...userWrites(writes)
      .slice(0, writesShown)
      .map(
        ({ name, userMs }) =>
          `the ${side} cluster wrote ${clipped(name)} at ${userMs === undefined ? 'an unknown time' : timeText(userMs)}`,
      ),
  ]
}

function rejoinText(side: readonly Place[]): string {
  const urls = side.flatMap(({ answer }) => answer?.status?.members.find(({ id }) => id === answer.status?.memberId)?.clientUrls ?? [])
  return `\`${sh`quorate etcd rejoin --endpoints ${urls[0] ?? 'URL'}`}\``
}
