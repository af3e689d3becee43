/**
 * Manages the certificates directory. Valid existing files are reused, so administrators can bring their own CA. If the CA's key is stored
 * elsewhere (an external CA), every certificate that it signs must already exist.
 */
import { X509Certificate } from 'node:crypto'
import { join } from 'node:path'
import { dayMs, parseDurationMs } from '../../base/duration.js'
import { QuorateError } from '../../base/errors.js'
import { createCa, createLeaf, createSigningKey, type KeyPair, type KeySource, type LeafOptions } from '../../pki/certificates.js'
import type { ClusterConfiguration } from '../config/types.js'
import { backUp } from '../machine/backup.js'
import type { NodeFiles } from '../machine/node-files.js'
import { repairPair, writePair } from './pair-files.js'
import { type CaSpec, caSpecs, type CertificateOwner, type LeafSpec } from './specs.js'

export type Outcome = 'made' | 'kept'

export class CertificateDirectory {
  readonly #files: NodeFiles
  readonly #cluster: ClusterConfiguration
  readonly #nowMs: number
  /** The source of the keys for new certificates. */
  readonly keys: KeySource

  constructor(files: NodeFiles, cluster: ClusterConfiguration, nowMs: number, keys: KeySource = cluster.encryptionAlgorithm) {
    this.#files = files
    this.#cluster = cluster
    this.#nowMs = nowMs
    this.keys = keys
  }

  async ensureCa({ file, commonName }: CaSpec): Promise<Outcome> {
    repairPair(this.#files, this.path(file))
    const cert = this.#read(`${file}.crt`)
    if (cert === undefined) {
      if (this.#read(`${file}.key`) !== undefined) throw this.#unusable(`${file}.crt`, 'is missing, but its key exists')
      writePair(
        this.#files,
        this.path(file),
        await createCa(commonName, { nowMs: this.#nowMs, days: days(this.#cluster.caCertificateValidityPeriod), keys: this.keys }),
      )
      return 'made'
    }
    if (!this.#certificate(`${file}.crt`).ca) throw this.#unusable(`${file}.crt`, 'is not a CA certificate')
    return 'kept'
  }

  async ensureLeaf(spec: LeafSpec, owner: CertificateOwner): Promise<Outcome> {
    repairPair(this.#files, this.path(spec.file))
    if (this.#read(`${spec.file}.crt`) !== undefined) {
      this.#assertValid(spec, owner)
      return 'kept'
    }
    // A key without a certificate may be waiting for another CA's signature. Without the CA's key, `makeLeaf` fails and changes nothing.
    if (!this.isExternal(spec.authority)) backUp(this.#files, this.path(`${spec.file}.key`))
    await this.makeLeaf(spec, owner)
    return 'made'
  }

  /** Generates the certificate, replacing any existing one. `names` overrides the names derived from the owner. */
  async makeLeaf(spec: LeafSpec, owner: CertificateOwner, names: Partial<LeafOptions> = {}): Promise<void> {
    const leaf = { ...spec.leaf(owner), ...names, nowMs: this.#nowMs, days: days(this.#cluster.certificateValidityPeriod), keys: this.keys }
    writePair(this.#files, this.path(spec.file), await createLeaf(this.authority(spec.authority), leaf))
  }

  async ensureServiceAccountKey(): Promise<Outcome> {
    if (this.#read('sa.key') !== undefined) {
      if (this.#read('sa.pub') === undefined) throw this.#unusable('sa.pub', 'is missing, but sa.key exists')
      return 'kept'
    }
    const { key, publicKey } = await createSigningKey(this.keys)
    // The private key is written last, because it marks the pair as complete.
    this.#write('sa.pub', publicKey)
    this.#write('sa.key', key)
    return 'made'
  }

  /** Returns a CA's certificate and key. Throws CertificateMissing if either is missing, as the key of an external CA is. */
  authority(name: CaSpec['name']): KeyPair {
    const { file } = specOf(name)
    const [cert, key] = [this.#read(`${file}.crt`), this.#read(`${file}.key`)]
    if (cert !== undefined && key !== undefined) return { cert, key }
    const missing = cert === undefined ? `${file}.crt` : `${file}.key`
    throw new QuorateError('CertificateMissing', `${this.path(missing)} does not exist`, {
      remedy:
        cert === undefined
          ? `Run "quorate init phase certs ${name}" to generate it.`
          : 'If you use an external CA, run "quorate certs generate-csr", have the CA sign the requests, and copy the certificates to this host.',
    })
  }

  isExternal(name: CaSpec['name']): boolean {
    const { file } = specOf(name)
    return this.#read(`${file}.crt`) !== undefined && this.#read(`${file}.key`) === undefined
  }

  /** Returns undefined if the file does not exist. Throws CertificateUnusable if it is not a certificate. */
  certificateOf(file: string): X509Certificate | undefined {
    return this.#read(`${file}.crt`) === undefined ? undefined : this.#certificate(`${file}.crt`)
  }

  /** Returns the certificate of a CA, which may be external. Throws CertificateMissing. */
  pemOf(name: CaSpec['name']): string {
    return this.#read(`${specOf(name).file}.crt`) ?? this.authority(name).cert
  }

  path(file: string): string {
    return join(this.#cluster.certificatesDir, file)
  }

  /** Checks that an existing certificate has not expired, is signed by its CA and has the required SANs. */
  #assertValid(spec: LeafSpec, owner: CertificateOwner): void {
    const certificate = this.#certificate(`${spec.file}.crt`)
    if (this.#read(`${spec.file}.key`) === undefined) throw this.#unusable(`${spec.file}.key`, 'is missing, but its certificate exists')
    const authority = this.#certificate(`${specOf(spec.authority).file}.crt`)
    if (!certificate.checkIssued(authority) || !certificate.verify(authority.publicKey))
      throw this.#unusable(`${spec.file}.crt`, `is not signed by ${this.path(`${specOf(spec.authority).file}.crt`)}`)
    if (Date.parse(certificate.validTo) <= this.#nowMs) throw this.#unusable(`${spec.file}.crt`, `expired on ${certificate.validTo}`)
    const { dnsNames = [], ipAddresses = [] } = spec.leaf(owner)
    const lacking = [...dnsNames.filter((name) => !certificate.checkHost(name)), ...ipAddresses.filter((ip) => !certificate.checkIP(ip))]
    if (lacking.length > 0) throw this.#unusable(`${spec.file}.crt`, `is not valid for ${lacking.join(', ')}`)
  }

  #certificate(file: string): X509Certificate {
    try {
      return new X509Certificate(this.#read(file) ?? '')
    } catch (error) {
      throw this.#unusable(file, `is not a valid certificate: ${(error as Error).message}`)
    }
  }

  #read(file: string): string | undefined {
    return this.#files.read(this.path(file))
  }

  #write(file: string, text: string): void {
    this.#files.write(this.path(file), text)
  }

  #unusable(file: string, what: string): QuorateError {
    return new QuorateError('CertificateUnusable', `${this.path(file)} ${what}`, {
      remedy: 'Replace the file, or remove both the certificate and its key so that Quorate generates new ones.',
    })
  }
}

export function specOf(name: CaSpec['name']): CaSpec {
  return caSpecs.find((spec) => spec.name === name) as CaSpec
}

function days(period: string): number {
  return (parseDurationMs(period) ?? 0) / dayMs
}
