/**
 * Stops kube-proxy for a feature gate in its file that stops the kube-proxy of Kubernetes. Earlier releases only logged such a gate, and
 * their clusters must keep their Services. A pod therefore checks the gates only if its DaemonSet asks for that.
 */
import type { HostedDeps } from '../../client/hosted.js'
import { isInCluster } from '../../client/kubeconfig/in-cluster.js'
import { invalidConfiguredGates } from '../../component-base/features/feature-gates.js'
import { logIgnored } from '../../component-base/ignored/ignored-settings.js'
import type { Document } from '../../proxy/config.js'
import { checkGatesVariable } from '../../proxy/manifests.js'

/** Throws QuorateError BadConfig. */
export function checkGates({ featureGates }: Document, deps: HostedDeps): void {
  // Only a hosted component has this function. A compact node hosts kube-proxy, with its own copy of the ConfigMap.
  if (deps.output) return
  if (isInCluster(deps) && (deps.env ?? process.env)[checkGatesVariable] !== 'true') return
  logIgnored(deps.logger, invalidConfiguredGates(featureGates, 'kube-proxy'))
}
