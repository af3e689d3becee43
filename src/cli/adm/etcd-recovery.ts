/** `quorate etcd snapshot restore` and `quorate etcd rejoin` recover a cluster from a snapshot. They run on the members' hosts. */
import { hostname } from 'node:os'
import { resolve } from 'node:path'
import { type Command, Option } from 'commander'
import type { EtcdAccessFlags } from '../../adm/etcd/access.js'
import { memberService } from '../../adm/etcd/etcd-service.js'
import { hostSurvey } from '../../adm/etcd/host-survey.js'
import { memberHost } from '../../adm/etcd/member-host.js'
import { type MemberMachine, memberSettings } from '../../adm/etcd/member-machine.js'
import { ownMember } from '../../adm/etcd/own-member.js'
import { rejoinCluster } from '../../adm/etcd/rejoin.js'
import { restoreCluster } from '../../adm/etcd/restore.js'
import { kubeconfigPath, localUrl } from '../../adm/kubeconfigs/kubeconfigs.js'
import { clusterClient } from '../../adm/machine/cluster-client.js'
import { withHostLock } from '../../adm/machine/host-lock.js'
import { installedNode } from '../../adm/machine/installed.js'
import { nodeFiles } from '../../adm/machine/node-files.js'
import { waitForApi } from '../../adm/machine/wait-for-api.js'
import { waitForEndpoint } from '../../adm/machine/wait-for-endpoint.js'
import { restoreControlPlaneMarks } from '../../adm/phases/init/cluster.js'
import { QuorateError } from '../../base/errors.js'
import { realClock } from '../../base/real-clock.js'
import { readKubeconfig } from '../../client/kubeconfig/read-kubeconfig.js'
import { withExamples } from '../../component-base/help-examples.js'
import { restoreDataDirectory, restoreLocalCluster } from './etcd-local-restore.js'
import { consentOf, type LostFlags, lostOption } from './etcd-lost-hosts.js'
import { withEndpoints } from './etcd-options.js'

interface RestoreFlags extends LostFlags {
  readonly force?: true
  readonly skipHashCheck?: true
  readonly cluster?: string
  readonly dataDir?: string
}

export const stepTimeout = '2m0s'
const apiTimeout = '4m0s'
export const useMemberHost = 'Run this command on a control plane node with stacked etcd, or on a host of an external etcd cluster.'

export function addRestore(snapshot: Command): void {
  const restore = snapshot
    .command('restore')
    .description("Restore this host's etcd member, a local cluster or an embedded store from a snapshot")
    .argument('<file>', 'Snapshot file to restore')
    .option(
      '--force',
      'Restore even if the cluster is running. This stops its other members, and discards all writes made after the snapshot',
    )
    .addOption(lostOption().conflicts('dataDir'))
    .option('--skip-hash-check', 'Skip checksum verification. Required for a copy of member/snap/db or data.mdb, which has no checksum')
    .option('-c, --cluster <name>', 'Name of a local cluster created by "quorate up" to stop, restore and restart')
    .addOption(
      new Option('--data-dir <dir>', 'Data directory of a standalone embedded store to restore. Stop the store first').conflicts('cluster'),
    )
    .action(runRestore)
  withExamples(restore, [
    ['quorate etcd snapshot restore /var/backups/etcd.db', 'Restore on one etcd host, then run "quorate etcd rejoin" on the others'],
    ['quorate etcd snapshot restore /var/backups/etcd.db --lost cp-1,cp-2', 'Confirm the lost hosts without a prompt, as a script must'],
    ['quorate etcd snapshot restore dev.db -c dev --force', 'Restore the running local cluster "dev"'],
  ])
}

export function addRejoin(etcd: Command): void {
  const rejoin = withEndpoints(
    etcd.command('rejoin').description("Set aside the data of this host's etcd member and rejoin a running etcd cluster"),
  ).action(runRejoin)
  withExamples(rejoin, [
    ['quorate etcd rejoin', 'Replace the damaged data of this member with a copy from the other members'],
    ['quorate etcd rejoin --endpoints https://10.0.0.11:2379', 'Rejoin a cluster that was restored on another host'],
  ])
}

