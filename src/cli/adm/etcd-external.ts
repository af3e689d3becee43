/** `quorate etcd create` and `install`: an etcd cluster on machines of its own. */
import { resolve } from 'node:path'
import type { Command } from 'commander'
import { isIP } from 'node:net'
import { QuorateError } from '../../base/errors.js'
import { quorumOf } from '../../base/quorum.js'
import { realClock } from '../../base/real-clock.js'
import type { EtcdAccessFlags } from '../../adm/etcd/access.js'
import { etcdSpec } from '../../adm/etcd/etcd-service.js'
import { clientUrl, createExternalCluster, type ExternalMember, installMember } from '../../adm/etcd/external-cluster.js'
import { rejoinCluster } from '../../adm/etcd/rejoin.js'
import { machineEtcd } from '../../adm/machine/facts.js'
import { nodeFiles } from '../../adm/machine/node-files.js'
import { machineService } from '../../adm/service/choose.js'
import { pathArgument, sh } from '../../base/shell-word.js'
import { withEndpoints } from './etcd-options.js'
import { stepTimeout, thisMember } from './etcd-recovery.js'
import { examples } from './options.js'

export function addExternal(etcd: Command): void {
  const create = etcd
    .command('create')
    .description('write certificates and settings of an etcd cluster on machines of its own: a directory for each')
    .argument('<member...>', 'NAME=ADDRESS of each machine')
    .option('--output-dir <dir>', 'where the directories go; a later member is made from the same one', 'etcd-cluster')
    .action(runCreate)
  examples(create, ['quorate etcd create etcd-1=10.0.0.21 etcd-2=10.0.0.22 etcd-3=10.0.0.23'])
  const install = withEndpoints(
    etcd.command('install').description('make this machine the member that a directory describes, and start it'),
  )
    .argument('<directory>', 'what "quorate etcd create" has written for this machine')
    .option('--existing', 'join the members of --endpoints, which run already')
    .action(runInstall)
  examples(install, ['quorate etcd install etcd-1', 'quorate etcd install etcd-4 --existing --endpoints https://10.0.0.21:2379'])
}

async function runCreate(texts: readonly string[], { outputDir }: { outputDir: string }): Promise<void> {
  const members = texts.map(memberOf)
  const count = members.length
  if (count % 2 === 0)
    throw new QuorateError(
      'BadUsage',
      `${count} members need ${quorumOf(count)} of them: they bear no more losses than ${count - 1} would`,
      {
        remedy: `Give ${count - 1} or ${count + 1}.`,
      },
    )
  const directory = resolve(outputDir)
  const [running] = await createExternalCluster(members, { files: nodeFiles(), directory, nowMs: realClock().now() })
  const how = running === undefined ? '' : ` --existing --endpoints ${running}`
  const copies = members.map(
    ({ name, address }) =>
      sh`  scp -r ${pathArgument(outputDir)}/${name} root@${address}: && ssh root@${address} quorate etcd install ${name}` + how,
  )
  console.log(`${directory} holds a directory for each member, secret as keys are. Take them there:

${copies.join('\n')}

${running === undefined ? firstSteps(outputDir) : laterSteps(members)}`)
}

function firstSteps(outputDir: string): string {
  return sh`Then, on the first control plane before it is one (the others are given the certificates when they join):

  scp -r ${pathArgument(outputDir)}/control-planes root@HOST:   # from here, then there:
  mkdir -p /etc/kubernetes && cp -r control-planes/pki /etc/kubernetes/
  quorate init --upload-certs --config control-planes/kubeadm.yaml`
}

function laterSteps(members: readonly ExternalMember[]): string {
  const urls = members.map(({ address }) => clientUrl(address))
  return `Then name ${urls.join(', ')} below etcd.external.endpoints, and on each control plane, one after another, bring it into force:

  kubectl edit configmap -n kube-system kubeadm-config
  quorate upgrade node phase control-plane`
}

function memberOf(text: string): ExternalMember {
  const [, name = '', address = ''] = /^([a-z0-9][a-z0-9.-]*)=(\S+)$/.exec(text) ?? []
  if (isIP(address) === 0)
    throw new QuorateError('BadUsage', `${JSON.stringify(text)} is no NAME=ADDRESS of a member`, {
      remedy: 'For example etcd-1=10.0.0.21.',
    })
  return { name, address }
}

async function runInstall(directory: string, { existing, ...access }: EtcdAccessFlags & { existing?: true }): Promise<void> {
  const files = nodeFiles()
  const { name, renewed } = installMember(resolve(directory), { files, version: machineEtcd() })
  if (existing && !renewed) return rejoinCluster(thisMember(access), stepTimeout)
  const launcher = { node: process.execPath, entry: resolve(process.argv[1] as string) }
  const service = machineService(etcdSpec, files, launcher)
  await service.start()
  if (renewed) return console.log(`${name} runs with new certificates (${service.logs})`)
  console.log(`${name} runs (${service.logs}). Once more than half of the members do: quorate etcd status`)
}
