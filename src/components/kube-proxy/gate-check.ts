/**
 * Stops kube-proxy for a feature gate in its file that stops the kube-proxy of Kubernetes. Earlier releases only logged such a gate, and
 * their clusters must keep their Services. A pod therefore checks the gates only if its DaemonSet asks for that.
 */
import { isRecord } from '../../base/record.js'
import type { HostedDeps } from '../../client/hosted.js'
import { isInCluster } from '../../client/kubeconfig/in-cluster.js'
import { isEarlierGate } from '../../component-base/features/earlier-gates.js'
import { invalidConfiguredGates } from '../../component-base/features/feature-gates.js'
import { logIgnored } from '../../component-base/ignored/ignored-settings.js'
import { hostedAddonDirectory } from '../../manifests/host-paths.js'
import type { Document } from '../../proxy/config.js'
import { checkGatesVariable } from '../../proxy/manifests.js'

const component = 'kube-proxy'

/** Throws QuorateError BadConfig. `file` is the value of --config. */
export function checkGates({ featureGates }: Document, file: string, deps: HostedDeps): void {
  // A compact node has a copy of the ConfigMap, which only init, join and upgrade write after their own check.
  if (file.startsWith(`${hostedAddonDirectory(component)}/`)) return
  const isPod = isInCluster(deps)
  if (isPod && (deps.env ?? process.env)[checkGatesVariable] !== 'true') return
  logIgnored(deps.logger, invalidConfiguredGates(isPod ? withoutEarlierGates(featureGates) : featureGates, component))
}

/** A node runs the new kube-proxy before `upgrade` has looked at the ConfigMap. */
function withoutEarlierGates(gates: unknown): unknown {
  return isRecord(gates) ? Object.fromEntries(Object.entries(gates).filter(([name, value]) => !isEarlierGate(name, value))) : gates
}
