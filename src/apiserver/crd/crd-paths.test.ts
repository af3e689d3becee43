import { expect, it } from 'vitest'
import { requestInfo } from '../request-info.js'
import { needsLatestCrds } from './crd-paths.js'

const waits = (path: string): boolean => needsLatestCrds(requestInfo('GET', path, new URLSearchParams()), undefined)

it.each([
  '/apis',
  '/apis/example.com/v1',
  '/apis/networking.k8s.io',
  '/apis/networking.k8s.io/v2',
  '/openapi/v2',
  '/openapi/v3',
  '/openapi/v3/apis/example.com/v1',
])('%s waits for the latest CRDs', (path) => {
  expect(waits(path)).toBe(true)
})

it.each(['/api', '/apis/apps', '/apis/networking.k8s.io/v1', '/openapi/v3/api/v1', '/openapi/v3/apis/networking.k8s.io/v1'])(
  '%s describes built-in resources, and does not wait',
  (path) => {
    expect(waits(path)).toBe(false)
  },
)
