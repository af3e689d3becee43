import { describe, expect, it } from 'vitest'
import type { JsonObject } from '../../object.js'
import { kindCodec } from '../../scheme.js'
import { decodeProtobuf, encodeProtobuf, jsonToProtobuf } from '../protobuf.js'

const codecOf = (kind: string) => kindCodec({ group: '', version: 'v1', kind }) as NonNullable<ReturnType<typeof kindCodec>>
const pod = codecOf('Pod')
const configMap = codecOf('ConfigMap')

const podOf = (name: string, more: JsonObject = {}, env: JsonObject[] = [{ name: 'A', value: name }]) =>
  pod.decode({
    kind: 'Pod',
    apiVersion: 'v1',
    metadata: { name, annotations: { b: name, a: '1' }, creationTimestamp: '2026-01-02T03:04:05Z', generation: name.length },
    spec: { containers: [{ name: 'c', env, resources: { limits: { memory: '1Gi', cpu: '1' } } }], ...more },
  })

const managedPodOf = (name: string, fieldsV1: JsonObject | null) =>
  pod.decode({ kind: 'Pod', apiVersion: 'v1', metadata: { name, managedFields: [{ manager: 'm', fieldsV1 }] }, spec: { hostname: name } })

const pods = {
  'a pod': podOf('a'),
  'one of the same template': podOf('another'),
  'one with text that JSON escapes': podOf('"quoted"\\\n\u0001'),
  'one with long text in other letters': podOf('grüße 🙂 '.repeat(60)),
  'one with numbers of all sizes': podOf('n', { priority: -5, terminationGracePeriodSeconds: 2 ** 40, activeDeadlineSeconds: 2 ** 31 }),
  'one with other numbers': podOf('n', { priority: 7, terminationGracePeriodSeconds: 0, activeDeadlineSeconds: 1 }),
  'one with a flag': podOf('f', { hostNetwork: true }),
  'one without it': podOf('f', { hostNetwork: false }),
  'one with more in a list': podOf('l', {}, [{ name: 'A' }, { name: 'B', value: 'b' }]),
  'one with none in it': podOf('l', {}, []),
  'one with an escape late in a long text': podOf(`${'x'.repeat(300)}"${'y'.repeat(300)}`),
  'one with a field set': managedPodOf('m', { 'k:{"ip":"10.0.0.1"}': {} }),
  'one with the same set at another offset': managedPodOf('moved', { 'k:{"ip":"10.0.0.1"}': {} }),
  'one with a longer set': managedPodOf('m', { 'k:{"ip":"10.0.0.1"}': {}, 'f:}': {} }),
  'one with an empty set': managedPodOf('m', {}),
  'one without a set': managedPodOf('m', null),
}

describe('JSON to protobuf', () => {
  it.each(Object.entries(pods))('encodes %s independently of the previous object', (_, object) => {
    const another = configMap.decode({ kind: 'ConfigMap', apiVersion: 'v1', data: { a: 'b' } })
    encodeProtobuf(configMap.schema, another)
    const alone = encodeProtobuf(pod.schema, object)
    expect(pod.decode(decodeProtobuf(alone))).toEqual(object)
    for (const before of Object.values(pods)) {
      encodeProtobuf(pod.schema, before)
      expect(encodeProtobuf(pod.schema, object)).toEqual(alone)
    }
  })

  it('sorts map keys bytewise', () => {
    const keys = ['b', '\u{1f642}', '\uffee', 'a"', 'a', 'a!', '']
    const object = { kind: 'ConfigMap', apiVersion: 'v1', data: Object.fromEntries(keys.map((key) => [key, 'x'])) }
    const { data } = decodeProtobuf(encodeProtobuf(configMap.schema, object)) as { data: object }
    expect(Object.keys(data)).toEqual(keys.toSorted((a, b) => Buffer.compare(Buffer.from(a), Buffer.from(b))))
  })

  it('starts afresh after JSON that is cut off', () => {
    const object = pods['a pod']
    const whole = encodeProtobuf(pod.schema, object)
    expect(() => jsonToProtobuf(pod.schema, object, new TextEncoder().encode('{"metadata":{"name":"a'))).toThrow(SyntaxError)
    expect(encodeProtobuf(pod.schema, object)).toEqual(whole)
  })

  it('decodes base64 with and without line breaks', () => {
    const data = Buffer.from(Array.from({ length: 1000 }, (_, i) => i % 256)).toString('base64')
    const object = { kind: 'ConfigMap', apiVersion: 'v1', binaryData: { plain: data, wrapped: data.replace(/.{64}/g, '$&\r\n') } }
    const bytes = encodeProtobuf(configMap.schema, configMap.decode(object))
    expect(decodeProtobuf(bytes)).toMatchObject({ binaryData: { plain: data, wrapped: data } })
  })

  it('ignores whitespace outside of embedded JSON', () => {
    for (const object of Object.values(pods).filter(({ metadata }) => !metadata.managedFields)) {
      const spaced = jsonToProtobuf(pod.schema, object, new TextEncoder().encode(JSON.stringify(object, null, 2)))
      expect(spaced).toEqual(encodeProtobuf(pod.schema, object))
    }
  })

  it('treats null as absent and omits unknown fields', () => {
    const plain = { kind: 'ConfigMap', apiVersion: 'v1', metadata: { name: 'a' } }
    const odd = { ...plain, data: null, binaryData: null, immutable: null, other: { deep: ['"}', 1] }, more: 'x"]' }
    expect(encodeProtobuf(configMap.schema, odd)).toEqual(encodeProtobuf(configMap.schema, plain))
  })
})
