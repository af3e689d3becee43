/**
 * Encrypts the certificates that control plane nodes share, using AES-256-GCM and a key that only the administrator knows. The layout is
 * kubeadm's: nonce, ciphertext, tag.
 */
import { createCipheriv, createDecipheriv, randomBytes } from 'node:crypto'
import { QuorateError } from '../../base/errors.js'

const nonceBytes = 12
const tagBytes = 16

export function encryptCertificate(plain: string, keyHex: string): Buffer {
  const nonce = randomBytes(nonceBytes)
  const cipher = createCipheriv('aes-256-gcm', Buffer.from(keyHex, 'hex'), nonce)
  return Buffer.concat([nonce, cipher.update(plain, 'utf8'), cipher.final(), cipher.getAuthTag()])
}

/** Throws QuorateError CertificateKeyWrong if the data was encrypted with another key or has been modified. */
export function decryptCertificate(sealed: Uint8Array, keyHex: string): string {
  const nonce = sealed.subarray(0, nonceBytes)
  const tag = sealed.subarray(sealed.length - tagBytes)
  try {
    const decipher = createDecipheriv('aes-256-gcm', Buffer.from(keyHex, 'hex'), nonce)
    decipher.setAuthTag(tag)
    return Buffer.concat([decipher.update(sealed.subarray(nonceBytes, sealed.length - tagBytes)), decipher.final()]).toString('utf8')
  } catch (error) {
    throw new QuorateError('CertificateKeyWrong', 'cannot decrypt the certificates with this certificate key', {
      remedy:
        'Use the key that was printed when the certificates were uploaded. For a new key, run "quorate init phase upload-certs --upload-certs" on a control plane node.',
      cause: error,
    })
  }
}
