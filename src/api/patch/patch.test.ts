import { describe, expect, it } from 'vitest'
import type { JsonValue } from '../object.js'
import { kindSchema } from '../schema/schema.js'
import { PatchError } from './json.js'
import { jsonPatch } from './json-patch.js'
import { mergePatch } from './merge-patch.js'
import { strategicMergePatch } from './strategic-merge.js'

describe('merge patch (RFC 7386, appendix A)', () => {
  it.each<[JsonValue, JsonValue, JsonValue]>([
    [{ a: 'b' }, { a: 'c' }, { a: 'c' }],
    [{ a: 'b' }, { b: 'c' }, { a: 'b', b: 'c' }],
    [{ a: 'b', b: 'c' }, { a: null }, { b: 'c' }],
    [{ a: ['b'] }, { a: 'c' }, { a: 'c' }],
    [{ a: 'c' }, { a: ['b'] }, { a: ['b'] }],
    [{ a: { b: 'c' } }, { a: { b: 'd', c: null } }, { a: { b: 'd' } }],
    [{ a: [{ b: 'c' }] }, { a: [1] }, { a: [1] }],
    [
      ['a', 'b'],
      ['c', 'd'],
      ['c', 'd'],
    ],
    [{ e: null }, { a: 1 }, { e: null, a: 1 }],
    [[1, 2], { a: 'b', c: null }, { a: 'b' }],
    [{}, { a: { bb: { ccc: null } } }, { a: { bb: {} } }],
    // These list cases are not from the appendix.
    [{}, { a: [{ b: null, c: 1 }, null] }, { a: [{ c: 1 }, null] }],
    [{ a: {} }, { a: [{ b: null }] }, { a: [{ b: null }] }],
  ])('%j + %j = %j', (target, patch, result) => expect(mergePatch(target, patch)).toEqual(result))
})

