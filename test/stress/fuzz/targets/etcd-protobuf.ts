/** Messages of the etcd API: the decoder agrees with protobufjs, and decoded messages round-trip. */
import assert from 'node:assert/strict'
import fc from 'fast-check'
import protobuf from 'protobufjs'
import { ProtoError } from '../../../../src/base/protowire.js'
import { txnRequest, watchRequest } from '../../../../src/storage/etcd/rpc.js'
import { attempt, rejected, type Target } from '../target.js'

const Txn = protobuf
  .parse(`syntax = "proto3";
    message Compare { int64 result = 1; bytes key = 3; int64 mod_revision = 6; int64 lease = 8; bytes range_end = 64; }
    message Range { bytes key = 1; int64 limit = 3; bool keys_only = 8; }
    message Put { bytes key = 1; bytes value = 2; int64 lease = 3; }
    message Op { Range range = 1; Put put = 2; bytes txn = 4; }
    message Txn { repeated Compare compare = 1; repeated Op success = 2; repeated Op failure = 3; }`)
  .root.lookupType('Txn')

const hex = (bytes: ArrayLike<number>) => Buffer.from(Uint8Array.from(bytes)).toString('hex')
type Comparison = { key: Uint8Array; lease: string; rangeEnd: Uint8Array }
const summary = (comparisons: readonly Comparison[]) => comparisons.map(({ key, lease, rangeEnd }) => [hex(key), lease, hex(rangeEnd)])

function decodeWithLibrary(bytes: Uint8Array): { compare: Comparison[]; success: unknown[] } | undefined {
  try {
    return Txn.toObject(Txn.decode(bytes), { longs: String, defaults: true }) as { compare: Comparison[]; success: unknown[] }
  } catch {
    return undefined
  }
}

const bytes = fc.uint8Array({ maxLength: 6 })
const lease = fc.bigInt(-(2n ** 63n), 2n ** 63n - 1n).map(String)
const compare = fc.record({ result: fc.nat(3), key: bytes, modRevision: fc.maxSafeInteger(), lease, rangeEnd: bytes })
const operation = fc.oneof(
  fc.record({ range: fc.record({ key: bytes, limit: fc.nat(), keysOnly: fc.boolean() }) }),
  fc.record({ put: fc.record({ key: bytes, value: bytes, lease }) }),
  fc.record({ txn: bytes }),
)
const txn = fc.record({ compare: fc.array(compare, { maxLength: 2 }), success: fc.array(operation, { maxLength: 2 }) })
const watch = fc.record({ create: fc.record({ key: bytes, startRevision: fc.nat(), filters: fc.subarray([0, 1]) }) })

export const target: Target = {
  run(input) {
    const bytes = new Uint8Array(input)
    const watched = attempt(ProtoError, () => watchRequest.decode(bytes))
    if (watched !== rejected) assert.deepEqual(watchRequest.decode(watchRequest.encode(watched)), watched)
    const ours = attempt(ProtoError, () => txnRequest.decode(bytes))
    if (ours === rejected) return
    assert.deepEqual(txnRequest.decode(txnRequest.encode(ours)), ours)
    const theirs = decodeWithLibrary(bytes)
    if (!theirs) return
    assert.deepEqual(summary(ours.compare), summary(theirs.compare))
    assert.equal(ours.success.length, theirs.success.length)
  },
  valid: fc.oneof(
    txn.map((value) => Txn.encode(Txn.fromObject(value)).finish()),
    watch.map((value) => watchRequest.encode(value)),
  ),
  findings: {
    'the largest int64': Buffer.from('0a0a30ffffffffffffffff7f', 'hex'),
  },
}
