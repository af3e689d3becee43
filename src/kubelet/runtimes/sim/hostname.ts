import type { Pod } from '../../../api/types/core-v1.js'
import { RuntimeError } from '../../runtime.js'
import { domainOf, hostnameOf } from '../../volumes/hosts-file.js'

const kernelLengthMax = 64

/** Returns the error for a pod whose FQDN does not fit into the kernel's host name (KEP-1797). */
export function hostnameError(pod: Pod, clusterDomain: string): RuntimeError | undefined {
  if (!pod.spec?.setHostnameAsFQDN || pod.spec.hostNetwork) return undefined
  const fqdn = `${hostnameOf(pod)}.${domainOf(pod, clusterDomain)}`
  if (fqdn.length <= kernelLengthMax) return undefined
  const lengths = `${kernelLengthMax} characters is the max, ${fqdn.length} characters requested`
  return new RuntimeError(
    'FailedCreatePodSandBox',
    `failed to construct FQDN from pod hostname and cluster domain, FQDN ${fqdn} is too long (${lengths})`,
  )
}
