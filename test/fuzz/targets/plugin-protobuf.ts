/** Table-driven protobuf, as for CRI and kubelet plugins: the decoder agrees with protobufjs, and messages round-trip. */
import assert from 'node:assert/strict'
import fc from 'fast-check'
import protobuf from 'protobufjs'
import { protoMessages } from '../../../src/base/proto-messages.js'
import { ProtoError } from '../../../src/base/protowire.js'
import { key } from '../arbitraries.js'
import { assertPlainData, attempt, rejected, type Target } from '../target.js'

const { encode, decode } = protoMessages({
  Outer: 'id=1 count=2:int ready=3:bool data=4:bytes labels=5:map groups=6:int[] items=7:Inner[] byName=8:Inner{} inner=9:Inner',
  Inner: 'name=1 args=2[]',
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
    const ours = attempt(ProtoError, () => decode('Outer', bytes))
    if (ours === rejected) return
    assertPlainData(ours)
    const encoded = encode('Outer', ours)
    assert.deepEqual(encode('Outer', decode('Outer', encoded)), encoded)
    const theirs = decodeWithLibrary(bytes)
    if (!theirs) return
    assert.deepEqual(ours.groups ?? [], theirs.groups?.map(Number) ?? [])
    assert.equal((ours.items as unknown[] | undefined)?.length, theirs.items?.length)
  },
  valid: outer.map((value) => encode('Outer', value)),
  findings: {
    'the map key __proto__': Buffer.from('42100a095f5f70726f746f5f5f12030a0161', 'hex'),
    'a message field with the wire type of a number': Buffer.from('3800', 'hex'),
  },
}
