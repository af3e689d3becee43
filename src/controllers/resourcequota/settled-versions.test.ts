import { expect, it } from 'vitest'
import { SettledVersions } from './settled-versions.js'

it('lets a count be lowered once nothing charged the quota for a moment', () => {
  const versions = new SettledVersions()
  expect(versions.waitMs('n/q', '1', 1_000)).toBe(500)
  expect(versions.waitMs('n/q', '1', 1_200)).toBe(300)
  // Admission has charged the quota in the meantime.
  expect(versions.waitMs('n/q', '2', 1_400)).toBe(500)
  expect(versions.waitMs('n/q', '2', 9_000)).toBe(0)
  versions.wrote('n/q', '3')
  expect(versions.waitMs('n/q', '3', 9_001)).toBe(0)
})