/** Returns this host's etcd member. Throws QuorateError EtcdUnknown with `remedy` if the host has none. */
export function thisMember(flags: EtcdAccessFlags, remedy: string = useMemberHost): MemberMachine {
  const files = nodeFiles()
  const member = ownMember(files)
  if (!member) throw new QuorateError('EtcdUnknown', 'this host has no etcd member', { remedy })
  const clock = realClock()
  const launcher = { node: process.execPath, entry: resolve(process.argv[1] as string) }
  const survey = hostSurvey(flags, files, clock, [memberSettings(member).clientUrl])
  return { member, files, clock, survey, service: memberService(member, files, launcher, clock), print: (line) => console.log(line) }
}

async function runRestore(file: string, flags: RestoreFlags): Promise<void> {
  const options = { file, force: flags.force === true, checkDigest: flags.skipHashCheck !== true, ...consentOf(flags) }
  if (flags.cluster !== undefined) return restoreLocalCluster(flags.cluster, options)
  if (flags.dataDir !== undefined) return restoreDataDirectory(flags.dataDir, options)
  const machine = thisMember({}, `${useMemberHost} To restore a local cluster, pass -c NAME. "quorate list" shows the names.`)
  const { name } = memberSettings(machine.member)
  const restore = () => restoreCluster(memberHost(machine, 'restore'), options, () => waitForControlPlane(machine))
  const { revision, toRejoin } = await withHostLock(machine, restore)
  console.log(`\nRestored the cluster to revision ${revision}. ${name} is now the only etcd member.`)
  if (toRejoin.length > 0) console.log(rejoinAdvice(toRejoin, machine))
}

/** Returns the steps that make a one-member cluster whole again. `toRejoin` has the client URLs of the other members. */
export function rejoinAdvice(toRejoin: readonly string[], { member }: MemberMachine): string {
  const others = toRejoin.map((url) => new URL(url).hostname)
  const rejoin = `Next, run this command on the host of each other member (${others.join(', ')}) that still exists:

  quorate etcd rejoin --endpoints ${memberSettings(member).clientUrl}`
  if (member.runsAs === 'service')
    return `${rejoin}\n\nTo replace a host that is lost, see "Replacing an etcd member" in docs/hosts/external-etcd.md.`
  return `${rejoin}

To replace a host that is lost, remove its member, upload the certificates to get a key, and print the join command for the new host:

  quorate etcd member remove NAME --delete-node
  quorate init phase upload-certs --upload-certs
  quorate token create --print-join-command --certificate-key KEY`
}

async function runRejoin(flags: EtcdAccessFlags): Promise<void> {
  const machine = thisMember(flags)
  await withHostLock(machine, async () => {
    await rejoinCluster(memberHost(machine, 'rejoin'), stepTimeout)
    await waitForControlPlane(machine)
  })
}

export async function waitForControlPlane({ member, files, clock, service, print }: MemberMachine): Promise<void> {
  if (member.runsAs !== 'pod') return
  const { endpoint, name } = installedNode(files, hostname())
  if (!endpoint) return
  const url = localUrl(endpoint)
  const client = clusterClient(files, [kubeconfigPath('admin')], { server: url })
  try {
    const caPem = files.read('/etc/kubernetes/pki/ca.crt') ?? ''
    const also = () => restoreControlPlaneMarks(client, name)
    const tookMs = await waitForApi({ url, caPem, timeout: apiTimeout, clock, logs: service.logs, also })
    print(`The API server on this node is ready after ${(tookMs / 1000).toFixed(1)}s`)
    // The data is in place either way, and the endpoint can be a load balancer that this host does not reach.
    await waitForEndpoint(readKubeconfig(files.locate(kubeconfigPath('admin')), (file) => file).server, clock)
  } finally {
    await client.close()
  }
}
