import fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { cloneJson } from '../clone-json.js'
import type { JsonObject, JsonValue } from '../object.js'
import { kindSchema, type StructSchema } from '../schema/schema.js'
import { PatchError } from './json.js'
import { jsonPatch } from './json-patch.js'
import { mergePatch } from './merge-patch.js'
import { strategicMergePatch } from './strategic-merge.js'

const key = fc.constantFrom('a', 'b', 'c', '__proto__', 'constructor', '$patch', 'metadata')
const json = fc.letrec<{ value: JsonValue; object: JsonObject }>((tie) => ({
  value: fc.oneof(
    { maxDepth: 3, withCrossShrink: true },
    fc.constantFrom<JsonValue>(null, true, 0, 1, 'x', 'merge', 'delete'),
    fc.array(tie('value'), { maxLength: 3 }),
    tie('object'),
  ),
  object: fc.dictionary(key, tie('value'), { maxKeys: 4 }) as fc.Arbitrary<JsonObject>,
}))
/** Round-trip the values through JSON, as a request does. */
const value = json.value.map((each) => JSON.parse(JSON.stringify(each)) as JsonValue)
const object = json.object.map((each) => JSON.parse(JSON.stringify(each)) as JsonObject)

/** Returns undefined for a PatchError and rethrows other errors. */
function tried(run: () => JsonValue): JsonValue | undefined {
  try {
    return run()
  } catch (error) {
    if (error instanceof PatchError) return undefined
    throw error
  }
}

const isMap = (of: JsonValue | undefined): of is JsonObject => typeof of === 'object' && of !== null && !Array.isArray(of)
const own = (of: JsonObject, name: string) => (Object.hasOwn(of, name) ? of[name] : undefined)
const asObject = (members: readonly (readonly [string, JsonValue])[]) => Object.fromEntries(members) as JsonObject

/** Drops null fields inside lists. Upstream's library keeps them if the list replaces an object, but not if it replaces a list. */
function withoutListNulls(of: JsonValue, inList = false): JsonValue {
  if (Array.isArray(of)) return of.map((item) => withoutListNulls(item, true))
  if (!isMap(of)) return of
  const members = Object.entries(of).filter(([, member]) => !inList || member !== null)
  return asObject(members.map(([name, member]) => [name, withoutListNulls(member, inList)] as const))
}

/** Returns the merge patch that turns `from` into `to`. Neither may contain null. */
function mergeDifference(from: JsonObject, to: JsonObject): JsonObject {
  const gone = Object.keys(from).flatMap((name) => (Object.hasOwn(to, name) ? [] : [[name, null] as const]))
  const given = Object.entries(to).map(([name, value]) => {
    const old = own(from, name)
    return [name, isMap(old) && isMap(value) ? mergeDifference(old, value) : value] as const
  })
  return asObject([...gone, ...given])
}

function operations(from: JsonObject, to: JsonObject, at = ''): JsonObject[] {
  const gone = Object.keys(from).flatMap((name) => (Object.hasOwn(to, name) ? [] : [{ op: 'remove', path: `${at}/${name}` }]))
  const given = Object.entries(to).flatMap(([name, value]): JsonObject[] => {
    const old = own(from, name)
    if (isMap(old) && isMap(value)) return operations(old, value, `${at}/${name}`)
    return [{ op: old === undefined ? 'add' : 'replace', path: `${at}/${name}`, value }]
  })
  return [...gone, ...given]
}

