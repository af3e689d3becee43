/** Rules for the URLs and the data directory of an etcd member. */
import { posix } from 'node:path'
import { sh } from '../../../../base/shell-word.js'
import { resources } from '../../../../client/resources.js'
import { ifReadable } from '../../per-host.js'
import type { HostView } from '../../view.js'
import { lineOf, replaceField } from '../edits.js'
import { rejoinAdvice } from '../etcd/rejoin.js'
import { etcdAnswers, hasKey, kubeadmConfigKey } from '../etcd/survey.js'
import { defaultDataDirectory } from '../expected.js'
import { containerOf, listFlag, pathOnHost } from '../instances.js'
import { mountOf } from '../manifests.js'
import { accepts, addressesOf, isLoopback, urlOf } from '../urls.js'
import { hostAddresses, isForeign } from './addresses.js'
import { listIfAllowed, neighbor, type Problem, type Rule, type Site, wrongFlag } from './rule.js'

const urlFlags = [
  ['listen-client-urls', 'advertise-client-urls', 'clientUrls'],
  ['listen-peer-urls', 'initial-advertise-peer-urls', 'peerUrls'],
] as const

export const wrongMemberUrls: Rule = async (site) => {
  if (site.component !== 'etcd') return undefined
  const { flags, host, manifest } = site
  const addresses = await hostAddresses(site)
  const members = (await etcdAnswers(site.hosts)).flatMap(({ status }) => status?.members ?? [])
  for (const [listen, advertise, field] of urlFlags) {
    const listeners = addressesOf(listFlag(site, listen))
    const [advertised] = addressesOf(listFlag(site, advertise))
    if (!advertised || listeners.length === 0) continue
    const apiServer = field === 'clientUrls' ? neighbor(site, 'kube-apiserver') : undefined
    const loopback = addressesOf(listFlag(apiServer, 'etcd-servers')).filter(
      ({ host, port, scheme }) => isLoopback(host) && port === advertised.port && scheme === advertised.scheme,
    )
    const expected = [...new Set([...loopback, advertised].map(urlOf))].join(',')
    const foreign = listeners.find((listener) => isForeign(listener.host, addresses))
    if (foreign && foreign.host !== advertised.host)
      return wrongFlag(site, listen, `but ${foreign.host} is not an address of ${host.node}`, expected)
    // An advertised address that is not the host's own may be forwarded to it.
    const needed = isForeign(advertised.host, addresses) ? loopback : [...loopback, advertised]
    const missed = needed.find((target) => !listeners.some((listener) => accepts(listener, target)))
    if (!missed) continue
    // The annotation and the member list keep the original URL, and so show which of the two flags was changed.
    const original =
      field === 'clientUrls'
        ? manifest?.pod.metadata.annotations?.['kubeadm.kubernetes.io/etcd.advertise-client-urls']
        : members.find(({ name }) => name === flags.get('name'))?.peerUrls[0]
    if (original !== undefined && original !== flags.get(advertise) && listFlag(site, listen).includes(original))
      return { ...wrongFlag(site, advertise, `but etcd listens at ${original}`, original), isRisk: !site.isFailing }
    return wrongFlag(site, listen, `but its ${field === 'clientUrls' ? 'clients' : 'peers'} connect to ${urlOf(missed)}`, expected)
  }
  return undefined
}

/** Finds a member that has started without its data. With a single member, the result is a working but empty cluster. */
export const wrongDataDirectory: Rule = async (site) => {
  const directory = site.component === 'etcd' ? site.flags.get('data-dir') : undefined
  if (directory === undefined) return undefined
  const { view, text } = site
  const manifest = containerOf(site)
  const mounted = manifest?.container.volumeMounts?.find(({ name }) => name === 'etcd-data')?.mountPath
  const used = pathOnHost(site, directory)
  if (used === undefined) {
    if (mounted === undefined) return undefined
    const volume = mountOf(manifest ?? site.defaults, mounted)?.hostPath ?? mounted
    const why = `but the volume etcd-data is mounted at ${mounted}, so etcd does not use the data on the host`
    // After a restore, the flag names the host's directory with the restored data.
    if (!(await dataIn(view, directory))) return wrongFlag(site, 'data-dir', why, mounted)
    return {
      ...wrongFlag(site, 'data-dir', why, mounted),
      remedy: `Set both the hostPath and the mountPath of the volume etcd-data to ${directory}.`,
      edits: [
        replaceField(text, 'mountPath', mounted, directory),
        ...(volume === directory ? [] : [replaceField(text, 'path', volume, directory, lineOf(text, 'volumes:'))]),
      ],
    }
  }
  const current = await dataIn(view, used)
  // Accept a directory with a snapshot, which was restored or has been in use for long.
  if (current?.hasSnapshot) return undefined
  const older = await olderData(view, used, current?.createdMs ?? Number.POSITIVE_INFINITY)
  if (older === undefined) return undefined
  if (current && !site.isFailing && (await hasClusterObjects(site, current.createdMs)) && !(await isAlone(site))) return undefined
  const why = `but the member's data is in ${older}`
  const mount = manifest && mountOf(manifest, directory)
  if (!mount || mount.hostPath === older) return wrongFlag(site, 'data-dir', why, mount?.mountPath ?? older)
  return {
    what: `sets the hostPath of volume ${mount.volume} to ${mount.hostPath}, ${why}`,
    remedy: `Set the hostPath to ${older}.`,
    edits: [replaceField(text, 'path', mount.hostPath, older, lineOf(text, 'volumes:'))],
  }
}

