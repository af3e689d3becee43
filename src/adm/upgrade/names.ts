/** Decides which names (SANs) the serving certificates of a control plane node have after an upgrade. */
import { formatIp, parseIp } from '../../api/ip.js'
import { QuorateError } from '../../base/errors.js'
import { readCertificateNames } from '../../pki/certificate-names.js'
import type { LeafOptions } from '../../pki/certificates.js'
import type { CertificateDirectory } from '../certs/directory.js'
import { type CertificateOwner, isOwn, type LeafSpec, leaves } from '../certs/specs.js'
import type { ClusterConfiguration } from '../config/types.js'

export interface NameChange {
  readonly spec: LeafSpec
  /** The subject and names of the new certificate. */
  readonly leaf: Partial<LeafOptions>
  readonly added: readonly string[]
  /** The names that the previous configuration had, and this one does not. */
  readonly removed: readonly string[]
  /** The names that only the certificate has. */
  readonly kept: readonly string[]
}

/** Returns an entry for each serving certificate. Throws QuorateError CertificateMissing if one must change and its CA is external. */
export function nameChanges(directory: CertificateDirectory, owner: CertificateOwner, previous: ClusterConfiguration): NameChange[] {
  return leaves.flatMap((spec) => {
    const wanted = namesOf(spec.leaf(owner))
    const certificate = wanted.length > 0 && isOwn(spec.authority, owner.cluster) ? directory.certificateOf(spec.file) : undefined
    if (!certificate) return []
    const subject = readCertificateNames(certificate)
    const present = namesOf(subject)
    const configured = namesOf(spec.leaf({ ...owner, cluster: previous }))
    const added = wanted.filter((name) => !present.includes(name) && !certificate.checkHost(name))
    const removed = present.filter((name) => !wanted.includes(name) && configured.includes(name))
    const kept = present.filter((name) => !wanted.includes(name) && !configured.includes(name))
    const names = [...wanted, ...kept]
    const leaf = {
      commonName: subject.commonName,
      dnsNames: names.filter((name) => !parseIp(name)),
      ipAddresses: names.filter((name) => parseIp(name)),
    }
    const change = { spec, leaf, added, removed, kept }
    if (isChanged(change) && directory.isExternal(spec.authority))
      throw new QuorateError(
        'CertificateMissing',
        `cannot change the names of ${directory.path(spec.file)}.crt (${[...added, ...removed].join(', ')}): its CA's key is not on this host`,
        { remedy: `Have your CA sign a certificate for ${names.join(', ')}, replace the file, and run the command again.` },
      )
    return [change]
  })
}

export function isChanged({ added, removed }: NameChange): boolean {
  return added.length > 0 || removed.length > 0
}

/** Returns the DNS names and addresses in canonical form. */
export function namesOf({ dnsNames = [], ipAddresses = [] }: Pick<LeafOptions, 'dnsNames' | 'ipAddresses'>): string[] {
  return [...new Set([...dnsNames, ...ipAddresses].map(canonical))]
}

function canonical(name: string): string {
  const ip = parseIp(name)
  return ip ? formatIp(ip) : name.toLowerCase()
}
