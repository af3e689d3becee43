import { expect, it } from 'vitest'
import { createAuthority } from './certificates.js'
import { keyPairFault } from './key-pair.js'

it('reports a mismatched key and invalid input', async () => {
  const [one, other] = await Promise.all(['a', 'b'].map((name) => createAuthority(name, { nowMs: 0 })))
  if (!one || !other) throw new Error('no authorities')
  expect(keyPairFault(one.cert + other.cert, one.key)).toBeUndefined()
  expect(keyPairFault(one.cert, one.key.replaceAll('PRIVATE KEY', 'RSA PRIVATE KEY'))).toBeUndefined()
  expect(keyPairFault(one.cert, other.key)).toBe('tls: private key does not match public key')
  expect(keyPairFault(one.key, one.key)).toContain('certificate input')
  expect(keyPairFault(one.cert, one.cert)).toContain('key input')
  expect(keyPairFault(one.cert, '-----BEGIN PRIVATE KEY-----\neHg=\n-----END PRIVATE KEY-----\n')).toBe('tls: failed to parse private key')
})
