/** `quorate etcd recover` brings back a cluster that has lost quorum, from the data of a surviving member. */
import type { Command } from 'commander'
import { memberHost } from '../../adm/etcd/member-host.js'
import { memberSettings } from '../../adm/etcd/member-machine.js'
import { type RecoverOptions, type Recovery, recoverCluster } from '../../adm/etcd/recover.js'
import { withHostLock } from '../../adm/machine/host-lock.js'
import { escapeLine } from '../../base/terminal-text.js'
import { withExamples } from '../../component-base/help-examples.js'
import { openCluster } from '../../local/clusters.js'
import { announceCluster } from '../local/announce-cluster.js'
import { localContext } from '../local/context.js'
import { outputOption } from '../local/output.js'
import { terminalProgress } from '../local/progress.js'
import { consentOf, type LostFlags, lostOption } from './etcd-lost-hosts.js'
import { rejoinAdvice, thisMember, useMemberHost, waitForControlPlane } from './etcd-recovery.js'

interface RecoverFlags extends LostFlags {
  readonly cluster?: string
  readonly dryRun?: true
  readonly output?: 'json'
}

interface Outcome {
  readonly recovery: Recovery
  readonly nextSteps: string
}

export function addRecover(etcd: Command): void {
  const recover = etcd
    .command('recover')
    .description('Recover from a lost quorum without a backup, from the data of the most recent surviving member')
    .option('-c, --cluster <name>', 'Name of a local cluster created by "quorate up" to recover, instead of this host\'s cluster')
    .option('--dry-run', 'Check that quorum is lost, and choose and try the data of a survivor, without changing anything')
    .addOption(lostOption())
    .addOption(outputOption())
    .action(runRecover)
  withExamples(recover, [
    ['quorate etcd recover', 'Recover on one surviving etcd host, then run "quorate etcd rejoin" on the others'],
    ['quorate etcd recover --lost cp-1,cp-2', 'Confirm the lost hosts without a prompt, as a script must'],
    ['quorate etcd recover --dry-run', 'Show the revision that this host would recover'],
    ['quorate etcd recover -c dev', 'Recover the local cluster "dev"'],
  ])
}

async function runRecover(flags: RecoverFlags): Promise<void> {
  const { cluster, output } = flags
  const dryRun = flags.dryRun === true
  const options = { dryRun, ...consentOf(flags) }
  const out = output === 'json' ? process.stderr : process.stdout
  const { recovery, nextSteps } = await (cluster === undefined ? onThisHost(options, out) : onLocalCluster(cluster, options, out))
  out.write(
    `\n${dryRun ? 'Would recover' : 'Recovered'} etcd from the data of ${escapeLine(recovery.member)} at revision ${recovery.revision}.\n`,
  )
  out.write('A minority of the members can lack the last writes that etcd acknowledged, so check your most recent changes.\n')
  out.write(`${dryRun ? 'Nothing was changed.' : nextSteps}\n`)
  if (output === 'json') console.log(JSON.stringify({ ...recovery, dryRun }))
}

async function onThisHost(options: RecoverOptions, out: NodeJS.WriteStream): Promise<Outcome> {
  const machine = {
    ...thisMember({}, `${useMemberHost} To recover a local cluster, pass -c NAME. "quorate list" shows the names.`),
    print: (line: string): void => void out.write(`${escapeLine(line)}\n`),
  }
  const recovery = await withHostLock(machine, () =>
    recoverCluster(memberHost(machine, 'recover'), options, () => waitForControlPlane(machine)),
  )
  const { name } = memberSettings(machine.member)
  const others = recovery.toRejoin
  return { recovery, nextSteps: `${name} is now the only etcd member.${others.length > 0 ? `\n${rejoinAdvice(others, machine)}` : ''}` }
}

async function onLocalCluster(name: string, options: RecoverOptions, out: NodeJS.WriteStream): Promise<Outcome> {
  const context = localContext()
  announceCluster(context, { cluster: name })
  const { store } = openCluster(context, name)
  const progress = terminalProgress(context.clock, out)
  const recovery = await store.recover(options, progress).finally(progress.end)
  const missing = recovery.toRejoin.join(', ')
  const nextSteps = missing
    ? `etcd is running without ${missing}. To bring them back, heal any partition and run \`quorate up ${name}\`.`
    : `The cluster ${name} is running with all of its etcd members.`
  return { recovery, nextSteps }
}
