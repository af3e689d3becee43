import { initAndRegularContainers } from '../../../api/pods/containers.js'
import { compareAmounts, amountOf, zero } from '../../../api/resource-usage/amount.js'
import { amountsOf, podUsage } from '../../../api/resource-usage/pod.js'
import { sameJson } from '../../../api/same-json.js'
import { StatusError } from '../../../api/status.js'
import type { Node, Pod } from '../../../api/types/core-v1.js'
import { osLabel } from '../../../api/well-known.js'
import { resources } from '../../../client/resources.js'
import type { AdmissionPlugin, AdmissionRequest } from '../admission.js'
import { type AdmissionDeps, on, admissionForbidden } from '../plugin.js'

/** Rejects a resize beyond the node's allocatable resources, which the kubelet could never apply (KEP-1287). */
export function podResizeValidator({ access }: AdmissionDeps): AdmissionPlugin {
  const nodes = access.lister<Node>(resources.nodes)
  return {
    name: 'PodResizeValidator',
    handles: on(['UPDATE'], 'pods/resize'),
    validate(request) {
      const pod = request.object as unknown as Pod
      const name = pod.spec?.nodeName
      if (!name || pod.metadata.generation === request.oldObject?.metadata.generation) return
      const node = nodes.get(name)
      if (!node) throw admissionForbidden(request, `node ${JSON.stringify(name)} not found`)
      const system = node.metadata.labels?.[osLabel] ?? 'linux'
      if (system !== 'linux')
        throw forbiddenWithCause(request, 'UnsupportedPlatform', `pod resize is only supported on linux nodes, not on ${system}`)
      if (sameJson(requestsOf(pod), requestsOf(request.oldObject as unknown as Pod))) return
      const wanted = podUsage(pod, 'requests')
      const lacking = ['cpu', 'memory'].filter(
        (resource) => compareAmounts(wanted.get(resource) ?? zero, amountOf(node.status?.allocatable?.[resource])) > 0,
      )
      if (lacking.length > 0)
        throw forbiddenWithCause(request, 'NodeCapacity', `node didn't have enough allocatable resources: ${lacking.join(', ')}`)
    },
  }
}

/** Returns the requests of the pod and of each container, in a form that is the same for equal quantities. */
function requestsOf({ spec }: Pod): Record<string, string>[] {
  return [spec, ...initAndRegularContainers(spec)].map((owner) =>
    Object.fromEntries([...amountsOf(owner?.resources?.requests)].map(([name, { nanos }]) => [name, String(nanos)])),
  )
}

/** Returns a Forbidden error with a cause, which shows autoscalers that a retry will not help. */
function forbiddenWithCause(request: AdmissionRequest, reason: string, why: string): StatusError {
  const { status } = admissionForbidden(request, why)
  return new StatusError({ ...status, details: { ...status.details, causes: [{ reason }] } })
}
