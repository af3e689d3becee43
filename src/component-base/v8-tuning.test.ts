import { afterEach, expect, it, vi } from 'vitest'
import { containerComponents } from './components/programs.js'
import { smallAllocator, smallEnvironment } from './small-memory.js'

afterEach(() => void vi.unstubAllEnvs())

it('gives services and containers a small heap', () => {
  expect(smallEnvironment()).toEqual({ NODE_OPTIONS: '--max-semi-space-size=1', ...smallAllocator })
  expect(containerComponents().nodeFlags).toEqual(['--max-semi-space-size=1', '--heap-growing-percent=20'])
  expect(containerComponents().environment).toEqual(smallAllocator)
})

it('passes on the switch instead of flags if tuning is off', () => {
  vi.stubEnv('QUORATE_V8_TUNING', 'off')
  const environment = { QUORATE_V8_TUNING: 'off', ...smallAllocator }
  expect(smallEnvironment()).toEqual(environment)
  expect(containerComponents()).toMatchObject({ nodeFlags: [], environment })
})
