/**
 * The serving certificate of a component that is started without one: NAME.crt and NAME.key in --cert-dir. If they do not exist, they
 * are generated. The certificate file includes its CA, so that clients can use it as their trust bundle.
 */
import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { writeFileAtomically } from '../../base/node/files.js'
import { QuorateError } from '../../base/errors.js'
import { readTextFileIfPresent } from '../../base/node/text-file.js'
import { createCa, createLeaf, type KeyPair, type LeafOptions } from '../../pki/certificates.js'
import type { KeyAlgorithm } from '../../pki/key-pool.js'

export interface OwnCertificate {
  /** The host path of --cert-dir. If it is empty, the certificate is not saved. */
  readonly directory: string
  /** The base name of both files, as upstream has it. */
  readonly name: string
  readonly names: Pick<LeafOptions, 'commonName' | 'dnsNames' | 'ipAddresses'>
  /** The algorithm of a new key. Defaults to ECDSA-P256. */
  readonly algorithm?: KeyAlgorithm
  readonly nowMs: number
}

/** Loads or generates the pair. Throws a QuorateError if only one file exists or if file access fails. */
export async function ownCertificate({ directory, name, names, algorithm = 'ECDSA-P256', nowMs }: OwnCertificate): Promise<KeyPair> {
  const [certFile, keyFile] = ['crt', 'key'].map((ending) => join(directory, `${name}.${ending}`)) as [string, string]
  if (directory !== '' && (existsSync(certFile) || existsSync(keyFile))) {
    const [cert, key] = [readTextFileIfPresent(certFile), readTextFileIfPresent(keyFile)]
    if (cert !== undefined && key !== undefined) return { cert, key }
    throw new QuorateError('CertificateIncomplete', `cannot load the serving certificate: only one of ${certFile} and ${keyFile} exists`, {
      remedy: 'Restore the missing file, or delete the other one to generate a new pair.',
    })
  }
  const ca = await createCa(`${names.commonName.slice(0, 50)}-ca`, { nowMs })
  const { cert, key } = await createLeaf(ca, { ...names, usages: ['server'], keys: algorithm, nowMs })
  const bundle = `${cert.trimEnd()}\n${ca.cert}`
  if (directory !== '') {
    writeFileAtomically(keyFile, key)
    writeFileAtomically(certFile, bundle, { mode: 0o644 })
  }
  return { cert: bundle, key }
}
