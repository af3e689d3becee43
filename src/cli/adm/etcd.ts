/** `quorate etcd status|health|members|snapshot|...`: etcd of a real cluster. Without a subcommand it is the embedded store's server. */
import type { Command } from 'commander'
import { clusterStateOf, type EtcdClusterState, type MemberState, quorumText } from '../../adm/etcd/cluster-state.js'
import { defragment, disarm, moveLeader } from '../../adm/etcd/operations.js'
import { findMembers, memberClient, type SurveyOptions, surveyMembers } from '../../adm/etcd/survey.js'
import { escapeLine } from '../../base/terminal-text.js'
import { memberFault } from '../../storage/etcd/member-client.js'
import { runComponent } from '../component-command.js'
import { outputOption, table } from '../local/output.js'
import { addExternal } from './etcd-external.js'
import { addMembers } from './etcd-members.js'
import { type AccessFlags, bytesText, embeddedCluster, surveyOf, withAccess } from './etcd-options.js'
import { addRejoin } from './etcd-recovery.js'
import { addSnapshot } from './etcd-snapshot.js'
import { examples } from './options.js'

interface OutputFlags extends AccessFlags {
  readonly output?: 'json'
}

export function addEtcd(program: Command): void {
  const etcd = program
    .command('etcd')
    .description("look after a cluster's etcd; with flags instead of a command: the embedded store as a server")
    .allowUnknownOption()
    .allowExcessArguments()
    .action((_: unknown, command: Command) => serve(command))
  const status = withAccess(etcd.command('status').description('every member, who leads, and how many more may be lost'))
    .addOption(outputOption())
    .action(showStatus)
  examples(status, [
    'quorate etcd status',
    'quorate etcd status -c dev',
    'quorate etcd status --endpoints https://10.0.0.21:2379 --cacert ca.crt --cert c.crt --key c.key',
  ])
  withAccess(etcd.command('health').description('let every member answer a read that needs the quorum'))
    .addOption(outputOption())
    .action(showHealth)
  addMembers(etcd)
  withAccess(
    etcd.command('defrag').description('give disk space back that is not in use: one member after another, the leader last'),
  ).action(runDefragment)
  const alarm = etcd.command('alarm').description('alarms, which "status" shows')
  withAccess(alarm.command('disarm').description('take them back, once their cause is gone')).action(async (flags: AccessFlags) => {
    const alarms = await disarm(surveyOf(flags))
    console.log(alarms.length === 0 ? 'there is no alarm' : alarms.map((each) => `alarm ${each.alarm} taken back`).join('\n'))
  })
  withAccess(etcd.command('move-leader').description('let another member lead, before work on the machine of the leader'))
    .argument('[member]', 'name or id (default: the one that is least behind)')
    .action(async (target: string | undefined, flags: AccessFlags) => {
      const { from, to } = await moveLeader(target, surveyOf(flags))
      console.log(from === to ? `${to} leads already` : `leadership moved from ${from} to ${to}`)
    })
  addRejoin(etcd)
  addExternal(etcd)
  addSnapshot(etcd.command('snapshot').description('save the whole cluster to a file, and bring it back'))
  // The server's flags have a --help of their own. Not before: the commands take over what is set here.
  etcd.helpOption(false)
}

async function serve(command: Command): Promise<void> {
  const asksForHelp = command.args.some((argument) => argument === '--help' || argument === '-h')
  if (asksForHelp) console.log(`${command.helpInformation()}\nThe server:\n`)
  await runComponent('etcd', command.args)
}

async function showStatus(flags: OutputFlags): Promise<void> {
  const survey = surveyOf(flags)
  const state = clusterStateOf(await surveyMembers(survey))
  console.log(flags.output === 'json' ? JSON.stringify(state) : statusText(state))
  const own = survey.ownFault?.()
  if (own !== undefined && !embeddedCluster(flags)) console.error(own)
  if (state.quorum.margin < 0) process.exitCode = 1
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
  const faults = state.members.flatMap(({ name, fault }) => (fault ? [`${name || 'unstarted'}: ${fault}`] : []))
  return [
    table([['MEMBER', 'ID', 'ROLE', 'HEALTHY', 'VERSION', 'SIZE', 'TERM', 'INDEX', 'LAG'], ...rows]),
    '',
    ...faults.map(escapeLine),
    ...state.alarms.map(({ member, alarm }) => `ALARM ${alarm} of ${escapeLine(member)}: ${alarmAdvice[alarm] ?? 'see docs/etcd.md'}`),
    quorumText(state),
  ].join('\n')
}

const alarmAdvice: Readonly<Record<string, string>> = {
  NOSPACE: 'nothing can be written; quorate etcd defrag, then quorate etcd alarm disarm (docs/etcd.md)',
  CORRUPT: 'its data differs from that of the others; replace the member (docs/etcd.md)',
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
      if (clientUrls.length === 0) return { member: 'unstarted', endpoint, health: false, error: 'it has never started' }
      const client = memberClient(endpoint, options)
      const startedAtMs = options.clock.monotonic()
      try {
        await client.prove()
        return { member: name, endpoint, health: true, tookMs: Math.round(options.clock.monotonic() - startedAtMs) }
      } catch (error) {
        return { member: name, endpoint, health: false, error: memberFault(error) }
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
  if (embeddedCluster(flags)) await compactHistory(survey)
  const failures = await defragment(survey, (member, outcome) =>
    'fault' in outcome
      ? console.error(`${member}: failed: ${outcome.fault}`)
      : console.log(`${member}: ${bytesText(outcome.beforeBytes)} before, ${bytesText(outcome.afterBytes)} now`),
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
