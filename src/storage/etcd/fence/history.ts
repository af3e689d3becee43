/** Collects the clusters and members that a restore or recovery replaces, from running members and from database files. */
import type { EtcdMember } from '../members.js'
import { BoltFile } from '../snapshot/bolt-file.js'
import { versionsOfKeys } from '../snapshot/stored-keys.js'
import { clientUrlsOf, isWhole, votersOf, wholeSizeOf } from './cluster-views.js'
import { type MemberView, uidOf } from './member-view.js'
import { boundedList, isEndpoint, jsonFields, parseRecords, type Recovery, recordsPrefix } from './records.js'

/** The part of a member's view that its database holds. etcd does not store the cluster's ID there. */
export type StoredView = Omit<MemberView, 'url' | 'clusterId' | 'memberId'>

/** The part of a recovery's record that is settled before the data is replaced. */
export type History = Required<Pick<Recovery, 'replaced' | 'formerEndpoints' | 'voters'>> & Pick<Recovery, 'retiredEndpoints'>

const namespaceKey = '/registry/namespaces/kube-system'

/** Returns the history that a cluster passes on to its successor. */
export function historyOf(view: StoredView): History {
  const { recovery, replacement, reinstatement, membership } = view
  // A member that etcdctl restored lists only itself, but its data names the hosts of the cluster to which it has yielded.
  const yieldedTo = replacement?.hasYielded && membership?.clusterId === replacement.successorId ? membership.endpoints : []
  const unfinished = recovery && !isWhole(view, recovery) ? recovery : undefined
  const members = clientUrlsOf([view])
  const retired = [recovery?.retiredEndpoints, unfinished ? [] : recovery?.formerEndpoints].flatMap((urls) => urls ?? [])
  return {
    replaced: [replacement?.successorId, recovery?.clusterId, recovery?.replaced, reinstatement?.replaced].flatMap((ids) => ids ?? []),
    formerEndpoints: [members, replacement?.endpoint, yieldedTo, unfinished?.formerEndpoints]
      .flatMap((urls) => urls ?? [])
      .filter(isEndpoint),
    ...(retired.length > 0 ? { retiredEndpoints: retired } : {}),
    voters: Math.max(votersOf(view).length, yieldedTo.length, unfinished ? wholeSizeOf(unfinished) : 0),
  }
}

/** The snapshot of a survivor's data directory lists only the survivor. Returns it with the members that its API servers recorded. */
export function withRecordedMembers(view: StoredView): StoredView {
  const { members, membership } = view
  const listed = clientUrlsOf([view])
  if (members.length !== 1 || !membership?.endpoints.some((url) => listed.includes(url))) return view
  const recovered = view.recovery?.clusterId
  // A cluster of one keeps the record of the cluster that it was restored from.
  if (recovered !== undefined && recovered !== membership.clusterId) return view
  const memberAt = (url: string): EtcdMember => ({
    id: '0',
    name: new URL(url).hostname,
    peerUrls: [],
    clientUrls: [url],
    isLearner: false,
  })
  return { ...view, members: [...members, ...membership.endpoints.filter((url) => !listed.includes(url)).map(memberAt)] }
}

/** Earlier histories take precedence if a list is too long. */
export function mergeHistories(histories: readonly History[]): History {
  const former = boundedList(histories.flatMap(({ formerEndpoints }) => formerEndpoints))
  const retired = boundedList(histories.flatMap(({ retiredEndpoints = [] }) => retiredEndpoints).filter((url) => !former.includes(url)))
  return {
    replaced: boundedList(histories.flatMap(({ replaced }) => replaced)),
    formerEndpoints: former,
    ...(retired.length > 0 ? { retiredEndpoints: retired } : {}),
    voters: Math.max(1, ...histories.map(({ voters }) => voters)),
  }
}

/** Returns whether two histories replace the same clusters and members. */
export function isSameHistory(a: Omit<History, 'voters'>, b: Omit<History, 'voters'>): boolean {
  const text = ({ replaced, formerEndpoints }: typeof a): string => [...replaced, ...formerEndpoints].toSorted().join()
  return text(a) === text(b)
}

/** Reads a snapshot, or a member's database (snap/db). Lost or damaged data is a common reason for a restore, so it never throws. */
export function readStoredView(path: string): StoredView {
  const members: EtcdMember[] = []
  const values = new Map<string, Uint8Array>()
  let file: BoltFile | undefined
  try {
    file = new BoltFile(path)
    for (const { key, value } of file.entries('members')) members.push(memberOf(key, value))
    for (const { key, value } of versionsOfKeys(file, [recordsPrefix, namespaceKey])) values.set(key, value)
  } catch {
    // The readable part still helps.
  } finally {
    file?.close()
  }
  return { members, kubernetesUid: uidOf(values.get(namespaceKey)), ...parseRecords((key) => values.get(key)) }
}

/** The key is the ID in hexadecimal. The JSON has it too, but as a number that JavaScript would round. */
function memberOf(key: Buffer, value: Buffer): EtcdMember {
  const { name, peerURLs, clientURLs, isLearner } = jsonFields(value)
  const strings = (list: unknown): string[] => (Array.isArray(list) ? list.map(String) : [])
  return {
    id: String(BigInt(`0x${key}`)),
    name: String(name ?? ''),
    peerUrls: strings(peerURLs),
    clientUrls: strings(clientURLs),
    isLearner: isLearner === true,
  }
}
