import { describe, expect, it } from 'vitest'
import { neededBytes } from './disk-space.js'
import { backupsToFree, surplusBackups } from './retention.js'

/** Each character is the history of one backup. A letter is an unfinished backup of history 1. */
const backups = (text: string) =>
  text.split('').map((each, index) => ({ index, history: Number(each) || 1, isFinished: each !== 'u', sizeBytes: 10 }))
const indexes = (chosen: readonly { index: number }[] | undefined) => chosen?.map(({ index }) => index)

it.each([
  ['nothing within the limits', '1'.repeat(28), 2_800, []],
  ['the oldest above the count', '1'.repeat(30), 1e6, [0, 1]],
  ['the oldest above a tenth of the disk', '11111', 300, [0, 1]],
  ['none of the last two on a small disk', '111', 1, [0]],
  ['all but the last of each earlier history', `112${'3'.repeat(28)}`, 1e6, [0, 3, 4]],
  ['only the earlier attempt after a failed copy', `${'1'.repeat(28)}uu`, 1e6, [28]],
  ['no failed copy that ends a history', '1u222', 1e6, []],
])('deletes %s', (_, text, capacityBytes, expected) => {
  expect(indexes(surplusBackups(backups(text), capacityBytes))).toEqual(expected)
})

it.each([
  ['nothing if there is room', '11111', 0, []],
  ['the oldest that free enough', '11111', 11, [0, 1]],
  ['nothing if that would not be enough', '11111', 31, undefined],
  ['nothing of the only copy of a history', '122', 1, undefined],
])('makes room by deleting %s', (_, text, bytes, expected) => {
  expect(indexes(backupsToFree(backups(text), bytes))).toEqual(expected)
})

describe('the free space that a backup needs', () => {
  const mebibyte = 2 ** 20
  it.each([
    [{}, 1_500],
    [{ evictionHard: { 'nodefs.available': '500Mi', 'imagefs.available': '0%' } }, 500],
    [{ evictionSoft: { 'nodefs.available': '30%' } }, 3_000],
  ])('includes the eviction threshold of %j', (kubelet, threshold) => {
    expect(neededBytes(100 * mebibyte, kubelet, 10_000 * mebibyte) / mebibyte).toBe(400 + 192 + 512 + threshold)
  })
})
