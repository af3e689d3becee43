import { pem } from '../certificates.js'

/** An ML-DSA-44 private key in PKCS #8, whose seed has only zeros. */
export const mlDsaKeyPem: string = pem('PRIVATE KEY', Buffer.from(`3034020100300b060960864801650304031104228020${'00'.repeat(32)}`, 'hex'))
