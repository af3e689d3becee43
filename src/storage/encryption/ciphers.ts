/** Ciphers for the keys of an EncryptionConfiguration. The stored formats are compatible with upstream's kube-apiserver. */
import { xsalsa20poly1305 } from '@noble/ciphers/salsa.js'
import { createCipheriv, createDecipheriv, createHmac, randomBytes } from 'node:crypto'
import { firstOf, type Transformer } from './transformer.js'

export interface Key {
  /** The name is ASCII and contains no ":". */
  readonly name: string
  readonly secret: Uint8Array
}

type Cipher = Pick<Transformer, 'encrypt' | 'decrypt'>

const gcmNonceBytes = 12
const gcmTagBytes = 16
const cbcBlockBytes = 16
const secretboxNonceBytes = 24
const tooShort = 'the stored data was shorter than the required size'

/** AES-GCM, stored as nonce, ciphertext and tag. The path is authenticated. A key is safe for at most 2^32 writes (NIST SP 800-38D). */
export function aesGcm(key: Uint8Array): Cipher {
  const algorithm = `aes-${key.length * 8}-gcm` as 'aes-256-gcm'
  return {
    encrypt(plain, path) {
      const nonce = randomBytes(gcmNonceBytes)
      const cipher = createCipheriv(algorithm, key, nonce).setAAD(Buffer.from(path))
      const ciphertext = cipher.update(plain)
      return Buffer.concat([nonce, ciphertext, cipher.final(), cipher.getAuthTag()])
    },
    decrypt(ciphertext, path) {
      const end = ciphertext.length - gcmTagBytes
      if (end < gcmNonceBytes) throw new Error(tooShort)
      const decipher = createDecipheriv(algorithm, key, ciphertext.subarray(0, gcmNonceBytes), { authTagLength: gcmTagBytes })
      decipher.setAAD(Buffer.from(path)).setAuthTag(ciphertext.subarray(end))
      const plain = decipher.update(ciphertext.subarray(gcmNonceBytes, end))
      return { value: Buffer.concat([plain, decipher.final()]), isStale: false }
    },
  }
}

/** AES-CBC with PKCS#7 padding, stored as IV and ciphertext. It is unauthenticated, and exists for clusters that already use it. */
export function aesCbc(key: Uint8Array): Cipher {
  const algorithm = `aes-${key.length * 8}-cbc`
  return {
    encrypt(plain) {
      const iv = randomBytes(cbcBlockBytes)
      const cipher = createCipheriv(algorithm, key, iv)
      return Buffer.concat([iv, cipher.update(plain), cipher.final()])
    },
    decrypt(ciphertext) {
      if (ciphertext.length < 2 * cbcBlockBytes) throw new Error(tooShort)
      const decipher = createDecipheriv(algorithm, key, ciphertext.subarray(0, cbcBlockBytes))
      return { value: Buffer.concat([decipher.update(ciphertext.subarray(cbcBlockBytes)), decipher.final()]), isStale: false }
    },
  }
}

/** NaCl's secretbox (XSalsa20 and Poly1305), stored as nonce, tag and ciphertext. */
export function secretbox(key: Uint8Array): Cipher {
  return {
    encrypt(plain) {
      const nonce = randomBytes(secretboxNonceBytes)
      return Buffer.concat([nonce, xsalsa20poly1305(key, nonce).encrypt(plain)])
    },
    decrypt(ciphertext) {
      if (ciphertext.length < secretboxNonceBytes) throw new Error(tooShort)
      const box = xsalsa20poly1305(key, ciphertext.subarray(0, secretboxNonceBytes))
      return { value: box.decrypt(ciphertext.subarray(secretboxNonceBytes)), isStale: false }
    },
  }
}

const seedInfoBytes = 32

/** AES-GCM with a separate key for each value, derived from a seed with HKDF-Expand and SHA-256. This avoids the write limit of a key. */
export function aesGcmOfSeed(seed: Uint8Array): Cipher {
  const cipherOf = (info: Uint8Array) => aesGcm(createHmac('sha256', seed).update(info).update(Uint8Array.of(1)).digest())
  return {
    encrypt(plain, path) {
      const info = randomBytes(seedInfoBytes)
      return Buffer.concat([info, cipherOf(info).encrypt(plain, path)])
    },
    decrypt(ciphertext, path) {
      if (ciphertext.length < seedInfoBytes) throw new Error(tooShort)
      return cipherOf(ciphertext.subarray(0, seedInfoBytes)).decrypt(ciphertext.subarray(seedInfoBytes), path)
    },
  }
}

/** Returns a provider that encrypts with the first key and decrypts with any key. */
export function keyed(prefix: string, keys: readonly Key[], cipher: (key: Uint8Array) => Cipher): Transformer {
  return firstOf(
    keys.map(({ name, secret }) => ({ prefix: `${name}:`, ...cipher(secret) })),
    prefix,
  )
}
