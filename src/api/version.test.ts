import { expect, it } from 'vitest'
import { isBeforeMinor, minorVersionOf } from './version.js'

it.each([
  { version: 'v1.31.4-eks-1a2b3c', minor: 31, isBefore32: true },
  { version: '1.9.0', minor: 9, isBefore32: true },
  { version: 'v1.32', minor: 32, isBefore32: false },
  { version: 'v1.37.0+quorate.0.3.0', minor: 37, isBefore32: false },
  { version: 'kwok-v1.2.0', minor: undefined, isBefore32: false },
  { version: undefined, minor: undefined, isBefore32: false },
])('reads the minor version of $version', ({ version, minor, isBefore32 }) => {
  expect(minorVersionOf(version)).toBe(minor)
  expect(isBeforeMinor(version, 32)).toBe(isBefore32)
})
