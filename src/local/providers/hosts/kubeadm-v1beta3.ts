/** Converts a lab's kubeadm configuration, which is always built as v1beta4, for the releases that read only v1beta3. */
import { isRecord } from '../../../base/record.js'
import type { Document } from '../../../kubelet/configuration/read.js'
import type { Arg } from '../../config/layout/settings.js'
import { minorOf } from '../../upstream/version.js'

const firstMinorWithV1beta4 = 31

/** The components add up the values of these flags. For the others, the last value counts. */
const listFlags = new Set(['feature-gates', 'runtime-config', 'node-labels'])

/** Returns the documents in a format that the release's kubeadm reads. `version` is undefined for Quorate's own installer. */
export function forRelease(documents: readonly object[], version: string | undefined): readonly object[] {
  if (version === undefined || minorOf(version) >= firstMinorWithV1beta4) return documents
  const all = documents as readonly Document[]
  const cluster = all.find(({ kind }) => kind === 'ClusterConfiguration')
  const skipPhases = [...(isDisabled(cluster?.proxy) ? ['addon/kube-proxy'] : []), ...(isDisabled(cluster?.dns) ? ['addon/coredns'] : [])]
  return all.map((document) => {
    if (document.apiVersion !== 'kubeadm.k8s.io/v1beta4') return document
    const { proxy: _proxy, dns: _dns, ...fields } = withFlagMaps(document)
    const phases = document.kind === 'InitConfiguration' && skipPhases.length > 0 ? { skipPhases } : {}
    return { ...fields, apiVersion: 'kubeadm.k8s.io/v1beta3', ...phases }
  })
}

function isDisabled(addOn: unknown): boolean {
  return isRecord(addOn) && addOn.disabled === true
}

function withFlagMaps(fields: Document): Document {
  return Object.fromEntries(
    Object.entries(fields).map(([key, value]) => {
      if ((key === 'extraArgs' || key === 'kubeletExtraArgs') && Array.isArray(value)) return [key, flagMap(value)]
      return [key, isRecord(value) ? withFlagMaps(value) : value]
    }),
  )
}

function flagMap(args: readonly Arg[]): Record<string, string> {
  const flags = new Map<string, string>()
  for (const { name, value } of args) {
    const earlier = listFlags.has(name) && flags.get(name)
    flags.set(name, earlier ? `${earlier},${value}` : value)
  }
  return Object.fromEntries(flags)
}
