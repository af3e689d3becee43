/** Builds the commands that maintain etcd, with the tool that fits the cluster: `quorate etcd` for Quorate's, and etcdctl for others. */
import { sh } from '../../../../base/shell-word.js'
import type { Hosts } from '../../host.js'
import { allInstances, type Instance } from '../instances.js'
import { clientFilesOf, etcdAnswers, ownUrl } from './survey.js'

/** The arguments of one operation for each tool. `quorate` is absent if only etcdctl can do it, and empty if it does not need the step. */
export interface Operation {
  readonly quorate?: string
  readonly etcdctl: string
}

const isQuorates = ({ manifest, file }: Instance): boolean => manifest?.container.image?.startsWith('quorate/') ?? file.endsWith('etcd.env')

/** Returns the commands for the operations, to be run through a member that has a leader. */
export async function etcdCommands(hosts: Hosts, ...operations: readonly Operation[]): Promise<readonly string[]> {
  const [instances, answers] = await Promise.all([allInstances(hosts), etcdAnswers(hosts)])
  const working = answers.filter(({ status }) => status && status.leaderId !== '0')
  const member = instances.find(({ component, host }) => component === 'etcd' && working.some(({ node }) => node === host.node))
  const client = member ?? instances.find(({ component }) => component === 'kube-apiserver')
  const isLocal = hosts.storeAnswers !== undefined
  const [files] = client ? await clientFilesOf(client) : []
  const tls =
    client && files
      ? sh` --cacert ${client.view.shown(files.ca)} --cert ${client.view.shown(files.cert)} --key ${client.view.shown(files.key)}`
      : ''
  const etcdctl = sh`ETCDCTL_API=3 etcdctl --endpoints ${member ? ownUrl(member) : working[0]?.url}` + tls
  return operations.flatMap(({ quorate, etcdctl: words }) => {
    if (quorate === undefined || !(isLocal || (client && isQuorates(client)))) return client?.view.command(`${etcdctl} ${words}`) ?? []
    if (quorate === '') return []
    const command = ['quorate etcd', quorate].join(' ')
    return isLocal ? `${command} ${sh`-c ${hosts.cluster}`}` : (client?.view.command(command) ?? [])
  })
}

/** Returns the advice for a member whose data cannot be used. Its scripts run on the member's host. */
export async function rejoinAdvice(hosts: Hosts, etcd: Instance | undefined): Promise<{ remedy: string; scripts?: readonly string[] }> {
  const others = (await etcdAnswers(hosts)).filter(({ node, status }) => node !== etcd?.host.node && status && status.leaderId !== '0')
  const [url] = others.flatMap(({ status }) => status?.members.find(({ id }) => id === status.memberId)?.clientUrls ?? [])
  if (url === undefined) return { remedy: 'No other member is known to work, so restore a snapshot of etcd (docs/hosts/etcd.md).' }
  if (!etcd?.view.canRun) return { remedy: 'Save a snapshot from a working member, and restore it to all members (docs/hosts/etcd.md).' }
  if (!isQuorates(etcd))
    return {
      remedy: 'Remove the member with etcdctl, move its data directory away, and add it again with --initial-cluster-state=existing.',
    }
  return {
    remedy: 'Add the member again, so that it copies the data of the others.',
    scripts: [sh`quorate etcd rejoin --endpoints ${url}`],
  }
}
