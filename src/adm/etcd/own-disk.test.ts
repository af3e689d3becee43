import { expect, it } from 'vitest'
import { localDiskError } from './own-disk.js'

const mebibyte = 2 ** 20

it.each([
  ['has no space for a log file', '--data-dir=/data', 64 * mebibyte - 1, expect.stringContaining('/data is full (63 MiB free)')],
  ['has space for a log file', '--data-dir=/data', 64 * mebibyte, undefined],
  ['has an unknown path', '--name=a', 0, undefined],
  ['has no member', undefined, 0, undefined],
])('checks a disk that %s', (_, flags, freeBytes, expected) => {
  expect(localDiskError({ read: () => flags, freeBytes: () => freeBytes })).toEqual(expected)
})
