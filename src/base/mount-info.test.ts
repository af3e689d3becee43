import { describe, expect, it } from 'vitest'
import { parseMountInfo } from './mount-info.js'

describe('mountinfo', () => {
  it('is read with its escapes and its optional fields', () => {
    const text = '36 35 98:0 /mnt1 /mnt\\0402 rw,noatime master:1 shared:2 - ext3 /dev/root rw,errors=continue\n'
    expect(parseMountInfo(text)).toEqual([
      { id: 36, parentId: 35, root: '/mnt1', path: '/mnt 2', type: 'ext3', source: '/dev/root', options: ['rw', 'noatime'] },
    ])
  })
})
