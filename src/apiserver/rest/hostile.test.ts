/** Tests that a malicious body is either decoded or rejected with 400, in time proportional to its size. */
import fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { encodeProtobuf, protobufType } from '../../api/codec/protobuf.js'
import { depthMax } from '../../api/codec/nesting.js'
import type { JsonValue, UnknownObject } from '../../api/object.js'
import { kindCodec } from '../../api/scheme.js'
import { StatusError } from '../../api/status.js'
import { ProtoWriter, wire } from '../../base/protowire.js'
import { decodeObject, parseBody } from './body.js'
import { parseConfiguration } from './configuration.js'
import { encodingOf, negotiate } from './negotiation.js'
import { withWarnings } from './warnings.js'

const [json, yaml] = ['application/json', 'application/yaml']
const kinds = { Pod: 'v1', ConfigMap: 'v1', CustomResourceDefinition: 'apiextensions.k8s.io/v1' } as const
type Kind = keyof typeof kinds

function codecOf(kind: Kind) {
  const [group, version] = kind === 'CustomResourceDefinition' ? ['apiextensions.k8s.io', 'v1'] : ['', 'v1']
  const codec = kindCodec({ group, version, kind })
  if (!codec) throw new Error(`no codec for ${kind}`)
  return { info: { group, version, kind }, codec }
}

interface Outcome {
  readonly object?: UnknownObject
  readonly rejection?: string
  readonly warnings: readonly string[]
}

/** Decodes a body. Any error other than a 400 is rethrown. */
function read(body: string | Uint8Array, type: string, kind: Kind = 'ConfigMap'): Outcome {
  const bytes = typeof body === 'string' ? new TextEncoder().encode(body) : body
  const [warnings, twice]: [string[], string[]] = [[], []]
  try {
    const value = parseBody(bytes, type, { twice, kind })
    return { object: decodeObject(codecOf(kind), value, 'Warn', (message) => warnings.push(message), twice), warnings }
  } catch (error) {
    if (!(error instanceof StatusError) || error.code !== 400) throw error
    return { rejection: error.message, warnings }
  }
}

const nested = (open: string, close: string, levels: number) => open.repeat(levels) + close.repeat(levels)
const many = (count: number, make: (i: number) => string) => Array.from({ length: count }, (_, i) => make(i))

/** Encodes a CRD with deeply nested schemas directly, to avoid the recursive encoder. */
function deepProtobuf(levels: number): Uint8Array {
  let schema = new Uint8Array(0)
  const within = (field: number, bytes: Uint8Array) => {
    const writer = new ProtoWriter()
    writer.tag(field, wire.bytes)
    writer.bytes(bytes)
    return new Uint8Array(writer.finish())
  }
  // JSONSchemaProps.not
  for (let i = 0; i < levels; i++) schema = within(28, schema)
  const version = within(4, within(1, schema))
  const spec = within(2, within(7, version))
  const empty = encodeProtobuf(codecOf('CustomResourceDefinition').codec.schema, {
    kind: 'CustomResourceDefinition',
    apiVersion: 'apiextensions.k8s.io/v1',
  })
  const head = empty.subarray(0, 4)
  const type = new ProtoWriter()
  type.tag(1, wire.bytes)
  type.string('apiextensions.k8s.io/v1')
  type.tag(2, wire.bytes)
  type.string('CustomResourceDefinition')
  return Uint8Array.from([...head, ...within(1, type.finish()), ...within(2, spec)])
}

describe('hostile bodies', () => {
  it.each<[string, string, string | Uint8Array, RegExp]>([
    ['lists in lists', json, nested('[', ']', 100_000), /max depth/],
    ['objects in objects', json, `${'{"a":'.repeat(100_000)}1${'}'.repeat(100_000)}`, /max depth/],
    ['lists in lists of YAML', yaml, nested('[', ']', 100_000), /max depth/],
    ['lists in lists of YAML, by dashes', yaml, '- '.repeat(100_000), /max depth/],
    ['keys in keys of YAML', yaml, '? '.repeat(100_000), /max depth/],
    ['infinity in YAML', yaml, 'data: {a: .inf}', /unsupported value/],
    ['an alias of itself', yaml, 'data: &a [*a]', /contains itself/],
    ['aliases that multiply', yaml, many(20, (i) => `a${i}: &a${i} [${`*a${i - 1},`.repeat(i && 9)}x]`).join('\n'), /excessive aliasing/],
    ['aliases of a long text', yaml, `a: &a ${'x'.repeat(50_000)}\nb: [${'*a,'.repeat(900)}]`, /excessive aliasing/],
    [
      'members that are lent again and again',
      yaml,
      `a: &a {${many(2_000, (i) => `k${i}: 1`)}}\n${many(900, (i) => `b${i}: {<<: *a}`).join('\n')}`,
      /excessive aliasing/,
    ],
    ['a compressed body', json, Uint8Array.of(0x1f, 0x8b, 8, 0, 0, 0, 0, 0), /not valid UTF-8/],
    ['messages in messages', protobufType, deepProtobuf(2_000), /max depth/],
  ])('%s are rejected', (_, type, body, why) => {
    expect(read(body, type, type === protobufType ? 'CustomResourceDefinition' : 'ConfigMap').rejection).toMatch(why)
    if (type !== protobufType) {
      const bytes = typeof body === 'string' ? new TextEncoder().encode(body) : body
      expect(() => parseConfiguration(bytes)).toThrow(StatusError)
    }
  })

  it('a number that overflows is rejected in JSON and is a string in YAML, as in Kubernetes', () => {
    const digits = '9'.repeat(100_000)
    const body = `{"data":{"a":${digits}}}`
    expect(read(body, json, 'ConfigMap').rejection).toMatch(/cannot unmarshal number/)
    expect(read(`data:\n  a: ${digits}`, yaml, 'ConfigMap').object).toMatchObject({ data: { a: digits } })
    expect(parseConfiguration(new TextEncoder().encode(body)).configuration).toEqual({ data: { a: digits } })
  })

  it('the maximum nesting depth is accepted', () => {
    expect(parseBody(new TextEncoder().encode(nested('[', ']', depthMax)), json, { kind: 'ConfigMap' })).toHaveLength(1)
    expect(read(deepProtobuf(200), protobufType, 'CustomResourceDefinition').rejection).toBeUndefined()
  })

  it.each([
    ['JSON', json, `{"data":{${many(20_000, (i) => `"k${i % 1000}":"1"`).join()}}}`],
    ['YAML', yaml, `data:\n${'  a: "1"\n'.repeat(5_000)}`],
    ['unknown members', json, `{${many(20_000, (i) => `"k${i}":1`).join()}}`],
  ])('at most 100 duplicate or unknown fields are reported: %s', (_, type, body) => expect(read(body, type).warnings).toHaveLength(100))

  it('many fields are parsed in linear time', () =>
    expect(Object.keys(read(`data:\n${many(20_000, (i) => `  k${i}: x`).join('\n')}`, yaml).object?.data as object)).toHaveLength(20_000))
})

