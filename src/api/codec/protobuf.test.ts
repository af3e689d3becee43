import { describe, expect, it } from 'vitest'
import { ProtoError } from '../../base/protowire.js'
import { type JsonObject, parseApiVersion } from '../object.js'
import { kindCodec } from '../scheme.js'
import { decodeProtobuf, encodeProtobuf } from './protobuf.js'
import { currentObjects } from '../testdata/encodings.js'

describe('objects as the real API server encodes them', () => {
  it.each(currentObjects)('%s', (_, { json: text, protobuf: bytes, needsCodec }) => {
    const json = JSON.parse(text) as { apiVersion: string; kind: string }
    const codec = kindCodec({ ...parseApiVersion(json.apiVersion), kind: json.kind })
    if (needsCodec) expect(codec).toBeDefined()
    // Versions that are no longer served.
    if (!codec) return expect(() => decodeProtobuf(bytes)).toThrow(ProtoError)
    expect(codec.decode(decodeProtobuf(bytes))).toEqual(json)
    expect(Buffer.from(encodeProtobuf(codec.schema, json)).toString('hex')).toBe(bytes.toString('hex'))
  })
})

describe('protobuf', () => {
  const pod = kindCodec({ group: '', version: 'v1', kind: 'Pod' }) as NonNullable<ReturnType<typeof kindCodec>>

  it('round-trips an object', () => {
    const object = pod.decode({
      kind: 'Pod',
      apiVersion: 'v1',
      metadata: { name: 'a', labels: { b: 'c' } },
      spec: { containers: [{ name: 'c', resources: { limits: { cpu: '1' } }, livenessProbe: { httpGet: { port: 'http' } } }] },
    })
    expect(pod.decode(decodeProtobuf(encodeProtobuf(pod.schema, object)))).toEqual(object)
  })

  /** A length-delimited field of fewer than 128 bytes. */
  const field = (number: number, ...parts: (string | Buffer)[]) => {
    const body = Buffer.concat(parts.map((part) => Buffer.from(part)))
    return Buffer.concat([Buffer.of(number * 8 + 2, body.length), body])
  }
  const envelope = (apiVersion: string, kind: string, ...fields: Buffer[]) =>
    Buffer.concat([Buffer.from('k8s\0'), field(1, field(1, apiVersion), field(2, kind)), field(2, ...fields)])

  it('reads a map entry without a value as the zero value', () => {
    expect(decodeProtobuf(envelope('v1', 'ConfigMap', field(2, field(1, 'empty'))))).toMatchObject({ data: { empty: '' } })
  })

  it('lets the last occurrence of a field win, even if it is empty', () => {
    const { metadata } = decodeProtobuf(envelope('v1', 'ConfigMap', field(1, field(1, 'a'), field(1, ''), field(3, '')))) as JsonObject
    expect(metadata).toEqual({ name: '' })
  })

  it('keeps a pointer to a zero value', () => {
    const spec = { terminationGracePeriodSeconds: 0, enableServiceLinks: false, runtimeClassName: '' }
    expect(decodeProtobuf(encodeProtobuf(pod.schema, { kind: 'Pod', apiVersion: 'v1', spec }))).toMatchObject({ spec })
  })

  it('merges the occurrences of a message field', () => {
    const bytes = envelope('v1', 'ConfigMap', field(1, field(1, 'a')), field(1, field(3, 'b')))
    expect(decodeProtobuf(bytes)).toMatchObject({ metadata: { name: 'a', namespace: 'b' } })
  })

  it('rejects a number that JSON cannot hold', () => {
    // spec.versions[0].schema.openAPIV3Schema.maximum is infinite.
    const spec = field(2, field(7, field(4, field(1, Buffer.from('49000000000000f07f', 'hex')))))
    expect(() => decodeProtobuf(envelope('apiextensions.k8s.io/v1', 'CustomResourceDefinition', spec))).toThrow(
      'Infinity cannot be represented in JSON',
    )
  })

  it.each([
    ['a negative field number', envelope('v1', 'Pod', Buffer.from('f8ffffffffffffffff0100', 'hex'))],
    ['an envelope field of the wrong wire type', Buffer.concat([envelope('v1', 'Pod'), Buffer.of(0x10, 0)])],
    ['nothing', new Uint8Array(0)],
    ['JSON', new TextEncoder().encode('{"kind":"Pod"}')],
    ['a cut message', encodeProtobuf(pod.schema, pod.decode({ kind: 'Pod', apiVersion: 'v1', spec: { containers: [] } })).slice(0, -5)],
    ['an unknown kind', encodeProtobuf(pod.schema, { kind: 'Nope', apiVersion: 'v1' })],
  ])('rejects %s', (_, bytes) => expect(() => decodeProtobuf(bytes)).toThrow(ProtoError))
})
