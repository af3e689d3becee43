/** Kubernetes objects in protobuf: an accepted object is plain JSON, and is the same after the server encodes it for a client. */
import assert from 'node:assert/strict'
import fc, { type Arbitrary } from 'fast-check'
import { DecodeError } from '../../../../src/api/codec/decode.js'
import { parseJson, stringifyJson } from '../../../../src/api/codec/exact-json.js'
import { decodeProtobuf, encodeProtobuf } from '../../../../src/api/codec/protobuf.js'
import { parseApiVersion } from '../../../../src/api/object.js'
import type { Scalar, Schema } from '../../../../src/api/schema/schema.js'
import { type KindCodec, kindCodec } from '../../../../src/api/scheme.js'
import { ProtoError } from '../../../../src/base/protowire.js'
import { key, oneOf } from '../arbitraries.js'
import { assertPlainData, attempt, rejected, type Target } from '../target.js'

type TypeMeta = { apiVersion: string; kind: string }
const codecOf = ({ apiVersion, kind }: TypeMeta) => kindCodec({ ...parseApiVersion(apiVersion), kind }) as KindCodec

const embedded = fc.constantFrom({ a: [1, 2.5, null] }, { 'f:a': {} })
const scalars: Record<Scalar, Arbitrary<unknown>> = {
  string: key,
  int32: fc.integer(),
  int64: fc.oneof(fc.integer(), fc.constant(2n ** 63n - 1n)),
  bool: fc.boolean(),
  float64: fc.constantFrom(0, 1.5, -1e300),
  bytes: fc.base64String(),
  time: oneOf('2026-01-02T03:04:05Z 1969-12-31T23:59:59Z'),
  microTime: oneOf('2026-01-02T03:04:05.000006Z'),
  quantity: oneOf('1 500m 2Gi'),
  intOrString: fc.constantFrom(80, '25%'),
  raw: embedded,
  json: embedded,
  fields: embedded,
  any: embedded,
  items: fc.array(key, { maxLength: 2 }),
  schemaOrArray: fc.constantFrom({ maximum: 1.5 }, [{ type: 'string' }]),
  schemaOrBool: fc.constantFrom({ type: 'string' }, true),
  schemaOrStrings: fc.constantFrom({ type: 'string' }, ['a']),
}

/** Generates a value with up to three fields of each struct. Structs expand lazily, because some contain themselves. */
function valueOf(schema: Schema, depth: number): Arbitrary<unknown> {
  if (schema.kind === 'scalar') return scalars[schema.scalar]
  if (schema.kind === 'list') return fc.tuple(valueOf(schema.element, depth))
  if (schema.kind === 'map') return fc.dictionary(key, valueOf(schema.element, depth), { maxKeys: 2 })
  const fields = depth > 6 ? [] : schema.fields.filter(({ tag }) => tag.length > 0)
  return fc
    .subarray(fields, { minLength: Math.min(fields.length, 2), maxLength: Math.min(fields.length, 3) })
    .chain((chosen) => fc.record(Object.fromEntries(chosen.map((field) => [field.name, valueOf(field.schema, depth + 1)]))))
}

const types: TypeMeta[] = [
  { apiVersion: 'v1', kind: 'Pod' },
  { apiVersion: 'v1', kind: 'Secret' },
  { apiVersion: 'v1', kind: 'Service' },
  { apiVersion: 'apps/v1', kind: 'ControllerRevision' },
  { apiVersion: 'coordination.k8s.io/v1', kind: 'Lease' },
  { apiVersion: 'certificates.k8s.io/v1', kind: 'CertificateSigningRequest' },
  { apiVersion: 'apiextensions.k8s.io/v1', kind: 'CustomResourceDefinition' },
]

export const target: Target = {
  run(bytes) {
    const value = attempt(ProtoError, () => decodeProtobuf(bytes))
    if (value === rejected) return
    assertPlainData(value)
    assert.equal(stringifyJson(parseJson(stringifyJson(value))), stringifyJson(value))
    const codec = codecOf(value as TypeMeta)
    const object = attempt(DecodeError, () => codec.decode(value))
    if (object === rejected) return
    const copy = codec.decode(decodeProtobuf(encodeProtobuf(codec.schema, { ...object })))
    assert.deepEqual(parseJson(stringifyJson(copy)), parseJson(stringifyJson(object)))
  },
  valid: fc.constantFrom(...types).chain((type) => {
    const { schema } = codecOf(type)
    return valueOf(schema, 0).map((value) => encodeProtobuf(schema, { ...(value as object), ...type }))
  }),
}