const polluting = fc.constantFrom('__proto__', 'constructor', 'prototype', 'metadata', 'data', 'spec', 'a')
const anything = fc.letrec<{ value: JsonValue }>((tie) => ({
  value: fc.oneof(
    { maxDepth: 4 },
    fc.constantFrom<JsonValue>(null, true, 0, 1.5, 2 ** 60, '', 'x'),
    fc.array(tie('value'), { maxLength: 3 }),
    fc.dictionary(polluting, tie('value'), { maxKeys: 4 }) as fc.Arbitrary<JsonValue>,
  ),
})).value

describe('hostile headers', () => {
  it('cannot select an Object.prototype property as a media type', () => {
    for (const accept of ['constructor', '__proto__', 'toString;as=Table;g=meta.k8s.io;v=v1']) {
      expect(() => negotiate(accept)).toThrow(StatusError)
      expect(encodingOf(`${accept},application/x`)).toBe('json')
    }
  })
  it('for warnings are bounded and escaped', () => {
    const { warning } = withWarnings({}, ['a "b"\n\u0000é✓', 'a "b"\n\u0000é✓'])
    expect(warning).toEqual([`299 - "a \\"b\\" ${Buffer.from('é✓').toString('latin1')}"`])
    const long = withWarnings(
      {},
      many(100, (i) => `${i}${'x'.repeat(1_000)}`),
    ).warning as string[]
    expect(long.join('').length).toBeLessThan(5_000)
    expect(long.length).toBeGreaterThan(10)
  })
})

describe('any body', () => {
  const kind = fc.constantFrom<Kind>('Pod', 'ConfigMap', 'CustomResourceDefinition')
  const untouched = () => {
    expect(Object.getOwnPropertyNames(Object.prototype)).toEqual(members)
    expect(({} as Record<string, unknown>).a).toBeUndefined()
  }
  const members = Object.getOwnPropertyNames(Object.prototype)

  it('of random JSON fields is decoded or rejected without prototype pollution', () =>
    fc.assert(
      fc.property(fc.dictionary(polluting, anything), kind, fc.constantFrom(json, yaml), (value, of, type) => {
        read(JSON.stringify(value), type, of)
        untouched()
      }),
      { numRuns: 300 },
    ))

  it('of random characters is decoded or rejected', () => {
    const token = fc.constantFrom(
      ...'a : - ? [ ] { } , & * ! | > # % @ ` " \' << ~ 0x 1e9 .inf --- ... __proto__ &a *a'.split(' '),
      '\n',
      '  ',
      '\t',
    )
    fc.assert(
      fc.property(fc.array(token, { maxLength: 30 }), fc.constantFrom(json, yaml), (tokens, type) => void read(tokens.join(''), type)),
      { numRuns: 500 },
    )
    fc.assert(
      fc.property(fc.uint8Array({ maxLength: 60 }), fc.constantFrom(json, yaml, protobufType), (bytes, type) => void read(bytes, type)),
    )
  })

  it('of corrupted protobuf is decoded or rejected', () => {
    const pod = codecOf('Pod').codec
    const object = pod.decode({
      kind: 'Pod',
      apiVersion: 'v1',
      metadata: { name: 'a', labels: { b: 'c' }, creationTimestamp: '2026-01-02T03:04:05Z' },
      spec: { containers: [{ name: 'c', resources: { limits: { cpu: '1' } }, livenessProbe: { httpGet: { port: 80 } } }] },
    })
    const sound = encodeProtobuf(pod.schema, object)
    const change = fc.tuple(fc.nat(sound.length - 1), fc.integer({ min: 0, max: 255 }))
    fc.assert(
      fc.property(fc.array(change, { minLength: 1, maxLength: 4 }), fc.nat(sound.length), (changes, length) => {
        const bytes = Uint8Array.from(sound)
        for (const [at, byte] of changes) bytes[at] = byte
        read(bytes, protobufType, 'Pod')
        read(bytes.subarray(0, length), protobufType, 'Pod')
      }),
      { numRuns: 500 },
    )
  })
})
