import { expect, it } from 'vitest'
import { demoImage } from '../../../manifests/images.js'
import { criImageStore } from './image-store.js'

it('protects the sandbox image and the demo image from garbage collection, although no container uses them', async () => {
  const tags = { pause: 'registry.k8s.io/pause:3.10', demo: demoImage, other: 'docker.io/library/nginx:1' }
  const store = criImageStore({
    client: {
      listImages: async () => Object.entries(tags).map(([id, tag]) => ({ id, repoTags: [tag] })),
      listContainers: async () => [],
      removeImage: async () => undefined,
      sandboxImage: async () => tags.pause,
    },
    fileSystem: () => Promise.reject(new Error('not needed')),
  })
  expect(await store.inUse()).toEqual(new Set(['pause', 'demo']))
})
