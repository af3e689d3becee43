/** Parses --node-labels. */
import { archLabel, betaArchLabel, betaOsLabel, hostnameLabel, osLabel, zoneLabel } from '../../api/well-known.js'
import { FlagError, type Flags } from '../../component-base/flags/flags.js'

/** Throws FlagError for a label in a kubernetes.io or k8s.io domain that a kubelet may not set. */
export function labelsOf(flags: Flags): Record<string, string> {
  const labels: Record<string, string> = {}
  for (const text of flags.list('node-labels')) {
    const [key = '', value = ''] = text.split('=')
    const domain = key.includes('/') ? key.slice(0, key.indexOf('/')) : ''
    const reserved = /(^|\.)(kubernetes|k8s)\.io$/.test(domain) && !/(^|\.)(kubelet|node)\.kubernetes\.io$/.test(domain)
    if (reserved && !allowedLabels.has(key))
      throw new FlagError(`unknown 'kubernetes.io' or 'k8s.io' labels specified with --node-labels: [${key}]`)
    labels[key] = value
  }
  return labels
}

const allowedLabels = new Set([
  hostnameLabel,
  osLabel,
  archLabel,
  betaOsLabel,
  betaArchLabel,
  zoneLabel,
  'topology.kubernetes.io/region',
  'failure-domain.beta.kubernetes.io/zone',
  'failure-domain.beta.kubernetes.io/region',
  'node.kubernetes.io/instance-type',
  'beta.kubernetes.io/instance-type',
])
