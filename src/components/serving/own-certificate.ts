/**
 * The serving certificate of a component that is given none: the pair NAME.crt and NAME.key of --cert-dir. Without one there it is made
 * and kept, with the authority that signed it, so that clients can be given the file to trust.
 */
import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { writeFileWhole } from '../../base/node/files.js'
import { QuorateError } from '../../base/errors.js'
import { readTextFileIfPresent } from '../../base/node/text-file.js'
import { createAuthority, createLeaf, type KeyPair, type LeafOptions } from '../../pki/certificates.js'

export interface OwnCertificate {
  /** --cert-dir as a path of this machine; '': a new one each time, kept nowhere. */
  readonly directory: string
  /** Upstream's name of the pair. */
  readonly name: string
  readonly names: Pick<LeafOptions, 'commonName' | 'dnsNames' | 'ipAddresses'>
  readonly nowMs: number
}

/** Throws QuorateError when only one of the two files is there, or they cannot be read or written. */
export async function ownCertificate({ directory, name, names, nowMs }: OwnCertificate): Promise<KeyPair> {
  const [certFile, keyFile] = ['crt', 'key'].map((ending) => join(directory, `${name}.${ending}`)) as [string, string]
  if (directory !== '' && (existsSync(certFile) || existsSync(keyFile))) {
    const [cert, key] = [readTextFileIfPresent(certFile), readTextFileIfPresent(keyFile)]
    if (cert !== undefined && key !== undefined) return { cert, key }
    throw new QuorateError('CertificateIncomplete', `${certFile} and ${keyFile} belong together, and one of them is not there`, {
      remedy: 'Bring the other one back, or remove both: new ones are made then.',
    })
  }
  const authority = await createAuthority(`${names.commonName.slice(0, 50)}-ca`, { nowMs })
  const { cert, key } = await createLeaf(authority, { ...names, usages: ['server'], nowMs })
  const bundle = `${cert.trimEnd()}\n${authority.cert}`
  if (directory !== '') {
    writeFileWhole(keyFile, key)
    writeFileWhole(certFile, bundle, { mode: 0o644 })
  }
  return { cert: bundle, key }
}
