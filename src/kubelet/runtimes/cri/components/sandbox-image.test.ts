import { expect, it, vi } from 'vitest'
import { sharedImport } from './sandbox-image.js'

it('imports once for pods that start together, and again after a failure', async () => {
  const importImage = vi.fn(async () => {}).mockRejectedValueOnce(new Error('disk full'))
  const shared = sharedImport(importImage)
  const results = await Promise.allSettled([shared('pause'), shared('pause')])
  expect(results.map(({ status }) => status)).toEqual(['rejected', 'rejected'])
  await Promise.all([shared('pause'), shared('pause')])
  expect(importImage).toHaveBeenCalledTimes(2)
})
