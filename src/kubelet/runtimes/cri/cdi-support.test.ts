import { expect, it } from 'vitest'
import { cdiWarning } from './cdi-support.js'

it('warns only if a container has CDI devices that its runtime ignores', async () => {
  const devices = ['vendor.example/gpu=0']
  const warning = (version, config, given = devices) =>
    cdiWarning({ name: 'containerd', version }, given, { verboseConfig: async () => config })
  expect(await warning('1.6.20~ds1', {})).toContain('vendor.example/gpu=0')
  expect(await warning('1.6.20~ds1', {}, [])).toBeUndefined()
  expect(await warning('v1.7.24', { enableCDI: false })).toContain('enable_cdi = true')
  expect(await warning('v1.7.24', { enableCDI: true })).toBeUndefined()
  expect(await warning('v2.1.0', undefined)).toBeUndefined()
})
