/**
 * Verifies a certificate by the rules of Go's crypto/x509, and with its messages, so that a certificate works here if and only if it works
 * with Kubernetes. OpenSSL's rules differ. For example, it takes a certificate that has its CA's subject for a self-signed one.
 *
 * As in Go, revocation is not checked.
 */
import { oids } from '../certificates.js'
import { hasOid } from '../der-reader.js'
import type { Certificate } from './certificate.js'
import { constraintProblem, hostProblem } from './names.js'
import { hasValidPolicies } from './policies.js'

export interface VerifyOptions {
  /** The trusted certificates. They do not have to be self-signed, and can include the leaf itself. */
  readonly roots: readonly Certificate[]
  /** Untrusted certificates that may link the leaf to a root, in any order. */
  readonly intermediates: readonly Certificate[]
  readonly usage: 'server' | 'client'
  /** The DNS name or IP address that the leaf must have. */
  readonly host?: string
  readonly nowMs: number
}

/** The chain from the leaf to a root, or the reason why there is none. */
export type Verification = { readonly chain: Chain } | { readonly problem: string }

type Chain = readonly Certificate[]

/** Limits the work that a peer can cause with certificates that all sign each other. */
const signatureChecksMax = 100
const anyUsageId = '2.5.29.37.0'
// words-ok: Go's x509 package returns this message.
const unknownCa = 'certificate signed by unknown authority'

/** Searches for a valid chain from the leaf to one of the roots. */
export function verifyCertificate(leaf: Certificate, options: VerifyOptions): Verification {
  const { roots, host, nowMs, usage } = options
  const leafProblem = validityProblem(leaf, nowMs) ?? (host === undefined ? undefined : hostProblem(leaf, host))
  if (leafProblem) return { problem: `x509: ${leafProblem}` }
  const isRoot = roots.some(({ x509 }) => x509.raw.equals(leaf.x509.raw))
  let problem = unknownCa
  for (const chain of isRoot ? [[leaf]] : signedChains(leaf, options)) {
    const found = issuersProblem(chain, nowMs) ?? usageProblem(chain, usage) ?? namesProblem(chain) ?? policiesProblem(chain)
    if (!found) return { chain }
    problem = found
  }
  return { problem: `x509: ${problem}` }
}

/** Yields the chains from the leaf to a root in which a CA has signed each certificate. */
function signedChains(leaf: Certificate, { roots, intermediates }: VerifyOptions): Iterable<Chain> {
  let checksLeft = signatureChecksMax
  function* extend(chain: Chain, last: Certificate): Generator<Chain> {
    const isIssuer = (parent: Certificate): boolean =>
      parent.subject === last.issuer && !chain.includes(parent) && checksLeft-- > 0 && maySign(parent) && isSignedBy(last, parent)
    for (const root of roots) if (isIssuer(root)) yield [...chain, root]
    for (const next of intermediates) if (isIssuer(next)) yield* extend([...chain, next], next)
  }
  return extend([leaf], leaf)
}

function maySign({ basicConstraints, isVersion3, allowsSigning }: Certificate): boolean {
  return basicConstraints ? basicConstraints.isCa && allowsSigning : !isVersion3
}

function issuersProblem([, ...issuers]: Chain, nowMs: number): string | undefined {
  for (const [intermediatesBelow, issuer] of issuers.entries()) {
    const problem = validityProblem(issuer, nowMs)
    if (problem) return problem
    const { basicConstraints } = issuer
    // A certificate of version 1 cannot declare that it is a CA, so it can be only a root.
    if (!basicConstraints && issuer !== issuers.at(-1)) return 'certificate is not authorized to sign other certificates'
    if (basicConstraints && intermediatesBelow > basicConstraints.intermediatesMax)
      return 'too many intermediates for path length constraint'
  }
  return undefined
}

function isSignedBy({ x509, hasWeakSignature }: Certificate, parent: Certificate): boolean {
  try {
    return !hasWeakSignature && x509.verify(parent.x509.publicKey)
  } catch {
    // OpenSSL does not know the type of the parent's key.
    return false
  }
}

function validityProblem({ hasUnhandledExtension, notBeforeMs, notAfterMs }: Certificate, nowMs: number): string | undefined {
  if (hasUnhandledExtension) return 'unhandled critical extension'
  if (nowMs >= notBeforeMs && nowMs <= notAfterMs) return undefined
  const limit = nowMs < notBeforeMs ? `before ${timeText(notBeforeMs)}` : `after ${timeText(notAfterMs)}`
  return `certificate has expired or is not yet valid: current time ${timeText(nowMs)} is ${limit}`
}

function timeText(ms: number): string {
  return Number.isNaN(ms) ? 'an invalid time' : new Date(ms).toISOString().replace(/\.\d+/, '')
}

/** A CA's extended key usages also limit the certificates that it issues. */
function usageProblem(chain: Chain, usage: VerifyOptions['usage']): string | undefined {
  const allowsUsage = ({ extendedUsages }: Certificate): boolean =>
    extendedUsages.length === 0 || extendedUsages.some((id) => hasOid(id, oids[usage]) || hasOid(id, anyUsageId))
  return chain.every(allowsUsage) ? undefined : 'certificate specifies an incompatible key usage'
}

function namesProblem(chain: Chain): string | undefined {
  for (const [at, { nameConstraints }] of chain.entries()) {
    if (!nameConstraints) continue
    for (const issued of chain.slice(0, at)) {
      const problem = constraintProblem(issued, nameConstraints)
      if (problem) return `a root or intermediate certificate is not authorized to sign for this name: ${problem}`
    }
  }
  return undefined
}

function policiesProblem(chain: Chain): string | undefined {
  return hasValidPolicies(chain) ? undefined : 'no valid chains built: all candidate chains have invalid policies'
}
