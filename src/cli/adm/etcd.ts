/** `quorate etcd` manages an etcd cluster. Without a subcommand, it runs the embedded store as a server. */
import type { Command } from 'commander'
import { type EtcdClusterState, type MemberState, quorumText } from '../../adm/etcd/cluster-state.js'
import { defragment, disarm, moveLeader } from '../../adm/etcd/operations.js'
import { findMembers, memberClient, type SurveyOptions, surveyCluster, surveyMembers } from '../../adm/etcd/survey.js'
import { table } from '../../base/table.js'
import { escapeLine } from '../../base/terminal-text.js'
import { withExamples } from '../../component-base/help-examples.js'
import { describeMemberError } from '../../storage/etcd/member-client.js'
import { runNamedComponent } from '../component-command.js'
import { outputOption } from '../local/output.js'
import { addExternal } from './etcd-external.js'
import { addMembers } from './etcd-members.js'
import { type AccessFlags, bytesText, usesEmbeddedStore, surveyOf, withAccess, withWriteAccess } from './etcd-options.js'
import { addRecover } from './etcd-recover.js'
import { addRejoin } from './etcd-recovery.js'
import { addSnapshot } from './etcd-snapshot.js'

interface OutputFlags extends AccessFlags {
  readonly output?: 'json'
}

export function addEtcd(program: Command): void {
  const etcd = program
    .command('etcd')
    .description('Manage the etcd cluster, or run the embedded store as a server')
    .allowUnknownOption()
    .allowExcessArguments()
    .action((_: unknown, command: Command) => serve(command))
  const status = withAccess(
    etcd.command('status').description('Show the status of each member, the leader, and how many failures etcd can tolerate'),
  )
    .addOption(outputOption())
    .action(showStatus)
  withExamples(status, [
    ['quorate etcd status', 'Show the status from a control plane node'],
    ['quorate etcd status -c dev', 'Show the status of the local cluster "dev"'],
    [
      'quorate etcd status --endpoints https://10.0.0.21:2379 --cacert ca.crt --cert client.crt --key client.key',
      'Connect from any other host',
    ],
  ])
  const health = withAccess(etcd.command('health').description('Check the health of each member with a read that requires quorum'))
    .addOption(outputOption())
    .action(showHealth)
  withExamples(health, [['quorate etcd health', 'Check all members. The exit code is 1 if any member is unhealthy']])
  addMembers(etcd)
  const defrag = withWriteAccess(
    etcd.command('defrag').description('Defragment the members to free disk space, one at a time and the leader last'),
  ).action(runDefragment)
  withExamples(defrag, [['quorate etcd defrag', 'Defragment all members']])
  const alarm = etcd.command('alarm').description('Manage the etcd alarms that "quorate etcd status" reports')
  const disarming = withWriteAccess(alarm.command('disarm').description('Disarm all etcd alarms (fix their cause first)')).action(
    async (flags: AccessFlags) => {
      const alarms = await disarm(surveyOf(flags))
      console.log(alarms.length === 0 ? 'no alarms are active' : alarms.map((each) => `alarm ${each.alarm} disarmed`).join('\n'))
    },
  )
  withExamples(disarming, [['quorate etcd alarm disarm', 'Accept writes again after "quorate etcd defrag" has freed space']])
  const move = withWriteAccess(
    etcd.command('move-leader').description("Transfer leadership to another member, for example before maintenance on the leader's host"),
  )
    .argument('[member]', 'Name or ID of the new leader (default: the most up-to-date follower)')
    .action(async (target: string | undefined, flags: AccessFlags) => {
      const { from, to } = await moveLeader(target, surveyOf(flags))
      console.log(from === to ? `${to} is already the leader` : `leadership transferred from ${from} to ${to}`)
    })
  withExamples(move, [
    ['quorate etcd move-leader', 'Transfer leadership to the most up-to-date follower'],
    ['quorate etcd move-leader cp-2', 'Transfer leadership to cp-2'],
  ])
  addRecover(etcd)
  addRejoin(etcd)
  addExternal(etcd)
  addSnapshot(etcd.command('snapshot').description('Save, verify and restore etcd snapshots'))
  // The server handles --help itself. This call comes last, because subcommands inherit the setting when they are added.
  etcd.helpOption(false)
}

async function serve(command: Command): Promise<void> {
  const asksForHelp = command.args.some((argument) => argument === '--help' || argument === '-h')
  if (asksForHelp) console.log(`${command.helpInformation()}\nWithout a subcommand, "quorate etcd" runs the embedded store as a server:\n`)
  await runNamedComponent('etcd', command.args)
}

async function showStatus(flags: OutputFlags): Promise<void> {
  const survey = surveyOf(flags)
  const state = await surveyCluster(survey)
  console.log(flags.output === 'json' ? JSON.stringify(state) : statusText(state))
  const own = survey.localError?.()
  if (own !== undefined && !usesEmbeddedStore(flags)) console.error(own)
  if (state.quorum.margin < 0 || state.split) process.exitCode = 1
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

async function showHealth(flags: OutputFlags): Promise<void> {
  const options = surveyOf(flags)
  const results = await Promise.all(
    (await findMembers(options)).map(async ({ name, clientUrls, peerUrls }) => {
      const [endpoint = peerUrls[0] ?? ''] = clientUrls
      if (clientUrls.length === 0) return { member: 'unstarted', endpoint, health: false, error: 'the member has never started' }
      const client = memberClient(endpoint, options)
      const startedAtMs = options.clock.monotonic()
      try {
        await client.prove()
        return { member: name, endpoint, health: true, tookMs: Math.round(options.clock.monotonic() - startedAtMs) }
      } catch (error) {
        return { member: name, endpoint, health: false, error: describeMemberError(error) }
      } finally {
        client.close()
      }
    }),
  )
  if (flags.output === 'json') console.log(JSON.stringify(results))
  else
    for (const { member, endpoint, health, tookMs, error } of results)
      console.log(escapeLine(`${member} (${endpoint}) is ${health ? `healthy: a read took ${tookMs} ms` : `unhealthy: ${error}`}`))
  if (results.some(({ health }) => !health)) process.exitCode = 1
}

async function runDefragment(flags: AccessFlags): Promise<void> {
  const survey = surveyOf(flags)
  if (usesEmbeddedStore(flags)) await compactHistory(survey)
  const failures = await defragment(survey, (member, outcome) =>
    'fault' in outcome
      ? console.error(`${member}: defragmentation failed: ${outcome.fault}`)
      : console.log(`${member}: defragmented from ${bytesText(outcome.beforeBytes)} to ${bytesText(outcome.afterBytes)}`),
  )
  if (failures > 0) process.exitCode = 1
}

/** The embedded store keeps deleted objects as history for some minutes, and their space cannot be returned until it is compacted. */
async function compactHistory(survey: SurveyOptions): Promise<void> {
  for (const { member, status } of await surveyMembers(survey)) {
    const client = memberClient(member.clientUrls[0] ?? '', survey)
    try {
      if (status) await client.compact(status.revision)
    } finally {
      client.close()
    }
  }
}
