/**
 * Renews the certificates of a cluster that are expired or close to it. Only certificates that one of the cluster's CAs signed are
 * renewed: a file that is missing, unreadable or from another CA may be a fault that the user is practicing on.
 */
import type { X509Certificate } from 'node:crypto'
import { join } from 'node:path'
import { dayMs } from '../../../../base/duration.js'
import { QuorateError } from '../../../../base/errors.js'
import { readIfPresent, writeFileAtomically } from '../../../../base/node/files.js'
import { type Warning, warning } from '../../../../base/warning.js'
import { keyPairError } from '../../../../pki/key-pair.js'
import { hasShortLifetime, reissue } from '../../../../pki/reissue.js'
import { commandOn, type LocalContext } from '../../../context.js'
import { stopProcesses } from '../down.js'
import type { ProcessCluster } from '../process-cluster.js'
import { adminUser, type CertificateFile, certificateFiles, certificatesIn, parseCertificate, readOrEmpty } from './certificate-files.js'
import { refreshMergedContexts } from '../../../api/merged-contexts.js'

const renewWithinDays = 30
const warnOfCaWithinDays = 90
const caNames = ['ca', 'front-proxy-ca', 'etcd/ca']

type ClusterFiles = Pick<ProcessCluster, 'state' | 'paths'>

interface Ca {
  /** The path of its files without the extension. */
  readonly path: string
  readonly certificate: X509Certificate
}

export interface DueCertificate extends CertificateFile {
  /** False if the certificate is still valid. */
  readonly isInvalid: boolean
  /** True if its lifetime is shorter than Quorate's, so a user has replaced it on purpose. */
  readonly isReplaced: boolean
  /** Returns the file's text with a renewed certificate. Throws QuorateError if the CA's key cannot be used. */
  renewedText(): string
}

export interface Renewal {
  /** The files that were rewritten. */
  readonly renewed: readonly string[]
  /** The processes that were stopped, because they had loaded one of the old certificates. */
  readonly stopped: readonly string[]
  readonly warnings: readonly Warning[]
}

/** Renews everything that is due, in the merged kubeconfigs too. The caller holds the cluster's lock and starts the stopped processes. */
export async function renewCertificates(context: LocalContext, cluster: ProcessCluster): Promise<Renewal> {
  const nowMs = context.clock.now()
  const caWarnings = checkCas(cluster, nowMs)
  const due = dueCertificates(cluster, nowMs)
  const stopped = await replaceCertificates(cluster, due)
  const cas = readCas(cluster)
  const merged = await refreshMergedContexts(context, cluster, (text) =>
    certificatesIn(text, adminUser).some(({ certificate }) => renewerOf(certificate, cas, nowMs)),
  )
  return { renewed: [...due.map(({ path }) => path), ...merged.refreshed], stopped, warnings: [...caWarnings, ...merged.warnings] }
}

/**
 * Stops the processes that use the certificates, then replaces the files, and returns the names of the stopped processes. In this
 * order an interruption never leaves a process running with a certificate that the next command takes for renewed.
 */
export async function replaceCertificates(cluster: ProcessCluster, due: readonly DueCertificate[]): Promise<string[]> {
  const files = due.map((each) => ({ path: each.path, text: each.renewedText() }))
  const stopped = await stopProcesses(cluster, (name) => due.some(({ process }) => process === name))
  for (const { path, text } of files) writeFileAtomically(path, text, { durable: true })
  return stopped
}

/** Returns the certificates that are expired, expire within 30 days, or were issued while the clock was ahead. */
export function dueCertificates(cluster: ClusterFiles, nowMs: number): DueCertificate[] {
  const cas = readCas(cluster)
  return certificateFiles(cluster).flatMap((file): DueCertificate[] => {
    for (const { certificate, replacedBy } of certificatesIn(readOrEmpty(file.path), file.user)) {
      const ca = renewerOf(certificate, cas, nowMs)
      if (!ca) continue
      const isReplaced = hasShortLifetime(certificate)
      return [{ ...file, isInvalid: !isValid(certificate, nowMs), isReplaced, renewedText: () => replacedBy(sign(certificate, ca, nowMs)) }]
    }
    return []
  })
}

