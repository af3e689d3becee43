import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, onTestFinished, test, vi } from 'vitest'
import { hostScaleFile, loadTimeoutScale } from '../../base/node/timeout-scale-file.js'
import { timeoutScale, timeoutScaleVariable } from '../../base/timeout-scale.js'
import { nodeFiles } from '../machine/node-files.js'
import { withTimeoutScale } from './choose.js'

test('a host keeps the timeout scale until its service is removed', async () => {
  const root = mkdtempSync(join(tmpdir(), 'quorate-scale-'))
  onTestFinished(() => {
    vi.unstubAllEnvs()
    rmSync(root, { recursive: true })
  })
  const files = nodeFiles(root)
  const service = withTimeoutScale(
    { logs: '', start: vi.fn(), stop: vi.fn(), remove: vi.fn(), isActive: vi.fn(), launched: vi.fn() },
    files,
  )
  const scaleWith = (variable: string): number => {
    vi.stubEnv(timeoutScaleVariable, variable)
    loadTimeoutScale(files.locate(hostScaleFile.path))
    return timeoutScale()
  }
  expect(scaleWith('20')).toBe(20)
  await service.start()
  expect([scaleWith(''), scaleWith('3')]).toEqual([20, 3])
  files.write(hostScaleFile.path, 'QUORATE_TIMEOUT_SCALE=fast\n')
  expect(() => scaleWith('')).toThrow(`invalid QUORATE_TIMEOUT_SCALE in ${files.locate(hostScaleFile.path)}`)
  await service.remove()
  expect(scaleWith('')).toBe(1)
})