describe('JSON patch (RFC 6902)', () => {
  it.each<[JsonValue, JsonValue, JsonValue]>([
    [{ a: 1 }, [{ op: 'add', path: '/b', value: [1] }], { a: 1, b: [1] }],
    [{ a: [1, 3] }, [{ op: 'add', path: '/a/1', value: 2 }], { a: [1, 2, 3] }],
    [{ a: [1] }, [{ op: 'add', path: '/a/-', value: 2 }], { a: [1, 2] }],
    [{ a: [1, 2] }, [{ op: 'remove', path: '/a/0' }], { a: [2] }],
    [{ 'x/y': { '~': 1 } }, [{ op: 'replace', path: '/x~1y/~0', value: 2 }], { 'x/y': { '~': 2 } }],
    [{ a: { b: 1 }, c: {} }, [{ op: 'move', from: '/a/b', path: '/c/d' }], { a: {}, c: { d: 1 } }],
    [{ a: 1 }, [{ op: 'copy', from: '/a', path: '/b' }], { a: 1, b: 1 }],
    [{ a: {} }, [{ op: 'replace', path: '/a/b', value: 1 }], { a: { b: 1 } }],
    [{ a: 1 }, [{ op: 'replace', path: '', value: { b: 1 } }], { b: 1 }],
    [{ a: { b: [1] } }, [{ op: 'test', path: '/a', value: { b: [1] } }], { a: { b: [1] } }],
  ])('%j + %j = %j', (target, patch, result) => {
    const before = structuredClone(target)
    expect(jsonPatch(target, patch)).toEqual(result)
    expect(target).toEqual(before)
  })

  it.each<[string, JsonValue]>([
    ['a failed test', [{ op: 'test', path: '/a', value: 2 }]],
    ['a missing path', [{ op: 'remove', path: '/nope' }]],
    ['an index out of range', [{ op: 'add', path: '/l/5', value: 1 }]],
    ['a path without a slash', [{ op: 'add', path: 'a', value: 1 }]],
    ['a new whole', [{ op: 'add', path: '', value: {} }]],
    ['a whole that is no object', [{ op: 'replace', path: '', value: 1 }]],
    ['a replaced item that is not there', [{ op: 'replace', path: '/l/0', value: 1 }]],
    ['an unknown operation', [{ op: 'spin', path: '/a' }]],
    ['something that is no list', { op: 'add' }],
  ])('rejects %s', (_, patch) => expect(() => jsonPatch({ a: 1, l: [] }, patch)).toThrow(PatchError))

  it('limits the total bytes copied', () => {
    const doubling = Array.from({ length: 40 }, () => ({ op: 'copy', from: '/a', path: '/a/-' }))
    expect(() => jsonPatch({ a: ['x'.repeat(1000)] }, doubling)).toThrow(/accumulated size/)
  })
  it('limits the number of shifted list items', () => {
    const inserts = Array.from({ length: 10_000 }, () => ({ op: 'add', path: '/a/0', value: 1 }))
    expect(jsonPatch({ a: [] }, inserts)).toEqual({ a: Array(10_000).fill(1) })
    expect(() => jsonPatch({ a: Array(100_000).fill(1) }, inserts)).toThrow(/long lists/)
  })
  it('rejects a result that is nested too deeply', () => {
    const deeper = Array.from({ length: 600 }, () => ({ op: 'copy', from: '/a', path: '/a/a' }))
    expect(() => jsonPatch({ a: {} }, deeper)).toThrow(/too deeply/)
  })
  it('accepts at most 10,000 operations', () => {
    const tests = (count: number) => Array.from({ length: count }, () => ({ op: 'test', path: '/a', value: 1 }))
    expect(jsonPatch({ a: 1 }, tests(10_000))).toEqual({ a: 1 })
    expect(() => jsonPatch({ a: 1 }, tests(10_001))).toThrow(/maximum operations/)
  })
  it('cannot reach a prototype', () => {
    jsonPatch({}, [{ op: 'add', path: '/__proto__', value: { polluted: 1 } }])
    expect(() => jsonPatch({}, [{ op: 'add', path: '/__proto__/polluted', value: 1 }])).toThrow(PatchError)
    expect(({} as Record<string, unknown>).polluted).toBeUndefined()
  })
})

