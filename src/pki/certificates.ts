/**
 * Creates CAs and leaf certificates. Keys default to ECDSA P-256. As in kubeadm, CAs are valid for ten years and leaves for one. This
 * module writes the DER directly, because a cluster needs two dozen certificates and a general X.509 library would dominate its start time.
 */
import { createHash, createPrivateKey, X509Certificate as NodeCertificate, type KeyObject, randomBytes, sign } from 'node:crypto'
import { parseOldIp } from '../api/ip.js'
import { dayMs } from '../base/duration.js'
import { bits, boolean, type Der, explicit, implicit, integer, nothing, octets, oid, sequence, set, time, utf8 } from './der.js'
import { elements } from './der-reader.js'
import { generateKeys, type KeyAlgorithm, KeyPool, type Keys } from './key-pool.js'
import { mlDsaVariantOf } from './ml-dsa.js'

export interface KeyPair {
  /** PEM, PKCS #8. */
  readonly key: string
  /** PEM. */
  readonly cert: string
}

export interface Subject {
  readonly commonName: string
  readonly organizations?: readonly string[]
}

export interface LeafOptions extends Subject {
  readonly usages: readonly ('client' | 'server')[]
  readonly dnsNames?: readonly string[]
  readonly ipAddresses?: readonly string[]
  readonly days?: number
  readonly keys?: KeySource
}

/** An algorithm to generate a key with, a pool of pregenerated keys, or the keys themselves. */
export type KeySource = KeyAlgorithm | KeyPool | Promise<Keys>

const caDays = 3650
const leafDays = 365
/** Certificates are backdated to allow for clock skew. */
const backdateMs = 5 * 60 * 1000

export const oids = {
  commonName: '2.5.4.3',
  organization: '2.5.4.10',
  ecdsaWithSha256: '1.2.840.10045.4.3.2',
  rsaWithSha256: '1.2.840.113549.1.1.11',
  ed25519: '1.3.101.112',
  subjectKeyIdentifier: '2.5.29.14',
  keyUsage: '2.5.29.15',
  subjectAltName: '2.5.29.17',
  basicConstraints: '2.5.29.19',
  authorityKeyIdentifier: '2.5.29.35',
  extendedKeyUsage: '2.5.29.37',
  server: '1.3.6.1.5.5.7.3.1',
  client: '1.3.6.1.5.5.7.3.2',
  extensionRequest: '1.2.840.113549.1.9.14',
}

const digitalSignature = 0b1000_0000
const keyEncipherment = 0b0010_0000
const keyCertSign = 0b0000_0100

/** As in kubeadm, only an RSA key may encrypt. The second argument of `bits` counts the trailing bits that DER omits. */
function keyUsage({ asymmetricKeyType }: KeyObject, role: 'ca' | 'leaf'): Der {
  const isRsa = asymmetricKeyType === 'rsa'
  const flags = digitalSignature | (isRsa ? keyEncipherment : 0)
  const value = role === 'ca' ? bits(Uint8Array.of(flags | keyCertSign), 2) : bits(Uint8Array.of(flags), isRsa ? 5 : 7)
  return extension(oids.keyUsage, value, { critical: true })
}

export async function createCa(commonName: string, options: { nowMs: number; days?: number; keys?: KeySource }): Promise<KeyPair> {
  const keys = await newKeys(options.keys)
  const name = nameOf({ commonName })
  const cert = signed({
    issuer: name,
    subject: name,
    notBeforeMs: options.nowMs - backdateMs,
    notAfterMs: options.nowMs + (options.days ?? caDays) * dayMs,
    publicKey: keys.publicKey,
    signingKey: keys.privateKey,
    extensions: [
      keyUsage(keys.publicKey, 'ca'),
      extension(oids.basicConstraints, sequence(boolean(true)), { critical: true }),
      extension(oids.subjectKeyIdentifier, octets(keyIdentifier(keys.publicKey))),
      extension(oids.subjectAltName, sequence(dnsName(commonName))),
    ],
  })
  return { cert, key: privatePem(keys.privateKey) }
}

export async function createLeaf(ca: KeyPair, options: LeafOptions & { nowMs: number }): Promise<KeyPair> {
  const keys = await newKeys(options.keys)
  return { cert: signFor(ca, keys.publicKey, options), key: privatePem(keys.privateKey) }
}

