/** The parts of etcd's Maintenance and Cluster services that apply to a single member on LMDB. */
import { createHash } from 'node:crypto'
import * as rpc from '../etcd/rpc.js'
import type { Entry } from '../store.js'
import { toEtcdError, etcdErrors } from './errors.js'
import { apiVersion, headerOf, type Member, raftTerm } from './member.js'
import { keyOf } from './ranges.js'

/** The AlarmType value of NOSPACE. */
const noSpaceAlarm = 1
const actionGet = 0

export class MaintenanceService {
  readonly #member: Member

  constructor(member: Member) {
    this.#member = member
  }

  async status(): Promise<Uint8Array> {
    const { engine, memberId } = this.#member
    const dbSizeInUse = await engine.sizeBytes()
    const index = engine.durableRevision
    return rpc.statusResponse.encode({
      header: headerOf(this.#member),
      version: apiVersion,
      // Recent records are in the log and not in the data file yet.
      dbSize: Math.max(engine.fileBytes(), dbSizeInUse),
      dbSizeInUse,
      dbSizeQuota: engine.quotaBytes,
      leader: memberId,
      raftIndex: index,
      raftAppliedIndex: index,
      raftTerm,
      errors: engine.isOverQuota ? [Buffer.from(`memberID:${memberId} alarm:NOSPACE `)] : [],
    })
  }

  /** NOSPACE is active exactly while the store is over its quota, so it never has to be disarmed. */
  async alarm(bytes: Buffer): Promise<Uint8Array> {
    const { action } = rpc.alarmRequest.decode(bytes)
    const { engine, memberId } = this.#member
    const alarms = engine.isOverQuota && action === actionGet ? [{ memberId, alarm: noSpaceAlarm }] : []
    return rpc.alarmResponse.encode({ header: headerOf(this.#member), alarms })
  }

  async defragment(): Promise<Uint8Array> {
    await this.#member.engine.defragment()
    return rpc.headerResponse.encode({ header: headerOf(this.#member) })
  }

  async hash(): Promise<Uint8Array> {
    const { engine } = this.#member
    return rpc.hashResponse.encode({
      header: headerOf(this.#member),
      hash: hashOf(engine.readRange({ start: '' }, { byteKeys: true }).entries),
    })
  }

  async hashKv(bytes: Buffer): Promise<Uint8Array> {
    const { revision } = rpc.hashKvRequest.decode(bytes)
    const { engine } = this.#member
    try {
      const { entries } = engine.readRange({ start: '' }, { byteKeys: true, ...(revision > 0 ? { at: revision } : {}) })
      const compactRevision = engine.compactedRevision
      return rpc.hashKvResponse.encode({ header: headerOf(this.#member), hash: hashOf(entries), compactRevision })
    } catch (error) {
      throw toEtcdError(error)
    }
  }

  /** Streams the database file and then its SHA-256, as etcdctl expects. embedded/restore.ts reads this format. */
  async *snapshot(): AsyncGenerator<Uint8Array> {
    const snapshot = await this.#member.engine.snapshot()
    if (!snapshot) throw etcdErrors.unsupported('taking a snapshot of an in-memory store')
    const sum = createHash('sha256')
    const header = headerOf(this.#member)
    let remainingBytes = snapshot.sizeBytes
    for await (const blob of snapshot.chunks) {
      sum.update(blob)
      remainingBytes -= blob.length
      yield rpc.snapshotResponse.encode({ header, blob, remainingBytes })
    }
    yield rpc.snapshotResponse.encode({ header, blob: sum.digest() })
  }

  async memberList(): Promise<Uint8Array> {
    const { memberId, name, clientUrls, peerUrls } = this.#member
    const members = [
      { id: memberId, name, peerUrls: peerUrls.map((url) => Buffer.from(url)), clientUrls: clientUrls.map((url) => Buffer.from(url)) },
    ]
    return rpc.memberListResponse.encode({ header: headerOf(this.#member), members })
  }
}

/** Hashes the entries. The result differs from etcd's hash, which depends on etcd's file format. */
function hashOf(entries: readonly Entry[]): number {
  const sum = createHash('sha256')
  for (const { key, value, revision, createRevision, version, lease } of entries)
    sum
      .update(keyOf(key))
      .update(`\0${revision} ${createRevision} ${version} ${lease ?? 0} ${value.length}\0`)
      .update(value)
  return sum.digest().readUInt32BE(0)
}
