import { expect, it } from 'vitest'
import { kindCodec } from '../scheme.js'
import { withNarrowInts } from './narrow-ints.js'

const schema = kindCodec({ group: 'apps', version: 'v1', kind: 'Deployment' })?.schema

it.each([
  [2 ** 31, -(2 ** 31)],
  [2 ** 32 + 7, 7],
  [2n ** 63n - 1n, -1],
  [5, 5],
])('truncates %s to the int32 %s as Go does', (given, kept) => {
  const patch = { spec: { replicas: given } }
  expect(withNarrowInts(schema, { metadata: {}, ...patch }, patch)).toEqual({ metadata: {}, spec: { replicas: kept } })
})
