/** Issues certificates with exactly the extensions that a test names, including ones that no careful CA would issue. */
import { createPrivateKey, generateKeyPairSync, sign } from 'node:crypto'
import { extension, type KeyPair, nameOf, oids, pem, privatePem } from '../../certificates.js'
import { bits, boolean, type Der, explicit, implicit, integer, oid, sequence, time } from '../../der.js'

export interface TestCertificate extends KeyPair {
  readonly name: Der
}

export interface Template {
  /** The common name. An empty one gives an empty subject. */
  readonly name: string
  /** Defaults to the certificate itself. */
  readonly issuer?: TestCertificate
  /** Without them, the certificate has version 1. */
  readonly extensions?: readonly Der[]
  /** The validity period, in days from now. */
  readonly days?: readonly [from: number, to: number]
  readonly hash?: 'sha1' | 'sha256'
}

export function certify({ name: commonName, issuer, extensions, days = [-1, 1], hash = 'sha256' }: Template): TestCertificate {
  const { publicKey, privateKey } = generateKeyPairSync('ec', { namedCurve: 'P-256' })
  const name = commonName === '' ? sequence() : nameOf({ commonName })
  const algorithm = sequence(oid(hash === 'sha1' ? '1.2.840.10045.4.1' : oids.ecdsaWithSha256))
  const body = sequence(
    ...(extensions ? [explicit(0, integer(Uint8Array.of(2)))] : []),
    integer(Uint8Array.of(1)),
    algorithm,
    issuer?.name ?? name,
    sequence(...days.map((day) => time(Date.now() + day * 86_400_000))),
    name,
    publicKey.export({ type: 'spki', format: 'der' }),
    ...(extensions?.length ? [explicit(3, sequence(...extensions))] : []),
  )
  const signature = sign(hash, body, issuer ? createPrivateKey(issuer.key) : privateKey)
  return { name, cert: pem('CERTIFICATE', sequence(body, algorithm, bits(signature))), key: privatePem(privateKey) }
}

export const dns = (name: string): Der => implicit(2, Buffer.from(name))
export const email = (name: string): Der => implicit(1, Buffer.from(name))
export const uri = (name: string): Der => implicit(6, Buffer.from(name))
export const ip = (...bytes: number[]): Der => implicit(7, Uint8Array.from(bytes))
export const names = (...all: Der[]): Der => extension(oids.subjectAltName, sequence(...all))
export const usages = (...ids: string[]): Der => extension(oids.extendedKeyUsage, sequence(...ids.map(oid)))
export const keyUsage = (flags: number): Der => extension(oids.keyUsage, bits(Uint8Array.of(flags)))
export const notCa: Der = extension(oids.basicConstraints, sequence())

export function ca(intermediatesMax?: number): Der {
  const length = intermediatesMax === undefined ? [] : [integer(Uint8Array.of(intermediatesMax))]
  return extension(oids.basicConstraints, sequence(boolean(true), ...length), { critical: true })
}

export function constraint(kind: 'permitted' | 'excluded', name: Der): Der {
  return extension('2.5.29.30', sequence(explicit(kind === 'permitted' ? 0 : 1, sequence(name))), { critical: true })
}
