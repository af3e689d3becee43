import { expect, it } from 'vitest'
import { cdiWarning } from './cdi-support.js'

it('warns only if a container has CDI devices that its runtime ignores', () => {
  const devices = ['vendor.example/gpu=0']
  expect(cdiWarning({ name: 'containerd', version: '1.6.20~ds1' }, devices)).toContain('vendor.example/gpu=0')
  expect(cdiWarning({ name: 'containerd', version: '1.6.20~ds1' }, [])).toBeUndefined()
  expect(cdiWarning({ name: 'containerd', version: 'v1.7.24' }, devices)).toBeUndefined()
  expect(cdiWarning({ name: 'containerd', version: 'v2.1.0' }, devices)).toBeUndefined()
})
