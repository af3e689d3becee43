import { describe } from 'vitest'
import { testValidation } from '../testdata/table.js'

const webhook = (clientConfig: object) => ({
  webhooks: [{ name: 'a.example.com', clientConfig, sideEffects: 'None', admissionReviewVersions: ['v1'] }],
})
const url = 'webhooks[0].clientConfig.url'

describe('webhook configurations', () => {
  testValidation('admissionregistration.k8s.io/validatingwebhookconfigurations', [
    ['an address', webhook({ url: 'https://a.io:8443/path' })],
    ['an address without a scheme', webhook({ url: 'a.io/path' }), `Invalid ${url}`, `Invalid ${url}`],
    ['an unparsable URL', webhook({ url: '10.0.0.1:80' }), `Required ${url}`],
    ['an address with parameters', webhook({ url: 'https://a.io?b' }), `Invalid ${url}`],
    [
      'two webhooks without a name are not duplicates',
      { webhooks: [0, 1].flatMap(() => webhook({ url: 'https://a.io' }).webhooks.map((each) => ({ ...each, name: '' }))) },
      'Required webhooks[0].name',
      'Required webhooks[1].name',
    ],
  ])
})
