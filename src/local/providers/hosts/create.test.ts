import { expect, onTestFinished, test, vi } from 'vitest'
import { Engine } from '../../engine/engine.js'
import { labMachine } from '../../linux/upstream-needs.js'
import { temporaryDirectory } from '../../upstream/testdata/release-server.js'
import { createLab } from './create.js'

test('a new upstream lab reuses the report of the engine that its release was chosen for', async () => {
  const stdout = JSON.stringify({ OSType: 'linux', Architecture: 'x86_64', MemTotal: 2 ** 36, CgroupVersion: '2' })
  const run = vi.spyOn(Engine.prototype, 'run').mockImplementation(async ([verb]) => {
    if (verb !== 'info') throw new Error('the checks have passed')
    return { code: 0, stdout, stderr: '' }
  })
  onTestFinished(() => run.mockRestore())
  const context = { home: temporaryDirectory(), clock: { now: () => 0 } }
  const { engineInfo } = await labMachine(context.clock, 'docker')
  const layout = { settings: { upstream: { version: 'v1.37.0' } } }
  await expect(createLab(context, { name: 'lab', driver: 'docker', engineInfo, layout })).rejects.toThrow('the checks have passed')
  expect(run.mock.calls.map(([[verb]]) => verb)).toEqual(['info', 'ps'])
})

test.each([
  [{ store: 'embedded' }, 'a lab cannot use the embedded store'],
  [{ hostRoot: '/missing', layout: { settings: { upstream: { version: 'v1.34.0' } } } }, 'cannot be used with --distribution upstream'],
  [{ hostRoot: '/missing', init: true }, '--host-root needs --no-init'],
  [{ hostRoot: '/missing', init: false }, 'is not the root of a Linux distribution'],
])('a new lab rejects %j', async (options, message) => {
  await expect(createLab({ home: temporaryDirectory() }, { name: 'lab', ...options })).rejects.toThrow(message)
})
