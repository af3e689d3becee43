import { expect, it } from 'vitest'
import { createSigningKey } from '../pki/certificates.js'
import { hasMlDsa } from '../pki/ml-dsa.js'
import { mlDsaKeyPem } from '../pki/testdata/ml-dsa.js'
import { checkTokenSigningKey } from './token-signing-key.js'

const checking = (pem: string | undefined, isOn: boolean) => () => checkTokenSigningKey('key-file', pem, () => isOn)

it('needs the feature gate only for an ML-DSA key', async () => {
  expect(checking(undefined, false)).not.toThrow()
  expect(checking((await createSigningKey()).key, false)).not.toThrow()
  expect(checking(mlDsaKeyPem, false)).toThrow('cannot use the ML-DSA key of --key-file: the feature gate ServiceAccountTokenMLDSA is off')
})

it.runIf(hasMlDsa())('accepts an ML-DSA key with the gate', () => expect(checking(mlDsaKeyPem, true)).not.toThrow())

it.skipIf(hasMlDsa())('names the Node.js that ML-DSA needs', () => expect(checking(mlDsaKeyPem, true)).toThrow('needs Node.js 24.7'))