/** Returns whether the API shows objects that a store which started empty at this time cannot have. */
async function hasClusterObjects({ hosts }: Site, startedMs: number): Promise<boolean> {
  const system = (await listIfAllowed(hosts, resources.namespaces)).find(({ metadata }) => metadata.name === 'kube-system')
  // Timestamps in the API are rounded down to seconds.
  if (Date.parse(system?.metadata.creationTimestamp ?? '') < startedMs - 1000) return true
  return (await listIfAllowed(hosts, resources.configMaps)).some(({ metadata }) => metadata.name === 'kubeadm-config')
}

/** Returns whether the member runs as a cluster of its own although other hosts have members. */
async function isAlone({ hosts, host, peers }: Site): Promise<boolean> {
  return peers.length > 0 && (await etcdAnswers(hosts)).some(({ node, status }) => node === host.node && status?.members.length === 1)
}

async function dataIn(view: HostView, directory: string): Promise<{ createdMs: number; hasSnapshot: boolean } | undefined> {
  const member = (await view.list(directory)).find(({ name }) => name === 'member')
  if (!member) return undefined
  const snapshots = await view.list(`${directory}/member/snap`)
  return { createdMs: member.modifiedMs, hasSnapshot: snapshots.some(({ name }) => name.endsWith('.snap')) }
}

async function olderData(view: HostView, used: string, createdMs: number): Promise<string | undefined> {
  if (posix.resolve(used) === defaultDataDirectory) return undefined
  const data = await ifReadable(dataIn(view, defaultDataDirectory))
  return data && data.createdMs < createdMs ? defaultDataDirectory : undefined
}

/** The errors with which etcd exits if its data does not fit its membership or cannot be read. */
const dataErrors: readonly (readonly [RegExp, string])[] = [
  [/has already been bootstrapped|tocommit\(\d+\) is out of range|member count is unequal/, 'which has lost the data of this member'],
  [
    /permanently removed from the cluster|data-dir used by this member must be removed/,
    'which belongs to a member that was removed from the cluster',
  ],
  [
    /crc mismatch|invalid database|(failed to|cannot) open database|failed to (find database snapshot|recover v3 backend)|(failed to|cannot) (read|open) WAL|wal: (file not found|max entry size)/i,
    'which contains damaged data',
  ],
]

export const unusableData: Rule = async (site) => {
  if (site.component !== 'etcd') return undefined
  for (const [pattern, why] of dataErrors) {
    const line = site.log.findLast((each) => pattern.test(each))
    if (line !== undefined)
      return { what: `sets --data-dir=${site.flags.get('data-dir')}, ${why}`, ...(await rejoinAdvice(site.hosts, site)) }
  }
  return emptyStore(site)
}

/** Detects lost data by a directory that is newer than the kubelet's first certificate, which came from the running cluster. */
async function emptyStore(site: Site): Promise<Problem | undefined> {
  const directory = pathOnHost(site, site.flags.get('data-dir') ?? '')
  if (!directory || site.peers.length > 0) return undefined
  const [data, entries, answers] = await Promise.all([
    dataIn(site.view, directory),
    site.view.list('/var/lib/kubelet/pki'),
    etcdAnswers(site.hosts),
  ])
  const isNewer = data && entries.some(({ name, modifiedMs }) => name.startsWith('kubelet-client-2') && modifiedMs < data.createdMs)
  if (!isNewer || data.hasSnapshot || !answers.some(({ status }) => status?.members.length === 1)) return undefined
  // Each start of etcd touches the directory, and the first node's certificate comes from `init`. Only the contents confirm the loss.
  if (site.host.components.some(({ name, isServing }) => name === 'kube-apiserver' && !isServing)) return undefined
  if ((await hasClusterObjects(site, data.createdMs)) || (await hasKey(site, kubeadmConfigKey))) return undefined
  return {
    what: `sets --data-dir=${site.flags.get('data-dir')}, which has lost its data, so etcd has started an empty cluster`,
    remedy: 'Put the original data directory back, or restore a snapshot (docs/hosts/etcd.md).',
    evidence: [`${directory}/member was created at ${new Date(data.createdMs).toISOString()}, after the node had joined the cluster`],
    scripts: [sh`find / -xdev '(' -name '*.db' -o -path '*/member/snap/db' ')' -ls`],
    isLikely: true,
  }
}