/** Returns a new key and a certificate signing request (RFC 2986) for it, both as PEM. */
export async function createRequest(
  options: Subject & { readonly dnsNames?: readonly string[]; readonly ipAddresses?: readonly string[]; readonly keys?: KeySource },
): Promise<{ readonly request: string; readonly key: string }> {
  const { publicKey, privateKey } = await newKeys(options.keys)
  const names = alternativeNames(options)
  const extensions = names.length > 0 ? sequence(extension(oids.subjectAltName, sequence(...names))) : undefined
  const body = sequence(
    integer(Uint8Array.of(0)),
    nameOf(options),
    publicKey.export({ type: 'spki', format: 'der' }),
    explicit(0, ...(extensions ? [sequence(oid(oids.extensionRequest), set(extensions))] : [])),
  )
  return {
    request: pem('CERTIFICATE REQUEST', withSignature(body, privateKey)),
    key: privatePem(privateKey),
  }
}

function alternativeNames({
  dnsNames = [],
  ipAddresses = [],
}: {
  readonly dnsNames?: readonly string[]
  readonly ipAddresses?: readonly string[]
}): Der[] {
  return [...dnsNames.map(dnsName), ...ipAddresses.map(ipName)]
}

/** Wraps the body of a certificate or a request with its signature. */
export function withSignature(body: Der, key: KeyObject): Der {
  return sequence(body, signatureAlgorithm(key), bits(sign(digestFreeAlgorithm(key) ? null : 'sha256', body, key)))
}

/** Returns the OID of an algorithm that takes no separate digest. */
function digestFreeAlgorithm(key: KeyObject): string | undefined {
  return key.asymmetricKeyType === 'ed25519' ? oids.ed25519 : mlDsaVariantOf(key)?.id
}

export function signatureAlgorithm(key: KeyObject): Der {
  const digestFree = digestFreeAlgorithm(key)
  if (digestFree) return sequence(oid(digestFree))
  return key.asymmetricKeyType === 'ec' ? sequence(oid(oids.ecdsaWithSha256)) : sequence(oid(oids.rsaWithSha256), nothing)
}

function signFor(ca: KeyPair, publicKey: KeyObject, options: LeafOptions & { nowMs: number }): string {
  const names = alternativeNames(options)
  return issue(ca, {
    subject: nameOf(options),
    notBeforeMs: options.nowMs - backdateMs,
    notAfterMs: options.nowMs + (options.days ?? leafDays) * dayMs,
    publicKey,
    extensions: [
      keyUsage(publicKey, 'leaf'),
      extension(oids.extendedKeyUsage, sequence(...options.usages.map((usage) => oid(oids[usage])))),
      extension(oids.basicConstraints, sequence(), { critical: true }),
      ...(names.length > 0 ? [extension(oids.subjectAltName, sequence(...names))] : []),
    ],
  })
}

/** Returns a PEM certificate signed by the CA. It expires no later than the CA. */
export function issue(ca: KeyPair, certificate: Omit<Unsigned, 'issuer' | 'signingKey'>): string {
  const issuer = readIssuer(ca.cert)
  return signed({
    ...certificate,
    issuer: issuer.name,
    notAfterMs: Math.min(certificate.notAfterMs, issuer.notAfterMs),
    signingKey: createPrivateKey(ca.key),
    extensions: [
      ...certificate.extensions,
      ...(issuer.keyIdentifier ? [extension(oids.authorityKeyIdentifier, sequence(implicit(0, issuer.keyIdentifier)))] : []),
    ],
  })
}

/**
 * Creates the key pair that signs ServiceAccount tokens. An RSA key is slower to generate than all of a cluster's certificates, so use it
 * only for external relying parties that need RS256, the one algorithm that OpenID Connect requires.
 */
export async function createSigningKey(source?: KeySource): Promise<{ key: string; publicKey: string }> {
  const keys = await newKeys(source)
  return { key: privatePem(keys.privateKey), publicKey: keys.publicKey.export({ type: 'spki', format: 'pem' }) as string }
}

function newKeys(source: KeySource = 'ECDSA-P256'): Promise<Keys> {
  if (typeof source === 'string') return generateKeys(source)
  return source instanceof KeyPool ? source.take() : source
}

