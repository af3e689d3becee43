/** A client for one specific etcd member. It does not fail over or retry. */
import type { Clock } from '../../base/clock.js'
import { Channel, type ChannelTls, RpcError } from '../../base/node/grpc/channel.js'
import { grpcCode } from '../../base/node/grpc/status.js'
import { scaled } from '../../base/timeout-scale.js'
import { type MemberView, readMemberView, writeRecord } from './fence/member-view.js'
import type { KeyedRecord } from './fence/records.js'
import { type EtcdMember, toEtcdMember } from './members.js'
import * as rpc from './rpc.js'

export interface MemberStatus {
  /** The ID in decimal. */
  readonly clusterId: string
  readonly memberId: string
  readonly version: string
  /** The size of the database file, including free space. */
  readonly dbSizeBytes: number
  readonly dbSizeInUseBytes: number
  /** Undefined if the member is older than etcd 3.6. */
  readonly quotaBytes: number | undefined
  readonly revision: number
  /** '0' if the member has no leader. */
  readonly leaderId: string
  readonly raftTerm: number
  readonly raftIndex: number
  readonly raftAppliedIndex: number
  readonly alarms: readonly MemberAlarm[]
}

export interface MemberAlarm {
  readonly memberId: string
  /** NOSPACE or CORRUPT */
  readonly alarm: string
}

export interface MemberClientOptions {
  readonly url: string
  readonly tls?: ChannelTls | undefined
  readonly clock: Clock
  /** The timeout of one call. Defaults to 5 seconds. */
  readonly timeoutMs?: number | undefined
}

const defaultTimeoutMs = 5_000
/** Compaction and defragmentation process the whole database, which takes a few seconds per gigabyte. */
const wholeDatabaseTimeoutMs = 10 * 60_000

/** These numbers are the values of the enums AlarmAction and AlarmType in etcd's API. */
const get = 0
const deactivate = 2
const alarmTypes: Readonly<Record<string, number>> = { NOSPACE: 1, CORRUPT: 2 }

/** All methods throw RpcError. */
export class MemberClient {
  readonly url: string
  readonly #channel: Channel
  readonly #timeoutMs: number

  constructor({ timeoutMs = scaled(defaultTimeoutMs), ...options }: MemberClientOptions) {
    this.url = options.url
    this.#channel = new Channel({ ...options, connectTimeoutMs: timeoutMs })
    this.#timeoutMs = timeoutMs
  }

  /** Returns the member's local status. It works without a quorum. */
  async status(): Promise<MemberStatus> {
    const answer = rpc.statusResponse.decode(await this.#call(rpc.methods.status, rpc.statusRequest.encode({})))
    const { header, version, dbSize, dbSizeInUse, dbSizeQuota, leader, raftIndex, raftTerm, raftAppliedIndex, errors } = answer
    return {
      clusterId: header?.clusterId ?? '0',
      memberId: header?.memberId ?? '0',
      revision: header?.revision ?? 0,
      version,
      dbSizeBytes: dbSize,
      dbSizeInUseBytes: dbSizeInUse,
      quotaBytes: dbSizeQuota || undefined,
      leaderId: leader,
      raftTerm,
      raftIndex,
      raftAppliedIndex,
      alarms: await this.#alarms(
        errors.map((bytes) => Buffer.from(bytes).toString()),
        leader !== '0',
      ),
    }
  }

  /**
   * The Alarm call is authoritative, but it goes through Raft: it needs a quorum, and learners reject it. Every alarm is also a status
   * error, so a member without errors needs no call, and the text of the errors is the fallback.
   */
  async #alarms(errors: readonly string[], hasLeader: boolean): Promise<MemberAlarm[]> {
    if (errors.length === 0 || !hasLeader) return alarmsOf(errors)
    try {
      const { alarms } = rpc.alarmResponse.decode(await this.#call(rpc.methods.alarm, rpc.alarmRequest.encode({ action: get })))
      return alarms.map(({ memberId, alarm }) => ({ memberId, alarm: alarmName(alarm) }))
    } catch (error) {
      if (error instanceof RpcError) return alarmsOf(errors)
      throw error
    }
  }

