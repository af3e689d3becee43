/**
 * Renews the certificates of a saved lab that have aged since. A certificate stays as it is if it was already invalid, has a short lifetime
 * or is from an unknown CA, because it may be a fault to practice on. Pure.
 */
import { X509Certificate } from 'node:crypto'
import { QuorateError } from '../../../../base/errors.js'
import { pemCertificates } from '../../../../base/pem.js'
import type { KeyPair } from '../../../../pki/certificates.js'
import { keyPairError } from '../../../../pki/key-pair.js'
import { hasShortLifetime, reissue } from '../../../../pki/reissue.js'
import { fieldValues } from '../../../api/kubeconfig-fields.js'
import type { DiskFile } from '../driver.js'

/** The directories and files of a host that have the cluster's certificates. */
export const certificatePaths: readonly string[] = [
  '/etc/kubernetes',
  '/var/lib/kubelet/pki',
  '/var/lib/kube-proxy',
  '/root/etcd-cluster',
  '/root/.kube/config',
  '/home/*/.kube/config',
]

const renewWithinMs = 30 * 24 * 3_600_000

interface Ca extends KeyPair {
  readonly certificate: X509Certificate
}

/** Returns a function that renews the certificates in a file's text. `files` are those of all hosts, because a worker has no CA key. */
export function certificateRenewer(files: readonly DiskFile[], savedAtMs: number, nowMs: number): (text: string) => string {
  const cas = casIn(files)
  const renewed = (pem: string): string => {
    const certificate = parse(pem)
    if (!certificate || certificate.ca || hasShortLifetime(certificate) || !hasAged(certificate, savedAtMs, nowMs)) return pem
    const ca = cas.find((each) => certificate.verify(each.certificate.publicKey))
    if (ca && Date.parse(ca.certificate.validTo) < nowMs)
      throw new QuorateError('CaNotValid', `the CA of the saved cluster expired on ${ca.certificate.validTo}, and cannot be renewed`, {
        remedy: "Check this machine's clock. If it is right, create and prepare a new cluster.",
      })
    return ca ? reissue(certificate, ca, nowMs) : pem
  }
  const inPem = (text: string): string => pemCertificates(text).reduce((all, pem) => all.replace(pem.trim(), renewed(pem).trim()), text)
  const inBase64 = (data: string): string => {
    const pem = Buffer.from(data, 'base64').toString()
    const current = inPem(pem)
    return current === pem ? data : Buffer.from(current).toString('base64')
  }
  return (text) => {
    const embedded = text.includes('client-certificate-data') ? fieldValues(text, 'client-certificate-data') : []
    return embedded.reduce((all, data) => all.replace(data, inBase64(data)), inPem(text))
  }
}

function hasAged({ validFrom, validTo }: X509Certificate, savedAtMs: number, nowMs: number): boolean {
  const wasValid = Date.parse(validFrom) <= savedAtMs && savedAtMs < Date.parse(validTo)
  return wasValid && Date.parse(validTo) - nowMs < renewWithinMs
}

function casIn(files: readonly DiskFile[]): Ca[] {
  return files.flatMap(({ path, text: key }) => {
    if (!path.endsWith('ca.key')) return []
    const cert = files.find((file) => file.path === path.replace(/key$/, 'crt') && keyPairError(file.text, key) === undefined)?.text
    const certificate = cert && parse(cert)
    return certificate ? { cert, key, certificate } : []
  })
}

function parse(pem: string): X509Certificate | undefined {
  try {
    return new X509Certificate(pem)
  } catch {
    return undefined
  }
}
