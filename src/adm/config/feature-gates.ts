/**
 * kubeadm's feature gates, including those that it has removed, so that existing files keep working. Quorate's behavior is fixed, so each
 * gate accepts only the values that describe it. Any other value is rejected instead of ignored.
 */
import type { FieldError } from '../../api/status.js'
import { wrong } from './rules.js'
import type { ClusterConfiguration } from './types.js'

/** Quorate's own gate. With it, the kubelet's process hosts the control plane, kube-proxy and the pod network of each node. */
export const compactNodesGate = 'CompactNodes'

export function hasCompactNodes({ featureGates }: ClusterConfiguration): boolean {
  return featureGates?.[compactNodesGate] === true
}

/** Quorate's own gate, which is on by default. Clusters that replace kind turn it off, because they are disposable. */
export const timersGate = 'ControlPlaneTimers'

/** Returns whether the control plane nodes back up the cluster and renew their certificates on a schedule. */
export function hasTimers(cluster: ClusterConfiguration): boolean {
  return !hasCompactNodes(cluster) && cluster.featureGates?.[timersGate] !== false
}

const possible: Readonly<Record<string, readonly boolean[]>> = {
  ControlPlaneKubeletLocalMode: [true],
  NodeLocalCRISocket: [true],
  // The old way to say encryptionAlgorithm: ECDSA-P256.
  PublicKeysECDSA: [true, false],
  RootlessControlPlane: [false],
  WaitForAllControlPlaneComponents: [true],
  [compactNodesGate]: [true, false],
  [timersGate]: [true, false],
}

export function validateFeatureGate(gates: Readonly<Record<string, boolean>> = {}): FieldError[] {
  return Object.entries(gates).flatMap(([name, value]) => {
    const values = Object.hasOwn(possible, name) ? possible[name] : undefined
    if (values?.includes(value)) return []
    const detail = values
      ? `only ${String(values[0])} is supported`
      : `unknown feature gate (known gates: ${Object.keys(possible).join(', ')})`
    return [wrong(`featureGates[${name}]`, value, detail)]
  })
}
