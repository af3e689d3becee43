/** Reads the most recently modified keys of one etcd cluster, with their times. The reads need no quorum, and cannot show deletions. */
import { rangeEnd } from '../../../../storage/etcd/keys.js'
import type { Hosts } from '../../host.js'
import type { Place } from './roster.js'
import { type StoredTimes, timesIn } from './stored-times.js'
import { rangeAt } from './survey.js'

export interface Write extends StoredTimes {
  /** The key without /registry/, such as "configmaps/default/settings". */
  readonly name: string
  readonly revision: number
}

export interface LastWrites {
  readonly objects: readonly Write[]
  readonly leases: readonly Write[]
  /** Objects up to this revision may be missing, because of the limit. It is 0 if none is. */
  readonly cutRevision: number
}

const root = '/registry/'
const keysMax = 40
/** etcd loads a whole range into memory to sort it. */
const databaseBytesMax = 512 * 2 ** 20

type Reading = 'objects' | 'names' | 'leases'

/** The prefixes that get a request of their own or none, in key order. The busy ones would otherwise fill the limit. */
const prefixes: readonly (readonly [prefix: string, reading?: Reading])[] = [
  // CRDs are large.
  ['apiextensions.k8s.io/', 'names'],
  ['events/'],
  ['leases/', 'leases'],
  ['minions/'],
  ['pods/', 'objects'],
  ['secrets/', 'names'],
]

/** The API servers' own records, which have no times. */
const internalName = /^(?:masterleases|peerserverleases|ranges)\//

interface KeyRange {
  readonly from: string
  readonly to: string
  readonly reading: Reading
}

function keyRanges(): readonly KeyRange[] {
  const ranges: KeyRange[] = []
  let from = root
  for (const [prefix, reading] of prefixes) {
    ranges.push({ from, to: root + prefix, reading: 'objects' })
    from = rangeEnd(root + prefix).toString()
    if (reading) ranges.push({ from: root + prefix, to: from, reading })
  }
  return [...ranges, { from, to: rangeEnd(root).toString(), reading: 'objects' }]
}

/** `places` are the members of one cluster. Returns undefined if a read fails, or if the database is too large. */
export async function lastWritesOf(hosts: Hosts, places: readonly Place[]): Promise<LastWrites | undefined> {
  const revisionOf = ({ answer }: Place): number => answer?.status?.revision ?? 0
  const [place] = places.toSorted((a, b) => revisionOf(b) - revisionOf(a))
  if (!place?.answer?.status || place.answer.status.dbSizeInUseBytes > databaseBytesMax) return undefined
  const [objects, leases]: [Write[], Write[]] = [[], []]
  let cutRevision = 0
  // One request at a time, to spare a member that may be serving the cluster.
  for (const { from, to, reading } of keyRanges()) {
    const order = { sort_target: 'MOD', sort_order: 'DESCEND', limit: keysMax }
    const body = { key: btoa(from), range_end: btoa(to), ...order, keys_only: reading === 'names', serializable: true }
    const response = await rangeAt(hosts, place.answer, body)
    if (!response) return undefined
    const writes = (response.kvs ?? []).map(
      ({ key = '', value = '', mod_revision: revision = '0' }): Write => ({
        name: Buffer.from(key, 'base64').toString().slice(root.length),
        revision: Number(revision),
        ...timesIn(value),
      }),
    )
    if (reading === 'leases') leases.push(...writes)
    else objects.push(...writes.filter(({ name }) => !internalName.test(name)))
    if (reading !== 'leases' && response.more) cutRevision = Math.max(cutRevision, writes.at(-1)?.revision ?? 0)
  }
  return { objects, leases, cutRevision }
}
