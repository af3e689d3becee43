/** Generates certificate keys and bootstrap tokens (see "Authenticating with Bootstrap Tokens" on kubernetes.io). */
const alphabet = 'abcdefghijklmnopqrstuvwxyz0123456789'

/** Returns ID.SECRET, with 6 and 16 uniformly random characters. */
export function generateToken(): string {
  return `${draw(6)}.${draw(16)}`
}

/** Returns 32 random bytes in hexadecimal, for encrypting the certificates that control plane nodes share. */
export function generateCertificateKey(): string {
  return Buffer.from(globalThis.crypto.getRandomValues(new Uint8Array(32))).toString('hex')
}

function draw(length: number): string {
  // Bytes at or above this limit are discarded to avoid modulo bias.
  const limit = 256 - (256 % alphabet.length)
  let text = ''
  while (text.length < length) {
    for (const byte of globalThis.crypto.getRandomValues(new Uint8Array(length)))
      if (byte < limit && text.length < length) text += alphabet[byte % alphabet.length]
  }
  return text
}
