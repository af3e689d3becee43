/** Recognizes the keys of ML-DSA (FIPS 204), also on a Node.js that cannot use them. */
import type { KeyObject } from 'node:crypto'
import { type Der, oid } from './der.js'

export interface MlDsaVariant {
  /** The name of the algorithm in a JSON Web Token. */
  readonly name: 'ML-DSA-44' | 'ML-DSA-65' | 'ML-DSA-87'
  /** Identifies both the keys and the signatures (RFC 9881). */
  readonly id: string
}

export const mlDsaVariants: readonly MlDsaVariant[] = [
  { name: 'ML-DSA-44', id: '2.16.840.1.101.3.4.3.17' },
  { name: 'ML-DSA-65', id: '2.16.840.1.101.3.4.3.18' },
  { name: 'ML-DSA-87', id: '2.16.840.1.101.3.4.3.19' },
]

/** Returns undefined for a key of another algorithm. */
export function mlDsaVariantOf({ asymmetricKeyType }: KeyObject): MlDsaVariant | undefined {
  return mlDsaVariants.find(({ name }) => name.toLowerCase() === asymmetricKeyType)
}

/** Both encodings of a key name its algorithm within this many bytes. */
const keyHeaderBytes = 24

/** Takes a SubjectPublicKeyInfo or a PKCS #8 private key. */
export function isMlDsaKey(der: Der): boolean {
  const header = Buffer.from(der.subarray(0, keyHeaderBytes))
  return mlDsaVariants.some(({ id }) => header.includes(Buffer.from(oid(id))))
}

/** Returns whether this Node.js has ML-DSA, which also needs OpenSSL 3.5. */
export function hasMlDsa({ node, openssl }: { node: string; openssl: string } = process.versions): boolean {
  return isAtLeast(node, 24, 7) && isAtLeast(openssl, 3, 5)
}

/** Throws a TypeError if this Node.js lacks ML-DSA. */
export function requireMlDsa(): void {
  if (hasMlDsa()) return
  const { node, openssl } = process.versions
  throw new TypeError(`ML-DSA needs Node.js 24.7 or later with OpenSSL 3.5, but Quorate runs on Node.js ${node} with OpenSSL ${openssl}`)
}

function isAtLeast(version: string, major: number, minor: number): boolean {
  const [first = 0, second = 0] = version.split('.', 2).map(Number)
  return first > major || (first === major && second >= minor)
}
