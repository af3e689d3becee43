/** Finds a fenced cluster that may be the one to keep, and describes both ways forward. Only the operator knows which writes matter. */
import { hasLeader } from '../../../../adm/etcd/health/report.js'
import { timestamp } from '../../../../base/clock.js'
import { sh } from '../../../../base/shell-word.js'
import { endpointOf, storedReplacement } from '../../../../storage/etcd/fence/cluster-views.js'
import { perRun } from '../../../snapshot/per-run.js'
import { clipped } from '../../../objects/text.js'
import { grouped } from '../../../objects/workloads.js'
import type { Hosts } from '../../host.js'
import { addressOf } from '../urls.js'
import { type Activity, activityOf, hasLastWriteOf, userWrites } from './activity.js'
import { type LastWrites, lastWritesOf } from './last-writes.js'
import { keptRunning, restoreTimeOf } from './restore-time.js'
import { etcdRoster, hasYielded, namesOf, type Place, type Roster, viewsAt, wasRejected } from './roster.js'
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

/** Returns undefined if no cluster is fenced, if the operator has chosen already, or if the fenced cluster was idle or has yielded. */
export const fenceChoice = perRun(async (hosts: Hosts): Promise<FenceChoice | undefined> => {
  // The members of a local cluster of processes are always restored together.
  if (hosts.storeAnswers) return undefined
  const roster = await etcdRoster(hosts)
  const replaced = roster.outsiders.filter(({ standing }) => standing === 'replaced')
  const sides = grouped(replaced, ({ answer }) => answer?.status?.clusterId ?? '')
  if (sides.length > 0 && roster.clusterId === undefined) {
    const ids = viewsAt(replaced).map(({ clusterId }) => clusterId)
    const last = sides.find((side) => !ids.includes(storedReplacement(viewsAt(side))?.successorId ?? ''))
    return last ? withoutSuccessor(hosts, last) : allFenced(hosts, sides)
  }
  for (const fenced of sides.filter(([place]) => !wasRejected(roster, place) && !hasYielded(roster, place))) {
    const choice = await withSuccessor(hosts, roster, fenced)
    if (choice) return choice
  }
  return undefined
})

async function withSuccessor(hosts: Hosts, roster: Roster, fenced: Side): Promise<FenceChoice | undefined> {
  const current = roster.members.filter(({ answer, standing }) => answer?.status && !standing)
  const [time, writes] = await Promise.all([restoreTimeOf(current), lastWritesOf(hosts, fenced)])
  const activity = time && writes ? activityOf(writes, time, await keptRunning(fenced, time)) : 'unknown'
  const hasQuorum = fenced.some(({ answer }) => answer && hasLeader(answer))
  if (activity === 'idle' || (activity === 'unknown' && !hasQuorum)) return undefined
  const currentWrites = await lastWritesOf(hosts, current)
  if (activity === 'unknown' && writes && currentWrites && hasLastWriteOf(currentWrites, writes)) return undefined
  const [fencedHost, currentHost] = [fenced[0].name, current[0]?.name]
  return {
    why: reasons[activity],
    evidence: [
      ...(time ? [`the restore took place at about ${timestamp(time.beganMs)}`] : []),
      ...writesText('the fenced cluster', writes),
      ...writesText('the restored cluster', currentWrites),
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
  const { endpoint, hasYielded: isRestored } = storedReplacement(viewsAt(fenced)) ?? {}
  const other = isRestored ? 'the cluster that kept its quorum' : 'the cluster that replaced it'
  const host = endpoint === undefined ? undefined : hosts.hosts.find(({ address }) => address === addressOf(endpoint)?.host)
  const start = host?.isolation?.undoCommand ?? (host?.isOn ? undefined : host?.startCommand)
  return {
    why: `${other}${endpoint ? `, at ${endpoint},` : ''} does not respond`,
    evidence: writesText('the fenced cluster', await lastWritesOf(hosts, fenced)),
    remedy: [
      'Choose the cluster to keep.',
      `To keep ${isRestored ? other : 'the cluster that replaced this one'}, start its host${start ? ` with \`${start}\`` : ' and its etcd member'}, and run the doctor again.`,
      `If it is lost, or was only a test, run \`quorate etcd unfence --force\` on ${fenced[0].name} while the fenced cluster has a quorum.`,
      'The writes that only the other cluster has are then left behind (docs/hosts/fencing.md).',
    ].join(' '),
  }
}

/** An interrupted `quorate etcd unfence` has fenced one cluster, but not yet lifted the fence of the other. */
async function allFenced(hosts: Hosts, sides: readonly Side[]): Promise<FenceChoice> {
  const writes = sides.map(async (side) => writesText(`the cluster on ${namesOf(side)}`, await lastWritesOf(hosts, side)))
  return {
    why: 'each cluster is fenced in favor of another',
    evidence: (await Promise.all(writes)).flat(),
    remedy: 'Choose the cluster to keep, and run `quorate etcd unfence` on one of its hosts (docs/hosts/fencing.md).',
  }
}

function writesText(cluster: string, writes: LastWrites | undefined): readonly string[] {
  if (!writes) return [`the last writes of ${cluster} were not read`]
  const servedMs = latest(writes.leases.map(({ renewedMs }) => renewedMs))
  return [
    ...(servedMs === undefined ? [] : [`${cluster} last renewed a Lease at ${timestamp(servedMs)}`]),
    ...userWrites(writes)
      .slice(0, writesShown)
      .map(({ name, userMs }) => `${cluster} wrote ${clipped(name)} at ${userMs === undefined ? 'an unknown time' : timestamp(userMs)}`),
  ]
}

function rejoinText(side: readonly Place[]): string {
  const [url = 'URL'] = viewsAt(side).map(endpointOf)
  return `\`${sh`quorate etcd rejoin --endpoints ${url}`}\``
}
