import { expect, it, vi } from 'vitest'
import { reuseStoredImages } from './stored-images.js'

const image = { name: 'docker.io/library/app:dev', id: 'sha256:a1' }

it('asks containerd only for the images in question, and reads padded columns', async () => {
  const ctr = vi.fn(async () => `${image.name}   application/json   ${image.id}   complete (2/2)   1 MiB/1 MiB   true\n`)
  expect(await reuseStoredImages({ ctr }, [image])).toEqual({ missing: [], tagged: [] })
  expect(ctr.mock.calls).toEqual([[['images', 'check', `name=="${image.name}"`, 'name=="sha256:a1"', 'target.digest=="sha256:a1"']]])
})

it('counts every image as missing on a node without containerd', async () => {
  expect(await reuseStoredImages({ ctr: undefined }, [image])).toEqual({ missing: [image], tagged: [] })
})
