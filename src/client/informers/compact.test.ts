import fc from 'fast-check'
import { expect, it } from 'vitest'
import { compactObjects } from './compact.js'

const pod = (name, image) => ({
  kind: 'Pod',
  metadata: { name, labels: { app: 'web' }, managedFields: [{ manager: 'kubectl' }] },
  spec: { containers: [{ name: 'main', image, ports: [{ containerPort: 80 }] }] },
})

it('drops managedFields, and shares the equal parts of consecutive objects of a kind', () => {
  const compact = compactObjects()
  const [a, b, c] = [pod('a', 'web:1'), pod('b', 'web:1'), pod('c', 'web:2')]
  for (const object of [a, { kind: 'Node', metadata: {} }, b, c]) compact(object)
  expect(b.metadata).toEqual({ name: 'b', labels: { app: 'web' } })
  expect(b.spec).toBe(a.spec)
  expect(c.spec.containers[0].image).toBe('web:2')
  expect(c.spec.containers[0].ports).toBe(a.spec.containers[0].ports)
})

it('never changes the JSON of an object, or of an earlier one', () => {
  // Few names and values make equal and nearly equal parts likely.
  const { json } = fc.letrec((tie) => ({
    json: fc.oneof(
      { maxDepth: 3 },
      fc.constantFrom('0', '"a"', 'null', '{}', '[]'),
      fc.array(tie('json'), { maxLength: 2 }).map((items) => `[${items}]`),
      fc
        .array(fc.tuple(fc.constantFrom('a', 'b', '0', '__proto__', 'constructor'), tie('json')), { maxLength: 2 })
        .map((members) => `{${members.map(([name, value]) => `"${name}":${value}`)}}`),
    ),
  }))
  const unchanged = fc.property(fc.array(json, { minLength: 20, maxLength: 50 }), (specs) => {
    const objects = specs.map((spec) => JSON.parse(`{"metadata":{},"spec":${spec}}`))
    const before = JSON.stringify(objects)
    objects.forEach(compactObjects())
    expect(JSON.stringify(objects)).toBe(before)
  })
  fc.assert(unchanged, { numRuns: 300 })
})

it('leaves an object alone that another component has compacted', () => {
  const [a, b] = [pod('a', 'web:1'), pod('b', 'web:1')]
  compactObjects()(b)
  const other = compactObjects()
  other(a)
  other(b)
  expect(b.spec).not.toBe(a.spec)
})
