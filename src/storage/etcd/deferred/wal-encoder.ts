/**
 * Encodes the write-ahead log of a new etcd cluster with one member, as etcd's `server/storage/wal` writes it. etcd 3.4 to 3.7 build their
 * database from such a log when they start. Each transaction in it takes the next revision, so etcd arrives at the engine's revisions.
 */
import { createHash } from 'node:crypto'
import { bytes, type Field, id64, int, message, nested } from '../../../base/proto-messages.js'
import { wire } from '../../../base/protowire.js'
import type { RevisionRecord, WriteBatch } from '../../engine/backend.js'
import { leaseGrantRequest, leaseRevokeRequest, txnRequest } from '../rpc.js'

export interface FirstMember {
  readonly name: string
  readonly peerUrl: string
  /** The value of --initial-cluster-token. */
  readonly token: string
}

/** The log's messages are proto2, in which etcd also writes a zero. */
function explicitInt(number: number): Field<number> {
  return {
    ...int(number),
    write(writer, value) {
      writer.tag(number, wire.varint)
      writer.varint(value)
    },
  }
}

const record = message({ type: explicitInt(1), crc: explicitInt(2), data: bytes(3) })
const metadata = message({ memberId: id64(1, 'uint64'), clusterId: id64(2, 'uint64') })
const snapshot = message({ index: explicitInt(1), term: explicitInt(2) })
const hardState = message({ term: explicitInt(1), vote: explicitInt(2), commit: explicitInt(3) })
const entry = message({ type: explicitInt(1), term: explicitInt(2), index: explicitInt(3), data: bytes(4) })
const confChange = message({ id: explicitInt(1), type: explicitInt(2), memberId: id64(3, 'uint64'), context: bytes(4) })
const raftRequest = message({
  txn: nested(6, txnRequest),
  leaseGrant: nested(8, leaseGrantRequest),
  leaseRevoke: nested(9, leaseRevokeRequest),
  header: nested(100, message({ id: int(1) })),
})

type RaftRequest = Parameters<typeof raftRequest.encode>[0]

const recordType = { metadata: 1, entry: 2, state: 3, crc: 4, snapshot: 5 } as const
const entryType = { normal: 0, confChange: 1 } as const
const addNode = 0
/** etcd holds its first election after the last of these entries. */
const term = 1
const lengthBytes = 8

export class WalEncoder {
  /** Each record has the checksum of the data of all records up to it. */
  #crc = 0
  #index = 0

  /** Returns the start of the log, which makes `member` the only one. Call it first. */
  head({ name, peerUrl, token }: FirstMember): Buffer {
    // These are the IDs that etcd would choose, on which its peers rely to notice that a member has lost its data.
    const memberBytes = idOf(peerUrl + token)
    const [memberId, clusterId] = [memberBytes, idOf(memberBytes)].map((id) => String(id.readBigUInt64BE()))
    // JSON.stringify would round the ID.
    const context = Buffer.from(`{"id":${memberId},"peerURLs":${JSON.stringify([peerUrl])},"name":${JSON.stringify(name)}}`)
    return Buffer.concat([
      this.#frame(recordType.crc, new Uint8Array(0)),
      this.#frame(recordType.metadata, metadata.encode({ memberId, clusterId })),
      this.#frame(recordType.snapshot, snapshot.encode({ index: 0, term: 0 })),
      this.#entry(entryType.confChange, confChange.encode({ id: 0, type: addNode, memberId, context })),
      this.#commit(),
    ])
  }

  /** Returns the bytes that follow. A compaction is left out, so etcd starts with the whole history. */
  batch({ records, leases }: WriteBatch): Buffer {
    // A put needs its lease. The records already delete the keys of an ended lease, so revoking it last takes no revision.
    const requests: RaftRequest[] = [
      ...[...leases].flatMap(([id, ttl]) => (ttl === undefined ? [] : { leaseGrant: { id, ttl } })),
      ...records.map(transactionOf),
      ...[...leases].flatMap(([id, ttl]) => (ttl === undefined ? { leaseRevoke: { id } } : [])),
    ]
    const entries = requests.map((each) => this.#entry(entryType.normal, raftRequest.encode({ ...each, header: { id: this.#index } })))
    return Buffer.concat([...entries, this.#commit()])
  }

  #entry(type: number, data: Uint8Array): Buffer {
    return this.#frame(recordType.entry, entry.encode({ type, term, index: ++this.#index, data }))
  }

  #commit(): Buffer {
    return this.#frame(recordType.state, hardState.encode({ term, vote: 0, commit: this.#index }))
  }

  /** A frame is the record's length, the record, and padding to a multiple of 8 bytes, whose size is in the length's last byte. */
  #frame(type: number, data: Uint8Array): Buffer {
    this.#crc = crc32c(data, this.#crc)
    const encoded = record.encode({ type, crc: this.#crc, data })
    const padding = -encoded.length & 7
    const frame = Buffer.alloc(lengthBytes + encoded.length + padding)
    frame.writeUInt32LE(encoded.length)
    if (padding > 0) frame[lengthBytes - 1] = 0x80 | padding
    frame.set(encoded, lengthBytes)
    return frame
  }
}

function idOf(source: string | Buffer): Buffer {
  return createHash('sha1').update(source).digest().subarray(0, 8)
}

function transactionOf({ events }: RevisionRecord): RaftRequest {
  const success = events.map((event) => {
    const key = Buffer.from(event.key, 'latin1')
    return event.type === 'put' ? { put: { key, value: event.value, lease: event.lease } } : { deleteRange: { key } }
  })
  return { txn: { success } }
}

const castagnoli = 0x82f63b78
const crcTable = Int32Array.from({ length: 256 }, (_, byte) => {
  let crc = byte
  for (let bit = 0; bit < 8; bit++) crc = crc & 1 ? (crc >>> 1) ^ castagnoli : crc >>> 1
  return crc
})

/** Node.js has only the CRC-32 of another polynomial. */
function crc32c(data: Uint8Array, before: number): number {
  let crc = ~before
  for (let at = 0; at < data.length; at++) crc = (crcTable[(crc ^ (data[at] as number)) & 0xff] as number) ^ (crc >>> 8)
  return ~crc >>> 0
}
