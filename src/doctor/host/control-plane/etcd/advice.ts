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

export const isQuorates = ({ manifest, file }: Instance): boolean =>
  manifest?.container.image?.startsWith('quorate/') ?? file.endsWith('etcd.env')

/** Returns the start of an etcdctl command that uses the certificates of the client's host. */
export async function etcdctlOn(client: Instance | undefined, endpoint: string | undefined): Promise<string> {
  const [files] = client ? await clientFilesOf(client) : []
  const tls =
    client && files
      ? sh` --cacert ${client.view.shown(files.ca)} --cert ${client.view.shown(files.cert)} --key ${client.view.shown(files.key)}`
      : ''
  return sh`ETCDCTL_API=3 etcdctl --endpoints ${endpoint}` + tls
}

/** Returns the commands for the operations, to be run through a member that has a leader. */
export async function etcdCommands(hosts: Hosts, ...operations: readonly Operation[]): Promise<readonly string[]> {
  const [instances, answers] = await Promise.all([allInstances(hosts), etcdAnswers(hosts)])
  const working = answers.filter(({ status }) => status && status.leaderId !== '0')
  const member = instances.find(({ component, host }) => component === 'etcd' && working.some(({ node }) => node === host.node))
  const client = member ?? instances.find(({ component }) => component === 'kube-apiserver')
  const isLocal = hosts.storeAnswers !== undefined
  const etcdctl = await etcdctlOn(client, member ? ownUrl(member) : working[0]?.url)
  return operations.flatMap(({ quorate, etcdctl: words }) => {
    if (quorate === undefined || !(isLocal || (client && isQuorates(client)))) return client?.view.command(`${etcdctl} ${words}`) ?? []
    if (quorate === '') return []
    const command = ['quorate etcd', quorate].join(' ')
    return isLocal ? `${command} ${sh`-c ${hosts.cluster}`}` : (client?.view.command(command) ?? [])
  })
}
