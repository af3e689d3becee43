/**
 * Decides which certificates to renew, and signs them. It writes nothing.
 *
 * A renewed certificate is valid whenever the old one was. A clock that is wrong in either direction can therefore never replace a good
 * certificate with one that is invalid at the right time.
 */
import { X509Certificate } from 'node:crypto'
import { join } from 'node:path'
import { timestamp } from '../../../base/clock.js'
import { pemCertificates } from '../../../base/pem.js'
import type { KeyPair } from '../../../pki/certificates.js'
import { keyPairError } from '../../../pki/key-pair.js'
import { isValidAt, lifetimeOf } from '../../../pki/key-pair-store.js'
import { backdateMs, reissue } from '../../../pki/reissue.js'
import type { NodeFiles } from '../../machine/node-files.js'
import { specOf } from '../directory.js'
import { type Credential, readCredentials } from './credentials.js'

export interface RenewalSettings {
  readonly certificatesDir: string
  /** The cluster's certificateValidityPeriod. */
  readonly validityMs: number
}

export interface Renewal {
  readonly credential: Credential
  readonly pem: string
}

export interface RenewalPlan {
  readonly renewals: readonly Renewal[]
  /** Whether a certificate is too close to its end to wait for other nodes. */
  readonly isUrgent: boolean
  /** One message for each reason why certificates cannot be renewed. */
  readonly problems: readonly string[]
  readonly shortestLifetimeMs: number
}

/** Shares of a certificate's lifetime that remain. */
const dueShare = 1 / 2
const urgentShare = 1 / 4
/** Until here, a certificate is left to the program that normally renews it. A kubelet does so before its last tenth. */
const overdueShare = 1 / 12

export function planRenewal(files: NodeFiles, settings: RenewalSettings, nowMs: number): RenewalPlan {
  const { credentials, unreadable } = readCredentials(files, settings.certificatesDir, nowMs)
  const renewals: Renewal[] = []
  const problems = new Set(unreadable)
  for (const credential of credentials) {
    const outcome = renewIfDue(credential, files, settings, nowMs)
    if (outcome && 'problem' in outcome) problems.add(outcome.problem)
    else if (outcome) renewals.push(outcome)
  }
  return {
    renewals,
    isUrgent: renewals.some(({ credential }) => remainingShare(credential, settings, nowMs) < urgentShare),
    problems: [...problems],
    shortestLifetimeMs: Math.min(settings.validityMs, ...credentials.map((each) => lifetimeMs(each, settings))),
  }
}

/** A renewed certificate keeps its first start date, so its own dates overstate its lifetime. */
function lifetimeMs({ certificate }: Credential, { validityMs }: RenewalSettings): number {
  return Math.min(validityMs, Date.parse(certificate.validTo) - Date.parse(certificate.validFrom))
}

/** Returns 0 for a certificate that has expired or is not valid yet. */
function remainingShare(credential: Credential, settings: RenewalSettings, nowMs: number): number {
  const { certificate } = credential
  return isValidAt(certificate.toString(), nowMs) ? (Date.parse(certificate.validTo) - nowMs) / lifetimeMs(credential, settings) : 0
}

function renewIfDue(
  credential: Credential,
  files: NodeFiles,
  settings: RenewalSettings,
  nowMs: number,
): Renewal | { readonly problem: string } | undefined {
  const { certificate, path, kind, authority } = credential
  const share = remainingShare(credential, settings, nowMs)
  if (share >= (kind === 'kubelet' ? overdueShare : dueShare)) return undefined
  const old = lifetimeOf(certificate.toString())
  const caPath = join(settings.certificatesDir, specOf(authority).file)
  const ca = issuerOf(certificate, files, caPath)
  if (!ca) {
    const problem = `${path} is valid until ${timestamp(old.toMs)}, and ${caPath}.key is missing or is not the key of the CA that signed it. Issue a new certificate where that key is stored, or finish the CA rotation`
    return share < overdueShare ? { problem } : undefined
  }
  const caDates = lifetimeOf(ca.cert)
  if (!isValidAt(ca.cert, nowMs))
    return {
      problem: `the CA ${caPath}.crt is valid from ${timestamp(caDates.fromMs)} to ${timestamp(caDates.toMs)}, but this host's clock shows ${timestamp(nowMs)}. Correct the clock. If it is right, replace the CA`,
    }
  if (share > 0 && old.toMs >= caDates.toMs)
    return { problem: `the CA ${caPath}.crt expires at ${timestamp(caDates.toMs)}, and no certificate can outlast it. Rotate the CA` }
  const dates = { notBeforeMs: Math.min(old.fromMs, nowMs - backdateMs), notAfterMs: Math.max(old.toMs, nowMs + settings.validityMs) }
  return { credential, pem: reissue(certificate, ca, nowMs, dates) }
}

/** Returns the CA that signed a certificate, if this host has its key. A renewal never changes the CA, so it is safe during a rotation. */
function issuerOf(certificate: X509Certificate, files: NodeFiles, caPath: string): KeyPair | undefined {
  const key = files.read(`${caPath}.key`) ?? ''
  const [cert] = pemCertificates(files.read(`${caPath}.crt`) ?? '')
    .filter((pem) => keyPairError(pem, key) === undefined && certificate.verify(new X509Certificate(pem).publicKey))
    .toSorted((a, b) => lifetimeOf(b).toMs - lifetimeOf(a).toMs)
  return cert === undefined ? undefined : { cert, key }
}
