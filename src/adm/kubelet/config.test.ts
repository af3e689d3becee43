import { expect, it } from 'vitest'
import { defaultCluster } from '../config/defaults.js'
import { kubeletConfiguration } from './config.js'

it('keeps the client CA when a configuration sets another field of authentication', () => {
  const { authentication } = kubeletConfiguration(defaultCluster({}), { authentication: { anonymous: { enabled: true } } })
  expect(authentication).toMatchObject({ anonymous: { enabled: true }, x509: { clientCAFile: '/etc/kubernetes/pki/ca.crt' } })
})
