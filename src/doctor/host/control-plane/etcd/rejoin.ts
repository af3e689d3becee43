/** Advises how to replace an etcd member whose data cannot be used. */
import { posix } from 'node:path'
import { hexId } from '../../../../adm/etcd/health/report.js'
import { sh } from '../../../../base/shell-word.js'
import type { EtcdMember } from '../../../../storage/etcd/members.js'
import type { Hosts } from '../../host.js'
import { editScript, setFlag } from '../edits.js'
import { type Instance, listFlag, pathOnHost } from '../instances.js'
import { etcdctlOn, isQuorates, withSnapshot } from './advice.js'
import { fenceChoice } from './fence-choice.js'
import { etcdRoster, type MemberState, workingMembers } from './roster.js'

/** The kubelet does not read this directory, so etcd stays down while its manifest is here. */
const stoppedManifest = '/etc/kubernetes/etcd.yaml.stopped'

export const rejoinUrl = (members: readonly MemberState[]): string | undefined =>
  members.flatMap(({ member }) => member?.clientUrls ?? [])[0]

export const rejoinScript = (url: string): string =>
  withSnapshot(sh`quorate etcd snapshot save --endpoints ${url}`, sh`quorate etcd rejoin --endpoints ${url}`)

/** Returns the advice. Its scripts run on the member's host. */
export async function rejoinAdvice(hosts: Hosts, etcd: Instance | undefined): Promise<{ remedy: string; scripts?: readonly string[] }> {
  const roster = await etcdRoster(hosts)
  if (roster.outsiders.some(({ standing }) => standing === 'rival') || (await fenceChoice(hosts)))
    return { remedy: 'Resolve the split of etcd first.' }
  const others = workingMembers(roster).filter(({ name }) => name !== etcd?.host.node)
  const url = rejoinUrl(others)
  if (url === undefined)
    return { remedy: 'No other member is known to work. Start the other members, or else restore a snapshot of etcd (docs/hosts/etcd.md).' }
  if (!etcd?.view.canRun) return { remedy: 'Save a snapshot from a working member, and restore it to all members (docs/hosts/etcd.md).' }
  if (isQuorates(etcd))
    return {
      remedy: 'Add the member again, so that it copies the data of the others.',
      scripts: [rejoinScript(url)],
    }
  // A new member counts toward the quorum before it starts, so a single other member would stop serving.
  const scripts =
    others.length > 1
      ? etcdctlSteps(
          etcd,
          await etcdctlOn(etcd, url),
          roster.members.flatMap(({ member }) => member ?? []),
        )
      : []
  return {
    remedy: 'Remove the member with etcdctl, move its data directory away, and add it again with --initial-cluster-state=existing.',
    scripts,
  }
}

/** Returns the steps for a static pod, or none if its manifest lacks a value that they need. They keep the old data. */
function etcdctlSteps(etcd: Instance, etcdctl: string, members: readonly EtcdMember[]): readonly string[] {
  const { view, file, text, flags, manifest } = etcd
  const name = flags.get('name')
  const [peerUrl] = listFlag(etcd, 'initial-advertise-peer-urls')
  const directory = pathOnHost(etcd, flags.get('data-dir') ?? '')
  if (!manifest || !name || !peerUrl || !directory) return []
  const old = members.find(({ peerUrls }) => peerUrls.includes(peerUrl))
  const peers = members.filter((member) => member !== old).flatMap((member) => member.peerUrls.map((url) => `${member.name}=${url}`))
  // sed numbers the lines of its input, so an edit that adds a line does not move the other one.
  const edit = editScript(view, stoppedManifest, [
    setFlag(text, 'initial-cluster', [...peers, `${name}=${peerUrl}`].join(',')),
    setFlag(text, 'initial-cluster-state', 'existing'),
  ])
  if (edit === undefined) return []
  const data = posix.join(directory, 'member')
  return [
    sh`mv ${file} ${stoppedManifest} && while crictl ps -q --name '^etcd$' | grep -q .; do sleep 1; done`,
    sh`test ! -e ${data} || mv -T --backup=numbered ${data} ${`${data}.old`}`,
    ...(old ? [withSnapshot(`${etcdctl} snapshot save`, `${etcdctl} ${sh`member remove ${hexId(old.id)}`}`)] : []),
    `${etcdctl} ${sh`member add ${name} --peer-urls ${peerUrl}`}`,
    `${edit} && ${sh`mv ${stoppedManifest} ${file}`}`,
  ]
}
