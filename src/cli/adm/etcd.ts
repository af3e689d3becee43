/** `quorate etcd` manages an etcd cluster. Without a subcommand, it runs the embedded store as a server. */
import type { Command } from 'commander'
import { defragment, disarm, moveLeader } from '../../adm/etcd/operations.js'
import { withExamples } from '../../component-base/help-examples.js'
import { runNamedComponent } from '../component-command.js'
import { outputOption } from '../local/output.js'
import { addExternal } from './etcd-external.js'
import { addMembers } from './etcd-members.js'
import { type AccessFlags, bytesText, fencedOption, usesEmbeddedStore, surveyOf, withAccess, withWriteAccess } from './etcd-options.js'
import { addRecover } from './etcd-recover.js'
import { addRejoin } from './etcd-recovery.js'
import { addSnapshot } from './etcd-snapshot.js'
import { showHealth, showStatus } from './etcd-status.js'
import { addUnfence } from './etcd-unfence.js'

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
  )
    .addOption(fencedOption())
    .action(runDefragment)
  withExamples(defrag, [['quorate etcd defrag', 'Defragment all members']])
  const alarm = etcd.command('alarm').description('Manage the etcd alarms that "quorate etcd status" reports')
  const disarming = withWriteAccess(alarm.command('disarm').description('Disarm all etcd alarms (fix their cause first)'))
    .addOption(fencedOption())
    .action(async (flags: AccessFlags) => {
      const alarms = await disarm(surveyOf(flags))
      console.log(alarms.length === 0 ? 'no alarms are active' : alarms.map((each) => `alarm ${each.alarm} disarmed`).join('\n'))
    })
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
  addUnfence(etcd)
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

async function runDefragment(flags: AccessFlags): Promise<void> {
  const report: Parameters<typeof defragment>[1] = (member, outcome) =>
    'fault' in outcome
      ? console.error(`${member}: defragmentation failed: ${outcome.fault}`)
      : console.log(`${member}: defragmented from ${bytesText(outcome.beforeBytes)} to ${bytesText(outcome.afterBytes)}`)
  // The embedded store keeps deleted objects as history for some minutes, and their space cannot be returned until it is compacted.
  const failures = await defragment(surveyOf(flags), report, { compacts: usesEmbeddedStore(flags) })
  if (failures > 0) process.exitCode = 1
}
