/** `quorate etcd snapshot restore` and `quorate etcd rejoin`: a cluster comes back from a file, on the machines of its members. */
import { hostname } from 'node:os'
import { resolve } from 'node:path'
import { type Command, Option } from 'commander'
import { QuorateError } from '../../base/errors.js'
import { type EtcdAccessFlags, etcdAccess } from '../../adm/etcd/access.js'
import { memberService } from '../../adm/etcd/etcd-service.js'
import { type MemberMachine, memberPlace } from '../../adm/etcd/member-machine.js'
import { memberEndpoints } from '../../adm/etcd/membership.js'
import { ownMember } from '../../adm/etcd/own-member.js'
import { rejoinCluster } from '../../adm/etcd/rejoin.js'
import { restoreCluster } from '../../adm/etcd/restore.js'
import { findMembers } from '../../adm/etcd/survey.js'
import { kubeconfigPath, localUrl } from '../../adm/kubeconfigs/kubeconfigs.js'
import { clusterClient } from '../../adm/machine/cluster-client.js'
import { installedNode } from '../../adm/machine/installed.js'
import { nodeFiles } from '../../adm/machine/node-files.js'
import { waitForApi } from '../../adm/machine/wait-for-api.js'
import { markAnew } from '../../adm/phases/init/cluster.js'
import { realClock } from '../../base/real-clock.js'
import { restoreDataDirectory, restoreLocalCluster } from './etcd-local-restore.js'
import { withEndpoints } from './etcd-options.js'
import { examples } from './options.js'

export const stepTimeout = '2m0s'
const apiTimeout = '4m0s'

export function addRestore(snapshot: Command): void {
  const restore = snapshot
    .command('restore')
    .description("restore this host's etcd member, a `quorate up` cluster or an embedded store from a snapshot")
    .argument('<file>', 'a snapshot')
    .option('--force', 'also while the cluster is alive: what was written since the snapshot is given up')
    .option('--skip-hash-check', 'the file is a copy of member/snap/db or data.mdb, which has no checksum')
    .option('-c, --cluster <name>', 'name of a `quorate up` cluster to stop, restore and start')
    .addOption(new Option('--data-dir <dir>', 'data directory of a stopped standalone embedded store').conflicts('cluster'))
    .action(runRestore)
  examples(restore, ['quorate etcd snapshot restore /var/backups/etcd.db', 'quorate etcd snapshot restore dev.db -c dev --force'])
}

export function addRejoin(etcd: Command): void {
  const rejoin = withEndpoints(
    etcd.command('rejoin').description('make the member of this machine a new one of a cluster that runs'),
  ).action(runRejoin)
  examples(rejoin, ['quorate etcd rejoin', 'quorate etcd rejoin --endpoints https://10.0.0.11:2379'])
}

export function thisMember(flags: EtcdAccessFlags): MemberMachine {
  const files = nodeFiles()
  const member = ownMember(files)
  if (!member)
    throw new QuorateError('EtcdUnknown', 'this machine has no member of etcd', {
      remedy: 'Run this on a control plane with stacked etcd, or on a host of an external etcd cluster.',
    })
  const clock = realClock()
  const launcher = { node: process.execPath, entry: resolve(process.argv[1] as string) }
  const survey = { access: etcdAccess({ endpoints: [memberPlace(member).clientUrl], ...flags }, files), clock }
  return { member, files, clock, survey, service: memberService(member, files, launcher), say: (line) => console.log(line) }
}

async function runRestore(file: string, flags: { force?: true; skipHashCheck?: true; cluster?: string; dataDir?: string }): Promise<void> {
  const options = { file, force: flags.force === true, checkDigest: flags.skipHashCheck !== true }
  if (flags.cluster !== undefined) return restoreLocalCluster(flags.cluster, options)
  if (flags.dataDir !== undefined) return restoreDataDirectory(flags.dataDir, options)
  const machine = thisMember({})
  const { name, clientUrl } = memberPlace(machine.member)
  const { members, revision } = await restoreCluster(machine, options)
  await waitForControlPlane(machine)
  const others = members.filter((each) => each.name !== name).map((each) => each.name)
  console.log(`\nThe cluster is back at revision ${revision}, with ${name} as the only member of etcd.`)
  if (others.length > 0)
    console.log(`On each of the others (${others.join(', ')}) that is still there, before anything else:

  quorate etcd rejoin --endpoints ${clientUrl}

In the place of one that is lost a new machine joins. The first of these forgets the old one, the second prints a key, the third the command:

  quorate etcd member remove NAME --delete-node
  quorate init phase upload-certs --upload-certs
  quorate token create --print-join-command --certificate-key KEY`)
}

async function runRejoin(flags: EtcdAccessFlags): Promise<void> {
  const machine = thisMember({ ...flags, endpoints: flags.endpoints ?? (await knownEndpoints()) })
  await rejoinCluster(machine, stepTimeout)
  await waitForControlPlane(machine)
}

/** As the member of this machine knows them, and as the cluster's API does, which may be served elsewhere. */
async function knownEndpoints(): Promise<string[]> {
  const { survey, files } = thisMember({})
  const byMember = await findMembers(survey).catch(() => [])
  const found = byMember.flatMap(({ clientUrls }) => clientUrls)
  if (files.exists(kubeconfigPath('admin'))) {
    const client = clusterClient(files, [kubeconfigPath('admin')])
    found.push(...(await memberEndpoints(client).catch(() => [])))
    await client.close()
  }
  if (found.length > 0) return [...new Set(found)]
  throw new QuorateError('EtcdUnreachable', 'neither etcd nor the API says who the other members are', {
    remedy: 'Name one: --endpoints https://HOST:2379.',
  })
}

async function waitForControlPlane({ member, files, clock, service, say }: MemberMachine): Promise<void> {
  if (member.runsAs !== 'pod') return
  const { endpoint, name } = installedNode(files, hostname())
  if (!endpoint) return
  const url = localUrl(endpoint)
  const client = clusterClient(files, [kubeconfigPath('admin')], { server: url })
  try {
    const caPem = files.read('/etc/kubernetes/pki/ca.crt') ?? ''
    const also = () => markAnew(client, name)
    const tookMs = await waitForApi({ url, caPem, timeout: apiTimeout, clock, logs: service.logs, also })
    say(`The API server of this machine is ready after ${(tookMs / 1000).toFixed(1)} s`)
  } finally {
    await client.close()
  }
}
