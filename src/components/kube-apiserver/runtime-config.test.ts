import { expect, it } from 'vitest'
import { builtinResource } from '../../api/registry.js'
import { runtimeConfig, unservedApis } from './runtime-config.js'

const isServed = (config: string[], group: string, version: string, resource: string) => {
  const info = builtinResource({ group, version, resource })
  return info && (runtimeConfig(config)?.(info) ?? true)
}

it('--runtime-config: the more specific entry wins', () => {
  const config = ['api/all=false', 'apps/v1=true', 'apps/v1/deployments=false', 'api/v1']
  expect(isServed(config, 'batch', 'v1', 'jobs')).toBe(false)
  expect(isServed(config, 'apps', 'v1', 'replicasets')).toBe(true)
  expect(isServed(config, 'apps', 'v1', 'deployments')).toBe(false)
  expect(isServed(config, '', 'v1', 'pods')).toBe(true)
  expect(isServed([], 'batch', 'v1', 'jobs')).toBe(true)
})

it('--runtime-config: rejects unknown and unsupported entries', () => {
  expect(() => runtimeConfig(['nonsense=true'])).toThrow('invalid key')
  expect(() => runtimeConfig(['example.com/v1=true'])).toThrow('unknown api groups')
  expect(() => runtimeConfig(['batch/v9=true'])).toThrow('Quorate does not serve it')
  expect(() => runtimeConfig(['api/beta=true'])).toThrow('enables by default')
  expect(runtimeConfig(['batch/v1beta1=false', 'api/beta=false'])).toBeDefined()
})

it('--runtime-config: names the versions that api/all=true does not enable', () => {
  const [all] = unservedApis(['api/all=true'])
  expect(all).toMatchObject({
    setting: '--runtime-config=api/all=true',
    reason: expect.stringMatching(/resource.k8s.io\/v1alpha3.*v1beta1/),
  })
  expect(unservedApis(['api/all', 'api/alpha=false', 'resource.k8s.io/v1beta1=false'])[0]?.reason).not.toMatch(
    /alpha|resource.k8s.io\/v1beta1/,
  )
  expect(unservedApis(['api/all=true', 'api/alpha=false', 'api/beta=false'])).toEqual([])
  expect(unservedApis(['api/all=false', 'api/ga=true'])).toEqual([])
  expect(() => runtimeConfig(['api/beta=true'])).toThrow('resource.k8s.io/v1beta2')
})
