/** NetworkPolicies (networking.k8s.io/v1). */
import type { IPBlock, NetworkPolicy, NetworkPolicyPeer, NetworkPolicyPort } from '../../types/networking-v1.js'
import { parseCidr } from '../../ip.js'
import { protocols } from '../core/container-parts.js'
import type { FieldErrors } from '../field-errors.js'
import type { KindRules } from '../kind-rules.js'
import { isPort, mustBeCidr, mustBePortOrName } from '../names.js'
import { rangeWarnings } from '../warnings.js'
import { hasInvalidValues, validateLabelSelector, type SelectorOptions } from '../selectors.js'

const types = new Set(['Egress', 'Ingress'])

interface PolicyOptions extends SelectorOptions {
  /** The old object's CIDRs, which are accepted even if they are invalid. */
  readonly ranges?: ReadonlySet<string>
}

function validatePolicy(errors: FieldErrors, { spec }: NetworkPolicy, old?: NetworkPolicy): void {
  const { podSelector, ingress = [], egress = [], policyTypes = [] } = spec ?? {}
  const ranges = new Set(blocksOf(old).flatMap(({ cidr, except = [] }) => [cidr, ...except]))
  const options = { ranges, ...(hasOdd(old) ? { anyValue: true } : {}) }
  validateLabelSelector(errors, 'spec.podSelector', podSelector, options)
  for (const [i, { ports = [], from = [] }] of ingress.entries()) {
    for (const [j, port] of ports.entries()) validatePort(errors, `spec.ingress[${i}].ports[${j}]`, port)
    for (const [j, peer] of from.entries()) validatePeer(errors, `spec.ingress[${i}].from[${j}]`, peer, options)
  }
  for (const [i, { ports = [], to = [] }] of egress.entries()) {
    for (const [j, port] of ports.entries()) validatePort(errors, `spec.egress[${i}].ports[${j}]`, port)
    for (const [j, peer] of to.entries()) validatePeer(errors, `spec.egress[${i}].to[${j}]`, peer, options)
  }
  if (policyTypes.length > types.size) return errors.invalid('spec.policyTypes', policyTypes, 'may not specify more than two policyTypes')
  for (const [i, type] of policyTypes.entries()) if (!types.has(type)) errors.notSupported(`spec.policyTypes[${i}]`, type, types)
}

const peersOf = (policy: NetworkPolicy | undefined) => [
  ...(policy?.spec?.ingress ?? []).flatMap(({ from }) => from ?? []),
  ...(policy?.spec?.egress ?? []).flatMap(({ to }) => to ?? []),
]
const blocksOf = (policy: NetworkPolicy | undefined) => peersOf(policy).flatMap(({ ipBlock }) => (ipBlock ? [ipBlock] : []))

function hasOdd(policy: NetworkPolicy | undefined): boolean {
  const hasOddSelector = (peer: NetworkPolicyPeer) => hasInvalidValues(peer.podSelector) || hasInvalidValues(peer.namespaceSelector)
  return hasInvalidValues(policy?.spec?.podSelector) || peersOf(policy).some(hasOddSelector)
}

function validatePort(errors: FieldErrors, path: string, { protocol, port, endPort }: NetworkPolicyPort): void {
  if (protocol !== undefined) errors.optionalWord(`${path}.protocol`, protocol, protocols)
  const misplaced = port === undefined ? 'not specified' : typeof port === 'number' ? undefined : 'non-numeric'
  if (endPort !== undefined && misplaced) errors.invalid(`${path}.endPort`, endPort, `may not be specified when \`port\` is ${misplaced}`)
  if (port !== undefined) mustBePortOrName(errors, `${path}.port`, port)
  if (endPort === undefined || typeof port !== 'number') return
  if (endPort < port) errors.invalid(`${path}.endPort`, port, 'must be greater than or equal to `port`')
  if (!isPort(endPort)) errors.invalid(`${path}.endPort`, endPort, 'must be between 1 and 65535, inclusive')
}

function validatePeer(errors: FieldErrors, path: string, peer: NetworkPolicyPeer, options: PolicyOptions): void {
  const { podSelector, namespaceSelector, ipBlock } = peer
  validateLabelSelector(errors, `${path}.podSelector`, podSelector, options)
  validateLabelSelector(errors, `${path}.namespaceSelector`, namespaceSelector, options)
  if (ipBlock) validateBlock(errors, `${path}.ipBlock`, ipBlock, options.ranges)
  if (!podSelector && !namespaceSelector && !ipBlock) errors.required(path, 'must specify a peer')
  else if (ipBlock && (podSelector || namespaceSelector)) errors.forbidden(path, 'may not specify both ipBlock and another peer')
}

function validateBlock(errors: FieldErrors, path: string, { cidr, except = [] }: IPBlock, known: ReadonlySet<string> | undefined): void {
  if (!cidr) return errors.required(`${path}.cidr`)
  if (!known?.has(cidr)) mustBeCidr(errors, `${path}.cidr`, cidr)
  const whole = parseCidr(cidr)
  if (!whole) return
  for (const [i, text] of except.entries()) {
    const at = `${path}.except[${i}]`
    const part = parseCidr(text)
    if (!known?.has(text)) mustBeCidr(errors, at, text)
    if (
      part &&
      (part.family !== whole.family ||
        part.first < whole.first ||
        part.last > whole.last ||
        part.last - part.first >= whole.last - whole.first)
    )
      errors.invalid(at, text, 'must be a strict subset of `cidr`')
  }
}

function peersWarnings(path: string, peers: readonly NetworkPolicyPeer[] = []): string[] {
  return peers.flatMap(({ ipBlock }, i) => [
    ...rangeWarnings(`${path}[${i}].ipBlock.cidr`, ipBlock?.cidr),
    ...(ipBlock?.except ?? []).flatMap((range, j) => rangeWarnings(`${path}[${i}].ipBlock.except[${j}]`, range)),
  ])
}

export const networkPolicyRules: KindRules<NetworkPolicy> = {
  create: (errors, policy) => validatePolicy(errors, policy),
  update: validatePolicy,
  warnings: ({ spec }) => [
    ...(spec?.ingress ?? []).flatMap(({ from }, i) => peersWarnings(`spec.ingress[${i}].from`, from)),
    ...(spec?.egress ?? []).flatMap(({ to }, i) => peersWarnings(`spec.egress[${i}].to`, to)),
  ],
}
