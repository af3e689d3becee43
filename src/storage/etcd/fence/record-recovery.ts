/** Stores in a recovered cluster which clusters and members it replaced, so that none of them can fence it. */
import type { Clock } from '../../../base/clock.js'
import { Channel, type ChannelTls } from '../../../base/node/grpc/channel.js'
import { scaled } from '../../../base/timeout-scale.js'
import { keyValue } from '../rpc.js'
import { BoltFile } from '../snapshot/bolt-file.js'
import { type MemberView, readMemberView, writeRecord } from './member-view.js'
import { isEndpoint, jsonFields, listMax, parseRecovery, parseReplacement, recordsPrefix, recoveryKey, replacementKey } from './records.js'
import { recoveryOf } from './succession.js'

export interface RecordRecoveryOptions {
  /** The client URL of the recovered member. It must be running, with a new cluster ID. */
  readonly url: string
  readonly tls?: ChannelTls | undefined
  readonly clock: Clock
  /** The paths of the snapshot and of the member's previous databases (snap/db), newest first. Missing and damaged files are skipped. */
  readonly databases: readonly string[]
}

interface History {
  readonly clusterIds: string[]
  readonly endpoints: string[]
}

const ownTimeoutMs = 10_000
const formerTimeoutMs = 2_000

/** Safe to repeat. Throws RpcError if the member does not respond, or if its database is full. */
export async function recordRecovery({ url, tls, clock, databases }: RecordRecoveryOptions): Promise<void> {
  const channels: Channel[] = []
  const connect = (to: string): Channel => {
    const channel = new Channel({ url: to, clock, ...(tls ? { tls } : {}) })
    channels.push(channel)
    return channel
  }
  try {
    const stored = databases.map(historyInFile)
    const channel = connect(url)
    const own = await readMemberView(channel, scaled(ownTimeoutMs))
    if (recoveryOf([own])) return
    const known = [...stored, historyIn(own)]
    const { protocol } = new URL(url)
    const formerEndpoints = bounded(known.flatMap(({ endpoints }) => endpoints).filter((each) => each.startsWith(protocol)))
    const reachable = await Promise.all(
      formerEndpoints.map((each) => readMemberView(connect(each), scaled(formerTimeoutMs)).then(historyIn, () => historyIn({}))),
    )
    const replaced = bounded([...reachable, ...known].flatMap(({ clusterIds }) => clusterIds).filter((id) => id !== own.clusterId))
    const recovery = { clusterId: own.clusterId, timeMs: clock.now(), replaced, formerEndpoints }
    await writeRecord(channel, recoveryKey, recovery, scaled(ownTimeoutMs))
  } finally {
    for (const channel of channels) channel.close()
  }
}

function historyIn({ recovery, replacement }: Pick<MemberView, 'recovery' | 'replacement'>): History {
  return {
    clusterIds: [replacement?.successorId ?? [], recovery?.clusterId ?? [], recovery?.replaced ?? []].flat(),
    endpoints: [replacement?.endpoint ?? [], recovery?.formerEndpoints ?? []].flat(),
  }
}

function historyInFile(path: string): History {
  const memberUrls: unknown[] = []
  const records = new Map<string, Uint8Array>()
  let file: BoltFile | undefined
  try {
    file = new BoltFile(path)
    for (const { value } of file.entries('members')) memberUrls.push(jsonFields(value).clientURLs)
    // The entries are in revision order, so the last version of a key stays.
    for (const { value } of file.entries('key')) {
      const entry = keyValue.decode(value)
      const key = Buffer.from(entry.key).toString()
      if (key.startsWith(recordsPrefix)) records.set(key, entry.value)
    }
  } catch {
    // Lost or damaged data is a common reason for a restore. The readable part still helps.
  } finally {
    file?.close()
  }
  const history = historyIn({
    recovery: parseRecovery(records.get(recoveryKey)),
    replacement: parseReplacement(records.get(replacementKey)),
  })
  return { ...history, endpoints: [...memberUrls.flat().filter(isEndpoint), ...history.endpoints] }
}

function bounded(list: readonly string[]): string[] {
  return [...new Set(list)].slice(0, listMax)
}