export interface Unsigned {
  readonly issuer: Der
  readonly subject: Der
  readonly notBeforeMs: number
  readonly notAfterMs: number
  readonly publicKey: KeyObject
  readonly signingKey: KeyObject
  readonly extensions: readonly Der[]
}

/** Returns a version 3 certificate as PEM (RFC 5280, 4.1). */
function signed({ issuer, subject, notBeforeMs, notAfterMs, publicKey, signingKey, extensions }: Unsigned): string {
  const body = sequence(
    explicit(0, integer(Uint8Array.of(2))),
    integer(serialNumber()),
    signatureAlgorithm(signingKey),
    issuer,
    sequence(time(notBeforeMs), time(notAfterMs)),
    subject,
    publicKey.export({ type: 'spki', format: 'der' }),
    explicit(3, sequence(...extensions)),
  )
  return pem('CERTIFICATE', withSignature(body, signingKey))
}

/** Encodes the organizations and then the common name, each in its own set. Go reads a multi-valued set differently. */
export function nameOf({ commonName, organizations = [] }: Subject): Der {
  const part = (type: string, value: string) => set(sequence(oid(type), utf8(value)))
  return sequence(...organizations.map((organization) => part(oids.organization, organization)), part(oids.commonName, commonName))
}

export function extension(id: string, value: Der, { critical = false } = {}): Der {
  return sequence(oid(id), ...(critical ? [boolean(true)] : []), octets(value))
}

function dnsName(name: string): Der {
  return implicit(2, Buffer.from(name, 'latin1'))
}

function ipName(address: string): Der {
  return implicit(7, addressBytes(address))
}

function addressBytes(address: string): Uint8Array {
  const ip = parseOldIp(address)
  if (!ip) throw new TypeError(`cannot add ${JSON.stringify(address)} to a certificate: it is not an IP address`)
  return Buffer.from(ip.value.toString(16).padStart(ip.family === 'IPv4' ? 8 : 32, '0'), 'hex')
}

interface Issuer {
  /** The exact encoding of the CA's subject, because verifiers compare bytes. */
  readonly name: Der
  readonly keyIdentifier: Der | undefined
  readonly notAfterMs: number
}

function readIssuer(cert: string): Issuer {
  const certificate = new NodeCertificate(cert)
  const [body] = elements(elements(certificate.raw)[0]?.content ?? new Uint8Array())
  const fields = elements(body?.content ?? new Uint8Array())
  // Version 1 certificates, which old tools create, have no version field.
  const name = fields[fields[0]?.tag === 0xa0 ? 5 : 4]
  if (!name) throw new TypeError('the CA certificate is invalid: it has no subject')
  return { name: name.whole, keyIdentifier: identifierIn(fields.at(-1)), notAfterMs: Date.parse(certificate.validTo) }
}

function identifierIn(field: { tag: number; content: Der } | undefined): Der | undefined {
  if (field?.tag !== 0xa3) return undefined
  const id = Buffer.from(oid(oids.subjectKeyIdentifier))
  for (const { content } of elements(elements(field.content)[0]?.content ?? new Uint8Array())) {
    const parts = elements(content)
    if (parts[0] && id.equals(parts[0].whole)) return elements(parts.at(-1)?.content ?? new Uint8Array())[0]?.content
  }
  return undefined
}

/** RFC 5280, 4.2.1.2, method 1: SHA-1 of the public key's bits. */
function keyIdentifier(publicKey: KeyObject): Der {
  const [key] = elements(publicKey.export({ type: 'spki', format: 'der' }))
  const bitString = elements(key?.content ?? new Uint8Array())[1]
  return createHash('sha1')
    .update(bitString?.content.subarray(1) ?? new Uint8Array())
    .digest()
}

export function privatePem(key: KeyObject): string {
  return key.export({ type: 'pkcs8', format: 'pem' }) as string
}

export function pem(label: string, der: Uint8Array): string {
  const lines =
    Buffer.from(der)
      .toString('base64')
      .match(/.{1,64}/g) ?? []
  return `-----BEGIN ${label}-----\n${lines.join('\n')}\n-----END ${label}-----\n`
}

/** Returns a random, positive serial number of up to 63 bits. */
function serialNumber(): Uint8Array {
  const bytes = randomBytes(8)
  bytes[0] = ((bytes[0] ?? 0) & 0x7f) | 0x01
  return bytes
}
