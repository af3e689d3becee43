/** The reports of `quorate etcd status` and `quorate etcd health`. */
import { type EtcdClusterState, fenceText, type MemberState, quorumText, surveyCluster } from '../../adm/etcd/cluster-state.js'
import { checkMembers } from '../../adm/etcd/member-checks.js'
import { table } from '../../base/table.js'
import { escapeLine } from '../../base/terminal-text.js'
import { type AccessFlags, bytesText, surveyOf, usesEmbeddedStore } from './etcd-options.js'

interface OutputFlags extends AccessFlags {
  readonly output?: 'json'
}

export async function showStatus(flags: OutputFlags): Promise<void> {
  const survey = surveyOf(flags)
  const state = await surveyCluster(survey)
  console.log(flags.output === 'json' ? JSON.stringify(state) : statusText(state))
  const own = survey.localError?.()
  if (own !== undefined && !usesEmbeddedStore(flags)) console.error(own)
  if (!isUsable(state)) process.exitCode = 1
}

/** Old members that wait to rejoin on other hosts do not make the current cluster fail. */
function isUsable({ clusterId, quorum, split, fenced = [] }: EtcdClusterState): boolean {
  return quorum.margin >= 0 && !split && !fenced.some((each) => each.isAtEndpoint || each.clusterId === clusterId)
}

function statusText(state: EtcdClusterState): string {
  const rows = state.members.map((member) => [
    member.name || 'unstarted',
    member.id,
    member.role,
    member.healthy ? 'yes' : 'no',
    member.version ?? '',
    sizeText(member),
    String(member.raftTerm ?? ''),
    String(member.raftIndex ?? ''),
    String(member.lag ?? ''),
  ])
  const errors = state.members.flatMap(({ name, fault }) => (fault ? [`${name || 'unstarted'}: ${fault}`] : []))
  return [
    table([['MEMBER', 'ID', 'ROLE', 'HEALTHY', 'VERSION', 'SIZE', 'TERM', 'INDEX', 'LAG'], ...rows]),
    '',
    ...errors.map(escapeLine),
    ...state.alarms.map(
      ({ member, alarm }) => `ALARM ${alarm} on ${escapeLine(member)}: ${alarmAdvice[alarm] ?? 'See docs/hosts/etcd.md.'}`,
    ),
    ...(state.fenced ?? []).map(fenceText).map(escapeLine),
    escapeLine(quorumText(state)),
  ].join('\n')
}

const alarmAdvice: Readonly<Record<string, string>> = {
  NOSPACE:
    'The database is full, so etcd rejects writes. Run "quorate etcd defrag", then "quorate etcd alarm disarm" (see docs/hosts/etcd.md).',
  CORRUPT: 'The data of this member differs from the data of the other members. Replace the member (see docs/hosts/etcd.md).',
}

function sizeText({ dbSizeBytes, dbSizeInUseBytes, quotaBytes }: MemberState): string {
  if (dbSizeBytes === undefined || dbSizeInUseBytes === undefined) return ''
  const quota = quotaBytes ? `, ${((100 * dbSizeBytes) / quotaBytes).toFixed(0)}% of ${bytesText(quotaBytes)}` : ''
  return `${bytesText(dbSizeBytes)} (${bytesText(dbSizeInUseBytes)} in use${quota})`
}

export async function showHealth(flags: OutputFlags): Promise<void> {
  const { checks, fenced } = await checkMembers(surveyOf(flags))
  if (flags.output === 'json') console.log(JSON.stringify(checks))
  else
    for (const { member, endpoint, health, tookMs, error } of checks)
      console.log(escapeLine(`${member} (${endpoint}) is ${health ? `healthy: a read took ${tookMs} ms` : `unhealthy: ${error}`}`))
  for (const cluster of fenced) console.error(escapeLine(fenceText(cluster)))
  if (checks.some(({ health }) => !health)) process.exitCode = 1
}
