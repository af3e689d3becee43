import { expect, it } from 'vitest'
import { builtinResource } from '../../api/registry.js'
import { runtimeConfig } from './runtime-config.js'

const isServed = (config: string[], group: string, version: string, resource: string) => {
  const info = builtinResource({ group, version, resource })
  return info && (runtimeConfig(config)?.(info) ?? true)
}

it('--runtime-config: what is named more closely wins', () => {
  const config = ['api/all=false', 'apps/v1=true', 'apps/v1/deployments=false', 'api/v1']
  expect(isServed(config, 'batch', 'v1', 'jobs')).toBe(false)
  expect(isServed(config, 'apps', 'v1', 'replicasets')).toBe(true)
  expect(isServed(config, 'apps', 'v1', 'deployments')).toBe(false)
  expect(isServed(config, '', 'v1', 'pods')).toBe(true)
  expect(isServed([], 'batch', 'v1', 'jobs')).toBe(true)
})

it('--runtime-config: refuses what it does not know and what it cannot switch on', () => {
  expect(() => runtimeConfig(['nonsense=true'])).toThrow('invalid key')
  expect(() => runtimeConfig(['example.com/v1=true'])).toThrow('unknown api groups')
  expect(() => runtimeConfig(['batch/v9=true'])).toThrow('not served')
  expect(() => runtimeConfig(['api/beta=true'])).toThrow('on by default')
  expect(runtimeConfig(['batch/v1beta1=false', 'api/beta=false'])).toBeDefined()
})
