import { describe, expect, it } from 'vitest'
import { readAuthorizationConfiguration } from './configuration.js'

const read = (...authorizers: object[]) =>
  readAuthorizationConfiguration(
    JSON.stringify({ apiVersion: 'apiserver.config.k8s.io/v1', kind: 'AuthorizationConfiguration', authorizers }),
    'file',
  )
const webhook = {
  timeout: '3s',
  subjectAccessReviewVersion: 'v1',
  failurePolicy: 'Deny',
  matchConditionSubjectAccessReviewVersion: 'v1',
  connectionInfo: { type: 'KubeConfigFile', kubeConfigFile: '/k' },
}

describe('an authorization configuration', () => {
  it('has upstream’s defaults', () => {
    const { authorizers } = read({ type: 'Webhook', name: 'w', webhook }, { type: 'RBAC', name: 'rbac' })
    expect(authorizers[0]?.webhook).toMatchObject({ authorizedTTL: 300_000, unauthorizedTTL: 30_000, cacheAuthorizedRequests: true })
  })

  it.each([
    [[], /authorizers: Required value/],
    [[{ type: 'Magic', name: 'm' }], /authorizers\[0\]\.type: Unsupported value: "Magic"/],
    [
      [
        { type: 'RBAC', name: 'a' },
        { type: 'RBAC', name: 'b' },
      ],
      /authorizers\[1\]\.type: Duplicate value/,
    ],
    [
      [
        { type: 'RBAC', name: 'a' },
        { type: 'Node', name: 'a' },
      ],
      /authorizers\[1\]\.name: Duplicate value/,
    ],
    [[{ type: 'Webhook', name: 'a' }], /authorizers\[0\]\.webhook: Required value/],
    [[{ type: 'RBAC', name: 'a', webhook }], /may only be specified when type=Webhook/],
    [[{ type: 'Webhook', name: 'a', webhook: { ...webhook, timeout: '31s' } }], /webhook\.timeout: .*must be > 0s and <= 30s/],
    [[{ type: 'Webhook', name: 'a', webhook: { ...webhook, failurePolicy: 'Allow' } }], /webhook\.failurePolicy: Unsupported value/],
    [
      [{ type: 'Webhook', name: 'a', webhook: { ...webhook, matchConditions: [{ expression: 'request.usr' }] } }],
      /webhook\.matchConditions\[0\]\.expression: .*compilation failed/,
    ],
    [
      [{ type: 'Webhook', name: 'a', webhook: { ...webhook, connectionInfo: { type: 'InClusterConfig' } } }],
      /connectionInfo\.type: Unsupported value: "InClusterConfig"/,
    ],
  ])('is rejected with the path of the invalid field (%#)', (authorizers, message) => {
    expect(() => read(...authorizers)).toThrow(message)
  })
})
