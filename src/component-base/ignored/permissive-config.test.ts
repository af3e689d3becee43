import { expect, it } from 'vitest'
import { needsPermissiveConfig } from './permissive-config.js'

it.each([
  ['--runtime-config=api/all=true', true],
  ['--runtime-config=batch/v1=false,api/all', true],
  ['--runtime-config=api/all=false,api/ga=true', false],
  ['--endpoint-reconciler-type=leases', true],
  ['--endpoint-reconciler-type=master-count', false],
  ['--audit-log-path=api/all', false],
])('%s needs --permissive-config: %s', (word, isNeeded) => {
  expect(needsPermissiveConfig(word)).toBe(isNeeded)
})
