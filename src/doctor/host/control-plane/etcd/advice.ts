/** Builds the commands that maintain etcd, with the tool that fits the cluster: `quorate etcd` for Quorate's, and etcdctl for others. */
import { sh } from '../../../../base/shell-word.js'
import type { Hosts } from '../../host.js'
import { saveState } from '../../../checks/scripts.js'
import { allInstances, type Instance } from '../instances.js'
import { etcdRoster, workingMembers } from './roster.js'
import { clientFilesOf, ownUrl } from './survey.js'

/** The arguments of one operation for each tool. `quorate` is absent if only etcdctl can do it, and empty if it does not need the step. */
export interface Operation {
  readonly quorate?: string
  readonly etcdctl: string
  /** Set if the operation discards data or changes a member. */
  readonly needsSnapshot?: true
}

/** Returns a script that runs `script` only if `save` has saved a snapshot. `save` is a command without its file argument. */
export function withSnapshot(save: string, script: string): string {
  // Without the parentheses, an "||" in the script would also hide a failed snapshot.
  return `${saveState('etcd.db', save)} && ${script.includes('||') ? `(${script})` : script}`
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

/** Returns the commands for the operations, to be run through a member of the current cluster that has a leader. */
export async function etcdCommands(hosts: Hosts, ...operations: readonly Operation[]): Promise<readonly string[]> {
  const [instances, working] = await Promise.all([allInstances(hosts), etcdRoster(hosts).then(workingMembers)])
  const member = working.find(({ instance }) => instance)?.instance
  const client = member ?? instances.find(({ component }) => component === 'kube-apiserver')
  const isLocal = hosts.storeAnswers !== undefined
  const etcdctl = await etcdctlOn(client, member ? ownUrl(member) : working[0]?.answer?.url)
  return operations.flatMap(({ quorate, etcdctl: words, needsSnapshot }) => {
    const onHost = (tool: string, args: string) => {
      const script = `${tool} ${args}`
      return client?.view.command(needsSnapshot ? withSnapshot(`${tool} snapshot save`, script) : script) ?? []
    }
    if (quorate === undefined || !(isLocal || (client && isQuorates(client)))) return onHost(etcdctl, words)
    if (quorate === '') return []
    if (!isLocal) return onHost('quorate etcd', quorate)
    const steps = [...(needsSnapshot ? ['snapshot save "$(mktemp backup-etcd.db.XXXXXX)"'] : []), quorate]
    return steps.map((step) => ['quorate etcd', step, sh`-c ${hosts.cluster}`].join(' ')).join(' && ')
  })
}
