/**
 * Certificate signing requests: OpenSSL reads the same names in the certificate as Quorate read in the request.
 * An input is a subject followed by attributes. The target signs it, because no mutation would get past the signature.
 */
import assert from 'node:assert/strict'
import { generateKeyPairSync, sign, X509Certificate } from 'node:crypto'
import fc from 'fast-check'
import { readCertificateNames } from '../../../../src/pki/certificate-names.js'
import { extension, oids } from '../../../../src/pki/certificates.js'
import { bits, explicit, implicit, integer, oid, sequence, set, tagged, time } from '../../../../src/pki/der.js'
import { parseRequest } from '../../../../src/pki/request-reader.js'
import { oneOf } from '../arbitraries.js'
import { attempt, rejected, type Target } from '../target.js'

/** The reader throws TypeErrors, as a bug would. The message tells them apart. */
const documented = /^TypeError: (invalid DER: |the certificate request )/

const keys = generateKeyPairSync('ec', { namedCurve: 'P-256' })
const publicKey = keys.publicKey.export({ type: 'spki', format: 'der' })
const algorithm = sequence(oid(oids.ecdsaWithSha256))
const one = integer(Uint8Array.of(1))

/** The first byte of the input is the length of the subject. */
function requestOf(bytes: Buffer): string {
  const end = 1 + (bytes[0] ?? 0)
  const body = sequence(integer(Uint8Array.of(0)), sequence(bytes.subarray(1, end)), publicKey, explicit(0, bytes.subarray(end)))
  const request = Buffer.from(sequence(body, algorithm, bits(sign('sha256', body, keys.privateKey))))
  return `-----BEGIN CERTIFICATE REQUEST-----\n${request.toString('base64')}\n-----END CERTIFICATE REQUEST-----\n`
}

/** OpenSSL parses a certificate without checking its signature. */
function certificateOf(subject: Uint8Array, sans: Uint8Array | undefined): X509Certificate {
  const extensions = sans ? [explicit(3, sequence(extension(oids.subjectAltName, sans)))] : []
  const version = explicit(0, integer(Uint8Array.of(2)))
  const body = sequence(version, one, algorithm, sequence(), sequence(time(0), time(0)), subject, publicKey, ...extensions)
  return new X509Certificate(sequence(body, algorithm, bits(one)))
}

const text = oneOf('system:masters admin a,b "q" a+O=b example.org')
const value = fc.oneof(
  fc.tuple(fc.constantFrom(0x0c, 0x13, 0x14, 0x16), text).map(([tag, name]) => tagged(tag, Buffer.from(name))),
  text.map((name) => tagged(0x1e, Buffer.from(name, 'utf16le').swap16())),
)
const attribute = fc
  .tuple(fc.constantFrom(oids.commonName, oids.organization, '2.5.4.11').map(oid), value)
  .map((parts) => sequence(...parts))
const subject = fc
  .array(fc.array(attribute, { minLength: 1, maxLength: 2 }), { maxLength: 3 })
  .map((rdns) => Buffer.concat(rdns.map((rdn) => set(...rdn))))
const san = fc.oneof(
  fc.tuple(fc.constantFrom(1, 2, 6), text).map(([type, name]) => implicit(type, Buffer.from(name))),
  fc.constantFrom(4, 16).chain((length) => fc.uint8Array({ minLength: length, maxLength: length }).map((address) => implicit(7, address))),
)
const attributes = fc
  .array(san, { maxLength: 3 })
  .map((sans) => sequence(oid(oids.extensionRequest), set(sequence(extension(oids.subjectAltName, sequence(...sans))))))

export const target: Target = {
  run(bytes) {
    const request = attempt(documented, () => parseRequest(requestOf(bytes)))
    if (request !== rejected) assert.deepEqual(readCertificateNames(certificateOf(request.subject, request.subjectAltName)), request.names)
  },
  valid: fc.tuple(subject, attributes).map(([name, rest]) => Buffer.concat([Uint8Array.of(name.length), name, rest])),
}
