import { expect, test, vi } from 'vitest'
import { silentLogger } from '../../base/logger.js'
import { VirtualClock } from '../../base/virtual-clock.js'
import { clientCertificate } from './client-certificate.js'
import { rejectionLog } from './rejection-log.js'
import { bearerToken, InvalidTokenError } from './token-authenticator.js'
import { unionAuthenticators } from './union.js'

test('the reason for a rejection is logged at most once a second, and without the token', async () => {
  const [clock, error] = [new VirtualClock(), vi.fn()]
  const tokens = {
    name: 'test',
    authenticateToken(token) {
      if (token === 'old') throw new InvalidTokenError('service account token has expired')
      return undefined
    },
  }
  const union = unionAuthenticators([clientCertificate(), bearerToken(tokens, [])], {
    anonymous: true,
    onRejection: rejectionLog(clock, { ...silentLogger, error }),
  })
  const withToken = (token) => ({ header: (name) => (name === 'authorization' ? `Bearer ${token}` : undefined) })
  const expired = 'x509: certificate has expired or is not yet valid'
  for (const credentials of [withToken('old'), withToken('secret'), { header: () => undefined, untrustedCertificate: expired }]) {
    for (const _ of [1, 2]) await expect(async () => union.authenticate(credentials)).rejects.toThrow('Unauthorized')
    await clock.advance(1_000)
  }
  await union.authenticate({ header: () => undefined })
  expect(error.mock.calls).toEqual(
    ['[invalid bearer token, service account token has expired]', 'invalid bearer token', expired].map((why) => [
      'Unable to authenticate the request',
      { error: why },
    ]),
  )
})
