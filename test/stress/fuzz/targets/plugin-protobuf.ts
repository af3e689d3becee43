/** Table-driven protobuf, as for CRI and kubelet plugins: the decoder agrees with protobufjs, and messages round-trip. */
import assert from 'node:assert/strict'
import fc from 'fast-check'
import protobuf from 'protobufjs'
import {
  bool,
  bytes,
  int,
  messageMap,
  nested,
  packedInts,
  repeated,
  repeatedStrings,
  sparseMessage,
  string,
  stringMap,
} from '../../../../src/base/proto-messages.js'
import { ProtoError } from '../../../../src/base/protowire.js'
import { key } from '../arbitraries.js'
import { assertPlainData, attempt, rejected, type Target } from '../target.js'

const innerMessage = sparseMessage({ name: string(1), args: repeatedStrings(2) })
const outerMessage = sparseMessage({
  id: string(1),
  count: int(2),
  ready: bool(3),
  data: bytes(4),
  labels: stringMap(5),
  groups: packedInts(6),
  items: repeated(7, innerMessage),
  byName: messageMap(8, innerMessage),
  inner: nested(9, innerMessage),
})
const Outer = protobuf
  .parse('syntax = "proto3"; message Outer { int64 count = 2; bytes data = 4; repeated int64 groups = 6; repeated bytes items = 7; }')
  .root.lookupType('Outer')

function decodeWithLibrary(bytes: Uint8Array): { groups?: string[]; items?: unknown[] } | undefined {
  try {
    return Outer.toObject(Outer.decode(bytes), { longs: String })
  } catch {
    return undefined
  }
}

const inner = fc.record({ name: key, args: fc.array(key, { maxLength: 2 }) })
const outer = fc.record(
  {
    id: fc.string(),
    count: fc.maxSafeInteger(),
    ready: fc.boolean(),
    data: fc.uint8Array(),
    labels: fc.dictionary(key, key),
    groups: fc.array(fc.integer(), { maxLength: 3 }),
    items: fc.array(inner, { maxLength: 2 }),
    byName: fc.dictionary(key, inner),
    inner,
  },
  { requiredKeys: [] },
)

export const target: Target = {
  run(bytes) {
    const ours = attempt(ProtoError, () => outerMessage.decode(bytes))
    if (ours === rejected) return
    assertPlainData(ours)
    const encoded = outerMessage.encode(ours)
    assert.deepEqual(outerMessage.encode(outerMessage.decode(encoded)), encoded)
    const theirs = decodeWithLibrary(bytes)
    if (!theirs) return
    assert.deepEqual(ours.groups ?? [], theirs.groups?.map(Number) ?? [])
    assert.equal(ours.items?.length, theirs.items?.length)
  },
  valid: outer.map((value) => outerMessage.encode(value)),
  findings: {
    'the map key __proto__': Buffer.from('42100a095f5f70726f746f5f5f12030a0161', 'hex'),
    'a message field with the wire type of a number': Buffer.from('3800', 'hex'),
  },
}
