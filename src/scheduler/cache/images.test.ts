import { expect, it } from 'vitest'
import type { Node } from '../../api/types/core-v1.js'
import { ImageIndex } from './images.js'

const withImage = (sizeBytes: number): Node => ({ metadata: {}, status: { images: [{ names: ['app:1', 'app@sha256:0'], sizeBytes }] } })

it('keeps the image size that the first node reported while any node has the image', () => {
  const index = new ImageIndex()
  index.set(0, withImage(10))
  index.set(1, withImage(90))
  expect([index.sizeOn(0, 'app:1'), index.sizeOn(1, 'app:1'), index.sizeOn(2, 'app:1'), index.nodesWith('app:1')]).toEqual([10, 10, 0, 2])
  index.set(0, undefined)
  expect([index.sizeOn(0, 'app:1'), index.sizeOn(1, 'app:1'), index.nodesWith('app:1')]).toEqual([0, 10, 1])
  index.set(1, undefined)
  index.set(1, withImage(90))
  expect(index.sizeOn(1, 'app:1')).toBe(90)
})