describe('laws of patches', () => {
  it('applying a diff yields the target, and an empty patch changes nothing', () => {
    const full = object.map((each) => JSON.parse(JSON.stringify(each).replaceAll('null', '0')) as JsonObject)
    fc.assert(
      fc.property(full, full, (from, to) => {
        expect(mergePatch(from, mergeDifference(from, to))).toEqual(to)
        expect(jsonPatch(from, operations(from, to))).toEqual(to)
        expect(mergePatch(from, {})).toEqual(from)
        expect(jsonPatch(from, [])).toEqual(from)
      }),
    )
  })

  it('a copy is equal and shares nothing', () =>
    fc.assert(
      fc.property(object, (each) => {
        const copy = cloneJson(each)
        expect(JSON.stringify(copy)).toBe(JSON.stringify(each))
        expect(copy).not.toBe(each)
      }),
    ))

  it('a merge patch is idempotent and does not modify its input', () =>
    fc.assert(
      fc.property(value, object, (target, patch) => {
        const before = JSON.stringify(target)
        const once = mergePatch(target, patch)
        expect(withoutListNulls(mergePatch(once, patch))).toEqual(withoutListNulls(once))
        expect(JSON.stringify(target)).toBe(before)
      }),
    ))

  const pointer = fc
    .array(fc.oneof(key, fc.constantFrom('0', '1', '-', '')), { maxLength: 3 })
    .map((parts) => parts.map((p) => `/${p}`).join(''))
  const operation = fc.record(
    { op: fc.constantFrom('add', 'remove', 'replace', 'move', 'copy', 'test'), path: pointer, from: pointer, value },
    { requiredKeys: ['op', 'path'] },
  )
  it('a JSON patch does not modify its input', () =>
    fc.assert(
      fc.property(object, fc.array(operation, { maxLength: 4 }), (target, patch) => {
        const before = JSON.stringify(target)
        tried(() => jsonPatch(target, patch as unknown as JsonValue))
        expect(JSON.stringify(target)).toBe(before)
        expect(Object.keys(Object.prototype)).toEqual([])
      }),
    ))
  it('a JSON patch can test and remove a value that it added', () =>
    fc.assert(
      fc.property(object, value, (target, added) => {
        const add: JsonObject = { op: 'add', path: '/new', value: added }
        const patched = jsonPatch(target, [add, { op: 'test', path: '/new', value: added }])
        expect(jsonPatch(patched, [{ op: 'remove', path: '/new' }])).toEqual(target)
      }),
    ))

  const schema = kindSchema({ group: '', version: 'v1', kind: 'Pod' }) as StructSchema
  const name = fc.constantFrom('a', 'b', 'c')
  const container = fc.record({ name, image: name }, { requiredKeys: ['name'] })
  const unique = <T extends { name: string }>(of: fc.Arbitrary<T>) => fc.uniqueArray(of, { selector: (each) => each.name })
  const pod = fc
    .record({
      spec: fc.record({ containers: unique(container), nodeSelector: fc.dictionary(name, name) }, { requiredKeys: [] }),
      metadata: fc.record({ finalizers: fc.uniqueArray(name), labels: fc.dictionary(name, name) }, { requiredKeys: [] }),
    })
    .map((each) => JSON.parse(JSON.stringify(each)) as JsonObject)

  it('a strategic merge patch is idempotent and sets its fields', () =>
    fc.assert(
      fc.property(pod, pod, (target, patch) => {
        const before = JSON.stringify(target)
        const once = strategicMergePatch(schema, target, patch)
        expect(strategicMergePatch(schema, once, patch)).toEqual(once)
        const { labels } = patch.metadata as { labels?: JsonObject }
        if (labels) expect((once as { metadata: { labels: JsonObject } }).metadata.labels).toMatchObject(labels)
        expect(JSON.stringify(target)).toBe(before)
      }),
    ))
  it('applying a strategic merge diff yields the target, including list order', () =>
    fc.assert(
      fc.property(unique(container), unique(container), fc.uniqueArray(name), fc.uniqueArray(name), (from, to, before, after) => {
        const gone = from.filter((old) => !to.some((each) => each.name === old.name))
        const changed = to.map((each) => {
          const old = from.find((other) => other.name === each.name) ?? {}
          return { ...mergeDifference(old as JsonObject, each as JsonObject), name: each.name }
        })
        const patch = {
          metadata: {
            '$setElementOrder/finalizers': after,
            '$deleteFromPrimitiveList/finalizers': before.filter((each) => !after.includes(each)),
            finalizers: after,
          },
          spec: {
            '$setElementOrder/containers': to.map((each) => ({ name: each.name })),
            containers: [...changed, ...gone.map((each) => ({ $patch: 'delete', name: each.name }))],
          },
        }
        const target = { metadata: { finalizers: before }, spec: { containers: from as JsonValue } }
        expect(strategicMergePatch(schema, target, patch)).toEqual({ metadata: { finalizers: after }, spec: { containers: to } })
        expect(strategicMergePatch(schema, target, {})).toEqual(target)
      }),
    ))
  it('any strategic merge patch either applies or throws PatchError', () =>
    fc.assert(
      fc.property(object, object, (target, patch) => {
        tried(() => strategicMergePatch(schema, { metadata: target }, { metadata: patch, spec: patch }))
        expect(Object.keys(Object.prototype)).toEqual([])
      }),
    ))
})
