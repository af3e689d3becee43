import { setImmediate } from 'node:timers/promises'
import { expect, it, vi } from 'vitest'
import { VirtualClock } from '../../../base/virtual-clock.js'
import type { PodSandboxConfig } from './api/types.js'
import { Images } from './images.js'

it.each([
  [undefined, 1],
  [2, 2],
  [Number.POSITIVE_INFINITY, 4],
])('with a limit of %s, runs %i of four pulls at a time, also after failures', async (pullsMax, expected) => {
  let running = 0
  const counts: number[] = []
  const service = {
    imageStatus: async () => undefined,
    async pullImage(): Promise<string> {
      counts.push(++running)
      await setImmediate()
      running--
      throw new Error('not found')
    },
  }
  const images = new Images({ clock: new VirtualClock(), service, pullsMax })
  const pull = (name: string) => images.ensure({ metadata: { name } }, { name, image: name }, {} as PodSandboxConfig, vi.fn())
  await Promise.allSettled(['a', 'b', 'c', 'd'].map(pull))
  expect(counts).toHaveLength(4)
  expect(Math.max(...counts)).toBe(expected)
})
