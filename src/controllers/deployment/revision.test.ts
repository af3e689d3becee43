import { expect, it } from 'vitest'
import { makeReplicaSet } from './revision.js'

it("shortens the Deployment's name in a ReplicaSet's name only if the hash would not fit", () => {
  const nameFor = (name: string): string => makeReplicaSet({ metadata: { name, uid: '1' } }, 1n).metadata.name ?? ''
  const suffix = nameFor('web').slice('web'.length)
  expect(suffix).toMatch(/^-\w+$/)
  expect(nameFor('a'.repeat(250))).toBe('a'.repeat(253 - suffix.length) + suffix)
})
