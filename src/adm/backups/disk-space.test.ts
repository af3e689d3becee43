import { statfsSync } from 'node:fs'
import { expect, it } from 'vitest'
import { scratchDirectory } from '../../base/testdata/scratch.js'
import { diskOf, neededBytes } from './disk-space.js'

const mebibyte = 2 ** 20
const etcdBytes = (192 + 512) * mebibyte

it('needs room for four copies of the database', () => {
  expect(neededBytes(1_000, {}, 0)).toBe(4_000 + etcdBytes)
})

it.each([
  [{}, 150],
  [{ evictionHard: { 'nodefs.available': '20%' } }, 200],
  [{ evictionHard: { 'imagefs.available': '1%' } }, 100],
  [{ evictionHard: { 'imagefs.available': 400, 'memory.available': '1Gi' } }, 400],
  [{ evictionSoft: { 'nodefs.available': '30%' } }, 300],
  [{ evictionHard: null }, 150],
])("stays above the kubelet's highest threshold for disk space with %j", (kubelet, bytes) => {
  expect(neededBytes(0, kubelet, 1_000)).toBe(etcdBytes + bytes)
})

it('measures a disk in bytes', () => {
  const directory = scratchDirectory()
  const { bavail, blocks, bsize } = statfsSync(directory)
  const { freeBytes, capacityBytes } = diskOf(directory)
  // Other programs write to the same disk.
  expect(freeBytes / (bavail * bsize)).toBeCloseTo(1, 0)
  expect(capacityBytes / (blocks * bsize)).toBeCloseTo(1, 0)
})
