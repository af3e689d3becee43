import { expect, it } from 'vitest'
import { createCa } from './certificates.js'
import { keyPairError } from './key-pair.js'

it('reports a mismatched key and invalid input', async () => {
  const [one, other] = await Promise.all(['a', 'b'].map((name) => createCa(name, { nowMs: 0 })))
  if (!one || !other) throw new Error('no authorities')
  expect(keyPairError(one.cert + other.cert, one.key)).toBeUndefined()
  expect(keyPairError(one.cert, one.key.replaceAll('PRIVATE KEY', 'RSA PRIVATE KEY'))).toBeUndefined()
  expect(keyPairError(one.cert, other.key)).toBe('tls: private key does not match public key')
  expect(keyPairError(one.key, one.key)).toContain('certificate input')
  expect(keyPairError(one.cert, one.cert)).toContain('key input')
  expect(keyPairError(one.cert, '-----BEGIN PRIVATE KEY-----\neHg=\n-----END PRIVATE KEY-----\n')).toBe('tls: failed to parse private key')
})