  /** Returns the member list as this member knows it. */
  async members(): Promise<EtcdMember[]> {
    const answer = await this.#call(rpc.methods.memberList, rpc.statusRequest.encode({}))
    return rpc.memberListResponse.decode(answer).members.map(toEtcdMember)
  }

  /** Returns the facts from which `replacementOf` decides whether a cluster is fenced. It works without a quorum. */
  view(): Promise<MemberView> {
    return readMemberView(this.#channel, this.#timeoutMs)
  }

  /** Stores a fencing record. It fails without a quorum, and while the database is full. */
  store(record: KeyedRecord): Promise<void> {
    return writeRecord(this.#channel, record, this.#timeoutMs)
  }

  /** Performs a linearizable read, which fails without a quorum. */
  async prove(): Promise<void> {
    await this.#call(rpc.methods.range, rpc.rangeRequest.encode({ key: Buffer.from('health'), countOnly: true }))
  }

  async defragment(): Promise<void> {
    await this.#channel.unary(rpc.methods.defragment, rpc.statusRequest.encode({}), scaled(wholeDatabaseTimeoutMs))
  }

  /** Compacts the history before `revision` on all members, and waits until this member has removed the data. */
  async compact(revision: number): Promise<void> {
    const request = rpc.compactionRequest.encode({ revision, physical: true })
    try {
      await this.#channel.unary(rpc.methods.compact, request, scaled(wholeDatabaseTimeoutMs))
    } catch (error) {
      const isCompacted = error instanceof RpcError && error.code === grpcCode.outOfRange && error.message.includes('compacted')
      if (!isCompacted) throw error
    }
  }

  /** Transfers the leadership. This member must be the leader. */
  async moveLeader(targetId: string): Promise<void> {
    await this.#call(rpc.methods.moveLeader, rpc.moveLeaderRequest.encode({ targetId }))
  }

  /** Disarms an alarm, which lifts its restrictions. */
  async disarm({ memberId, alarm }: MemberAlarm): Promise<void> {
    await this.#call(rpc.methods.alarm, rpc.alarmRequest.encode({ action: deactivate, memberId, alarm: alarmTypes[alarm] ?? 0 }))
  }

  /** Streams the database, followed by its 32-byte SHA-256. `write` must consume each chunk synchronously. */
  async snapshot(write: (piece: Uint8Array) => void): Promise<void> {
    await new Promise<void>((resolve, reject) => {
      const message = (bytes: Buffer) => write(rpc.snapshotResponse.decode(bytes).blob)
      const end = (error: RpcError | undefined) => (error ? reject(error) : resolve())
      this.#channel.stream(rpc.methods.snapshot, {}, { message, end }).then((stream) => {
        stream.send(rpc.statusRequest.encode({}))
        stream.end()
      }, reject)
    })
  }

  close(): void {
    this.#channel.close()
  }

  #call(path: string, request: Uint8Array): Promise<Buffer> {
    return this.#channel.unary(path, request, this.#timeoutMs)
  }
}

function alarmName(type: number): string {
  return Object.keys(alarmTypes).find((name) => alarmTypes[name] === type) ?? String(type)
}

/** Parses status errors such as "memberID:8630161756594109333 alarm:NOSPACE ". The whitespace varies since etcd 3.7. */
export function alarmsOf(errors: readonly string[]): MemberAlarm[] {
  return errors.flatMap((text) => {
    const [, memberId, alarm] = /memberID:\s*(\d+)\s+alarm:\s*(\w+)/.exec(text) ?? []
    return memberId && alarm ? [{ memberId, alarm }] : []
  })
}

/** Describes why a call to a member failed, with a hint for TLS errors. */
export function describeMemberError(error: unknown): string {
  const message = error instanceof Error ? error.message : String(error)
  if (/self.signed|unable to verify|unable to get (local )?issuer/i.test(message))
    return `its certificate is not signed by the CA in --cacert: ${message}`
  if (/does not match certificate|altnames|not in the cert/i.test(message))
    return `its certificate is not valid for this host name or IP address: ${message}`
  // With TLS 1.3, the server rejects a client certificate after the handshake.
  const [, alert] = /alert ([\w ]+)/.exec(message) ?? []
  if (alert) return `it rejected the client certificate (--cert, --key): ${alert}`
  return message
}