describe('strategic merge patch', () => {
  const schema = kindSchema({ group: '', version: 'v1', kind: 'Pod' })
  const patch = (target: JsonValue, change: JsonValue) => strategicMergePatch(schema as NonNullable<typeof schema>, target, change)
  const containers = (list: JsonValue) => ({ spec: { containers: list } })

  it('merges a list of objects by its key and appends new ones', () => {
    expect(
      patch(
        containers([
          { name: 'a', image: '1' },
          { name: 'b', image: '1' },
        ]),
        containers([
          { name: 'b', image: '2' },
          { name: 'c', image: '3' },
        ]),
      ),
    ).toEqual(
      containers([
        { name: 'a', image: '1' },
        { name: 'b', image: '2' },
        { name: 'c', image: '3' },
      ]),
    )
  })
  it('adds a new element verbatim, even if its key is null', () => {
    for (const name of ['b', null]) {
      const added = { name, image: null, env: [{ $patch: 'delete', name: 'A' }] }
      expect(patch(containers([{ name: 'a' }]), containers([added]))).toEqual(containers([added, { name: 'a' }]))
    }
  })
  it('deletes an element by directive', () => {
    expect(patch(containers([{ name: 'a' }, { name: 'b' }]), containers([{ $patch: 'delete', name: 'a' }]))).toEqual(
      containers([{ name: 'b' }]),
    )
  })
  it('replaces a whole list by directive', () => {
    expect(patch(containers([{ name: 'a' }, { name: 'b' }]), containers([{ $patch: 'replace' }, { name: 'c' }]))).toEqual(
      containers([{ name: 'c' }]),
    )
  })
  it('replaces an atomic list', () => {
    expect(
      patch({ spec: { containers: [{ name: 'a', args: ['1', '2'] }] } }, { spec: { containers: [{ name: 'a', args: ['3'] }] } }),
    ).toEqual({ spec: { containers: [{ name: 'a', args: ['3'] }] } })
  })
  it('merges a list of values as a set, and deletes from it', () => {
    expect(
      patch({ metadata: { finalizers: ['a', 'b'] } }, { metadata: { finalizers: ['c'], '$deleteFromPrimitiveList/finalizers': ['a'] } }),
    ).toEqual({ metadata: { finalizers: ['c', 'b'] } })
  })
  it('follows $setElementOrder', () => {
    const change = { spec: { '$setElementOrder/containers': [{ name: 'b' }, { name: 'a' }], containers: [{ name: 'b', image: '2' }] } }
    expect(patch(containers([{ name: 'a' }, { name: 'b' }]), change)).toEqual(containers([{ name: 'b', image: '2' }, { name: 'a' }]))
  })
  it('removes by null and keeps only retained keys', () => {
    expect(patch({ metadata: { labels: { a: '1', b: '2' } } }, { metadata: { labels: { a: null } } })).toEqual({
      metadata: { labels: { b: '2' } },
    })
    expect(
      patch(
        { spec: { volumes: [{ name: 'v', emptyDir: {} }] } },
        { spec: { volumes: [{ name: 'v', $retainKeys: ['name', 'hostPath'], hostPath: { path: '/x' } }] } },
      ),
    ).toEqual({
      spec: { volumes: [{ name: 'v', hostPath: { path: '/x' } }] },
    })
  })
  it('puts new elements before those that the patch does not name', () => {
    expect(patch(containers([{ name: 'a' }, { name: 'b' }]), containers([{ name: 'c' }, { name: 'b' }]))).toEqual(
      containers([{ name: 'c' }, { name: 'a' }, { name: 'b' }]),
    )
  })
  it('deletes every element that has the key', () => {
    const ports = (...list: JsonValue[]) => containers([{ name: 'a', ports: list }])
    const port = (protocol: string) => ({ containerPort: 53, protocol })
    const [udp, tcp] = [port('UDP'), port('TCP')]
    expect(patch(ports(udp, tcp, { containerPort: 80 }), ports({ containerPort: 53, $patch: 'delete' }))).toEqual(
      ports({ containerPort: 80 }),
    )
  })
  it.each<[string, JsonValue]>([
    ['retained keys that are no list', { spec: { $retainKeys: 'x' } }],
    ['a member that is not among the retained keys', { spec: { $retainKeys: ['a'], hostname: 'x' } }],
    ['an unknown directive', { spec: { $patch: 'merge' } }],
    [
      'a directive after the end of the order',
      { spec: { '$setElementOrder/containers': [{ name: 'a' }], containers: [{ name: 'a' }, { $patch: 'replace' }] } },
    ],
    ['a list that is not in the order it says', { spec: { '$setElementOrder/containers': [{ name: 'b' }], containers: [{ name: 'a' }] } }],
    ['values among objects', containers(['x'])],
  ])('rejects %s', (_, change) => expect(() => patch({ spec: { containers: [{ name: 'a' }] } }, change)).toThrow(PatchError))

  it('matches $setElementOrder against elements, not list directives', () => {
    const whole = (...list: JsonValue[]) => ({ spec: { '$setElementOrder/containers': [{ name: 'b' }], containers: list } })
    expect(patch(containers([{ name: 'a' }]), whole({ $patch: 'replace' }, { name: 'b' }))).toEqual(containers([{ name: 'b' }]))
    expect(() => patch(containers([{ name: 'a' }]), whole({ name: 'b' }, { $patch: 'replace' }))).toThrow(PatchError)
  })

  it('rejects an element without its merge key', () => {
    expect(() => patch(containers([]), containers([{ image: 'x' }]))).toThrow(/merge key/)
    expect(() => patch(containers([]), containers([{ image: 2n ** 60n }]))).toThrow(PatchError)
  })
})
