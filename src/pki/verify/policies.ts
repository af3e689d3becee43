/**
 * Checks the certificate policies of a chain (RFC 5280, section 6.1). Kubernetes asks for no particular policy, so it matters only whether
 * any policy remains. The last level of the RFC's tree decides that, and no other level is kept.
 */
import { oid } from '../der.js'
import type { Certificate, PolicyRules } from './certificate.js'

const anyPolicy = Buffer.from(oid('2.5.29.32.0')).toString('hex')

/** Reports whether the chain, from the leaf to the root, has a policy if one of its certificates requires that. */
export function hasValidPolicies(chain: readonly Certificate[]): boolean {
  const [leaf, ...intermediates] = chain.slice(0, -1)
  if (!leaf) return true
  let expected: ReadonlySet<string> = new Set([anyPolicy])
  // Each counts the certificates that may follow before its restriction applies.
  let untilRequired = Number.POSITIVE_INFINITY
  let untilNoMapping = Number.POSITIVE_INFINITY
  let untilNoAnyPolicy = Number.POSITIVE_INFINITY
  for (const { subject, issuer, policyRules: rules } of intermediates.toReversed()) {
    const isSelfIssued = subject === issuer
    const valid = validPolicies(expected, rules, untilNoAnyPolicy > 0 || isSelfIssued)
    if (rules.mappings.some(({ from, to }) => from === anyPolicy || to === anyPolicy)) return false
    expected = afterMappings(valid, rules, untilNoMapping > 0)
    const step = isSelfIssued ? 0 : 1
    untilRequired = Math.min(untilRequired - step, rules.requireExplicitPolicy)
    untilNoMapping = Math.min(untilNoMapping - step, rules.inhibitPolicyMapping)
    untilNoAnyPolicy = Math.min(untilNoAnyPolicy - step, rules.inhibitAnyPolicy)
  }
  const isRequired = untilRequired <= 1 || leaf.policyRules.requireExplicitPolicy === 0
  return !isRequired || validPolicies(expected, leaf.policyRules, untilNoAnyPolicy > 0).size > 0
}

/** Returns the policies of a certificate that its issuers allow. */
function validPolicies(expected: ReadonlySet<string>, { policies }: PolicyRules, allowsAnyPolicy: boolean): Set<string> {
  const named = policies.filter((policy) => policy !== anyPolicy && (expected.has(policy) || expected.has(anyPolicy)))
  return new Set(allowsAnyPolicy && policies.includes(anyPolicy) ? [...named, ...expected] : named)
}

/** Returns the policies that the next certificate may have. A mapping that is not allowed only removes its policy. */
function afterMappings(valid: ReadonlySet<string>, { mappings }: PolicyRules, allowsMapping: boolean): Set<string> {
  const mapped = new Set(mappings.map(({ from }) => from))
  const targets = allowsMapping ? mappings.filter(({ from }) => valid.has(from) || valid.has(anyPolicy)).map(({ to }) => to) : []
  return new Set([...[...valid].filter((policy) => !mapped.has(policy)), ...targets])
}
