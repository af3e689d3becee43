/**
 * Returns the next step for a Kubernetes version, feature gate, API or flag that one of Quorate's components lacks, without a final
 * period. Upstream's node components run only in labs.
 */
export function useUpstream(component = 'control plane'): string {
  const where = component === 'kubelet' || component === 'kube-proxy' ? 'a lab (--driver docker)' : 'a local cluster or envtest'
  return `To run Kubernetes' own ${component} in ${where}, use --distribution upstream`
}
