/** `quorate etcd create` and `quorate etcd install` set up an external etcd cluster. */
import { isIP } from 'node:net'
import { resolve } from 'node:path'
import type { Command } from 'commander'
import type { EtcdAccessFlags } from '../../adm/etcd/access.js'
import { etcdSpec } from '../../adm/etcd/etcd-service.js'
import { clientUrl, createExternalCluster, type ExternalMember, installMember } from '../../adm/etcd/external-cluster.js'
import { memberHost } from '../../adm/etcd/member-host.js'
import { ownMember } from '../../adm/etcd/own-member.js'
import { rejoinCluster } from '../../adm/etcd/rejoin.js'
import { machineEtcd } from '../../adm/machine/facts.js'
import { nodeFiles } from '../../adm/machine/node-files.js'
import { runChecks } from '../../adm/preflight/check.js'
import { etcdHostChecks } from '../../adm/preflight/etcd-checks.js'
import { thisMachine } from '../../adm/preflight/machine.js'
import { machineService } from '../../adm/service/choose.js'
import { QuorateError } from '../../base/errors.js'
import { quorumOf } from '../../base/quorum.js'
import { realClock } from '../../base/real-clock.js'
import { pathArgument, sh } from '../../base/shell-word.js'
import { withExamples } from '../../component-base/help-examples.js'
import { withEndpoints } from './etcd-options.js'
import { stepTimeout, thisMember } from './etcd-recovery.js'
import { ignoredErrorsOption } from './options.js'

export function addExternal(etcd: Command): void {
  const create = etcd
    .command('create')
    .description('Generate the certificates and configuration for an external etcd cluster')
    .argument('<member...>', 'Name and IP address of each member, as NAME=ADDRESS')
    .option(
      '--output-dir <dir>',
      'Directory for the output, with one subdirectory for each member. Use the same directory to add members later',
      'etcd-cluster',
    )
    .action(runCreate)
  withExamples(create, [
    ['quorate etcd create etcd-1=10.0.0.21 etcd-2=10.0.0.22 etcd-3=10.0.0.23', 'Generate the files for a three-member cluster'],
    ['quorate etcd create etcd-4=10.0.0.24', 'Generate the files for a member to add later'],
  ])
  const install = withEndpoints(etcd.command('install').description('Install and start an external etcd member on this host'))
    .argument('<directory>', 'Directory that "quorate etcd create" generated for this host')
    .option('--existing', 'Join the running etcd cluster at --endpoints')
    .addOption(ignoredErrorsOption())
    .action(runInstall)
  withExamples(install, [
    ['quorate etcd install etcd-1', 'Start a member of a new cluster'],
    ['quorate etcd install etcd-4 --existing --endpoints https://10.0.0.21:2379', 'Add a member to a running cluster'],
  ])
}

async function runCreate(texts: readonly string[], { outputDir }: { outputDir: string }): Promise<void> {
  const members = texts.map(memberOf)
  const count = members.length
  if (count % 2 === 0)
    throw new QuorateError(
      'BadUsage',
      `an etcd cluster needs an odd number of members: ${count} members have a quorum of ${quorumOf(count)} and the same failure tolerance as ${count - 1}`,
      {
        remedy: `Specify ${count - 1} or ${count + 1} members.`,
      },
    )
  const directory = resolve(outputDir)
  const [running] = await createExternalCluster(members, { files: nodeFiles(), directory, nowMs: realClock().now() })
  const how = running === undefined ? '' : ` --existing --endpoints ${running}`
  const copies = members.map(
    ({ name, address }) =>
      sh`  scp -r ${pathArgument(outputDir)}/${name} root@${address}: && ssh root@${address} quorate etcd install ${name}` + how,
  )
  console.log(`Wrote a directory for each member to ${directory}. The directories contain private keys, so keep them secret.
Copy each directory to its host and install the member:

${copies.join('\n')}

${running === undefined ? firstSteps(outputDir) : laterSteps(members)}`)
}

function firstSteps(outputDir: string): string {
  return sh`Then copy the etcd client certificate and the configuration to the host of the first control plane node:

  scp -r ${pathArgument(outputDir)}/control-planes root@HOST:

On that host, create the cluster. The other control plane nodes download the certificates when they join.

  mkdir -p /etc/kubernetes && cp -r control-planes/pki /etc/kubernetes/
  quorate init --upload-certs --config control-planes/kubeadm.yaml`
}

function laterSteps(members: readonly ExternalMember[]): string {
  const urls = members.map(({ address }) => clientUrl(address))
  return `Then add ${urls.join(', ')} to etcd.external.endpoints in the cluster configuration:

  kubectl edit configmap -n kube-system kubeadm-config

Apply the change on each control plane node, one node at a time:

  quorate upgrade node phase control-plane`
}

function memberOf(text: string): ExternalMember {
  const [, name = '', address = ''] = /^([a-z0-9][a-z0-9.-]*)=(\S+)$/.exec(text) ?? []
  if (isIP(address) === 0)
    throw new QuorateError('BadUsage', `${JSON.stringify(text)} is not a valid member`, {
      remedy: 'Use the format NAME=ADDRESS, such as etcd-1=10.0.0.21.',
    })
  return { name, address }
}

interface InstallFlags extends EtcdAccessFlags {
  readonly existing?: true
  readonly ignorePreflightErrors?: readonly string[]
}

async function runInstall(directory: string, { existing, ignorePreflightErrors = [], ...access }: InstallFlags): Promise<void> {
  const files = nodeFiles()
  // A host that already has a member only gets new certificates.
  if (ownMember(files) === undefined) {
    const { warnings } = await runChecks(etcdHostChecks, { machine: thisMachine(files) }, ignorePreflightErrors)
    for (const warning of warnings) console.error(warning)
  }
  const { name, renewed } = installMember(resolve(directory), { files, version: machineEtcd() })
  if (existing && !renewed) return rejoinCluster(memberHost(thisMember(access), 'rejoin'), stepTimeout)
  const launcher = { node: process.execPath, entry: resolve(process.argv[1] as string) }
  const service = machineService(etcdSpec, files, launcher)
  await service.start()
  if (renewed) return console.log(`Restarted etcd member ${name} with the new certificates. To see its log, run "${service.logs}".`)
  console.log(
    `Started etcd member ${name}. To see its log, run "${service.logs}".\nWhen a majority of the members are running, check the cluster with "quorate etcd status".`,
  )
}