/** Throws QuorateError if a CA is not valid now. Returns a warning if one expires within 90 days. */
export function checkCas(cluster: ClusterFiles, nowMs: number): Warning[] {
  const { name, store } = cluster.state
  const cas = readCas(cluster).toSorted((a, b) => endOf(a.certificate) - endOf(b.certificate))
  const early = cas.find(({ certificate }) => nowMs < startOf(certificate))
  if (early)
    throw new QuorateError('CaNotValid', `the CA certificate ${early.path}.crt is not valid before ${iso(startOf(early.certificate))}`, {
      remedy: `This machine's clock shows ${iso(nowMs)}. Correct the clock, then try again.`,
    })
  const [first] = cas
  if (!first || endOf(first.certificate) - nowMs > warnOfCaWithinDays * dayMs) return []
  const end = iso(endOf(first.certificate))
  const recreate = `recreate the cluster with \`quorate delete ${name}\` and \`quorate up ${name}\``
  if (nowMs < endOf(first.certificate)) {
    const text = `The CA certificate ${first.path}.crt expires on ${end} and cannot be renewed. Back up your data and ${recreate} before then.`
    return [warning(text, { changesNoResult: 'the CA is still valid' })]
  }
  const backup =
    store === 'embedded'
      ? `save the data with \`${commandOn(name, 'start store')}\` and \`${commandOn(name, 'etcd snapshot save FILE')}\``
      : `copy ${cluster.paths.dir} to keep the data`
  throw new QuorateError('CaNotValid', `the CA certificate ${first.path}.crt expired on ${end}, and Quorate cannot renew a CA`, {
    remedy: `Check this machine's clock, which shows ${iso(nowMs)}. If it is right, ${backup}, then ${recreate}.`,
  })
}

/** Returns the sentence that reports a renewal. */
export function renewalMessage(count: number): string {
  return `Renewed ${count} expired or expiring ${count === 1 ? 'certificate' : 'certificates'}`
}

/** Returns the CA that is to renew a certificate, or undefined if the certificate stays as it is. */
function renewerOf(certificate: X509Certificate, cas: readonly Ca[], nowMs: number): Ca | undefined {
  if (isValid(certificate, nowMs) && endOf(certificate) - nowMs > renewWithinDays * dayMs) return undefined
  const ca = cas.find((each) => certificate.verify(each.certificate.publicKey))
  // A certificate cannot outlive its CA, so renewing this one would gain nothing.
  if (ca && isValid(certificate, nowMs) && endOf(certificate) >= endOf(ca.certificate)) return undefined
  return ca
}

function sign(certificate: X509Certificate, ca: Ca, nowMs: number): string {
  const cert = ca.certificate.toString()
  const key = readIfPresent(`${ca.path}.key`)
  const problem = key === undefined ? 'the file does not exist' : keyPairError(cert, key)
  if (key === undefined || problem !== undefined)
    throw new QuorateError('CaKeyUnusable', `certificates need renewal, but the CA key ${ca.path}.key cannot be used: ${problem}`, {
      remedy: 'Restore the file from etc/kubernetes/pki of a control plane node, then try again.',
    })
  return reissue(certificate, { cert, key }, nowMs)
}

function readCas({ paths }: ClusterFiles): Ca[] {
  return caNames.flatMap((name) => {
    const path = join(paths.pki, name)
    const certificate = parseCertificate(readOrEmpty(`${path}.crt`))
    return certificate ? [{ path, certificate }] : []
  })
}

const startOf = ({ validFrom }: X509Certificate): number => Date.parse(validFrom)
const endOf = ({ validTo }: X509Certificate): number => Date.parse(validTo)
const isValid = (certificate: X509Certificate, nowMs: number): boolean => startOf(certificate) <= nowMs && nowMs < endOf(certificate)
const iso = (ms: number): string => `${new Date(ms).toISOString().slice(0, 19)}Z`
