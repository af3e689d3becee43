import { expect, it } from 'vitest'
import { ContainerStarts } from './container-starts.js'

it("abandons a canceled pod's image pull, and no other pod's", async () => {
  const cache = { get: () => ({ sandboxes: [{ ready: true, attempt: 0 }], containers: [] }) }
  const around = { sandboxes: { configOf: async () => ({}) }, images: { ensure: () => new Promise(() => undefined) } }
  const starts = new ContainerStarts({ cache } as never, around as never)
  const start = (uid: string) => starts.start({ metadata: { uid } }, { name: 'main' }, 0)
  const [deleted, other] = [start('deleted'), start('other')]
  starts.cancel('deleted')
  await expect(deleted).rejects.toMatchObject({ reason: 'StartCanceled' })
  expect(await Promise.race([other, Promise.resolve('pending')])).toBe('pending')
})
