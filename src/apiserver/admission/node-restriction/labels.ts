/** A kubelet may set these labels on its Node, and any label outside kubernetes.io and k8s.io (KEP-279). */
import { archLabel, betaArchLabel, betaOsLabel, hostnameLabel, osLabel, zoneLabel } from '../../../api/well-known.js'
const reported = new Set([
  hostnameLabel,
  osLabel,
  archLabel,
  betaOsLabel,
  betaArchLabel,
  'beta.kubernetes.io/instance-type',
  'node.kubernetes.io/instance-type',
  zoneLabel,
  'topology.kubernetes.io/region',
  'failure-domain.beta.kubernetes.io/zone',
  'failure-domain.beta.kubernetes.io/region',
])
const kubeletDomains = ['kubelet.kubernetes.io', 'node.kubernetes.io']

/** Returns the sorted keys of the changed labels that a kubelet may not modify. */
export function forbiddenLabels(
  now: Readonly<Record<string, string>> | undefined,
  old: Readonly<Record<string, string>> | undefined,
): string[] {
  const keys = new Set([...Object.keys(now ?? {}), ...Object.keys(old ?? {})])
  return [...keys].filter((key) => now?.[key] !== old?.[key] && !mayChange(key)).sort()
}

function mayChange(key: string): boolean {
  const slash = key.indexOf('/')
  const domain = slash < 0 ? '' : key.slice(0, slash)
  const below = (parent: string) => domain === parent || domain.endsWith(`.${parent}`)
  // This domain is reserved for workload isolation, so a node must not be able to set its labels.
  if (below('node-restriction.kubernetes.io')) return false
  if (!below('kubernetes.io') && !below('k8s.io')) return true
  return reported.has(key) || kubeletDomains.some(below)
}
