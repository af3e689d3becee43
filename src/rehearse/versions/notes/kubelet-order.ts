/** Checks whether a kubelet of v1.31 can reach an API server of v1.30, which rejects its request for Services. */
import { keyOf } from '../../../api/object.js'
import { minorVersionOf } from '../../../api/version.js'
import { isControlPlaneNode } from '../../node-labels.js'
import { someOf } from '../../phrases.js'
import { unproven } from '../result.js'
import { hasProviderControlPlane, kubeletVersionOf } from './installers.js'
import { notApplicable, type Outcome, passed, type Upgrade, unchecked } from './note.js'

const minor = 31
const subject = 'kubelet (newer than an API server)'
const effect = 'starts no pods while it reaches an API server of v1.30.'

export function checkKubeletOrder(upgrade: Upgrade): Outcome {
  const { allNodes, kubeadm } = upgrade
  if (hasProviderControlPlane(upgrade)) return notApplicable('The provider upgrades all API servers before the nodes.')
  const isLocalMode = new Map(kubeadm?.gates).get('ControlPlaneKubeletLocalMode')
  const usesEndpoint = kubeadm?.flags.includes('control-plane-endpoint') && !isLocalMode
  const ahead = allNodes.filter(
    (node) => (minorVersionOf(kubeletVersionOf(node)) ?? 0) >= minor && (usesEndpoint || !isControlPlaneNode(node)),
  )
  if (ahead.length > 0) {
    const reason = `The kubelet of v1.31 already runs on ${someOf(ahead.map(keyOf))}, and ${effect}`
    return { incompatibilities: [{ subject, reason, fix: 'Upgrade the remaining API servers before any other kubelet.' }] }
  }
  if (isLocalMode) return passed("Each control plane node's kubelet uses its own API server.")
  const servers = allNodes.filter(isControlPlaneNode).length
  if (servers === 0) return unchecked
  if (servers === 1) return notApplicable('The cluster has one control plane node.')
  const reason = `A kubelet of v1.31 ${effect} That happens behind a load balancer if the control plane nodes are upgraded one by one.`
  const fix = "Upgrade all API servers before any kubelet, or enable kubeadm's feature gate ControlPlaneKubeletLocalMode."
  return { warnings: [unproven({ subject, reason, fix })] }
}
