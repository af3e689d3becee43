import type { Pod, Service } from '../../../api/types/core-v1.js'
import type { Traffic } from '../../../dependencies/policies.js'
import type { Check, Finding } from '../../findings/check.js'
import { logQuote } from '../../logs/evidence.js'
import { factOf, isFailedConnection } from '../../logs/facts.js'
import { unlessFailed } from '../../reads/out-of-reach.js'
import { readObject } from '../../reads/read-object.js'
import type { Snapshot } from '../../snapshot/snapshot.js'
import { subjectOf } from '../../objects/subject.js'
import { connectionsSubject } from '../application/failed-calls.js'
import { workloadLogs } from '../application/workload-logs.js'
import { conclusivePolicies, editPolicy, policiesText } from './policies.js'
import { slicesOf } from './services.js'

const usualPort = 6443

/** Finds pods that fail to connect to the API server. It is not a pod, and a policy sees its own port instead of the Service's 443. */
export const networkPolicyApi: Check = {
  id: 'network-policy-api',
  area: 'network',
  title: 'NetworkPolicies that keep pods from the API server',
  explanation: {
    reads: "NetworkPolicies, pods, their logs and the API server's EndpointSlice.",
    manually: 'Check that an egress rule allows the address and port of the API server. A policy never sees the address of its Service.',
    commands: ['kubectl get endpointslice kubernetes -n default', 'kubectl describe networkpolicies -n NAMESPACE'],
  },
  async run(cluster) {
    if (cluster.networkPolicies.length === 0) return []
    const service = await unlessFailed(readObject<Service>(cluster, '/api/v1/namespaces/default/services/kubernetes'))
    if (!service) return []
    const [policies, slices] = await Promise.all([conclusivePolicies(cluster), unlessFailed(slicesOf(cluster, service))])
    const port = slices?.[0]?.ports?.[0]?.port ?? usualPort
    const traffic: Traffic = { isPeer: ({ ipBlock }) => ipBlock !== undefined, destinations: [{ port, protocol: 'TCP' }] }
    const isFailedCall = (line: string) =>
      isFailedConnection(factOf(line)) && line.split(/[^\d.:]+/).some((word) => word.startsWith(`${service.spec?.clusterIP}:443`))
    return (await workloadLogs(cluster)).flatMap((workload): Finding | [] => {
      const { pods, owner, isReady } = workload
      const denial = policies.denial(pods[0], 'egress', traffic)
      const line = denial && workload.current.map(({ text }) => text).find(isFailedCall)
      if (!denial || !line) return []
      return {
        cause: `${owner} cannot reach the API server: no egress rule of ${policiesText(denial.policies)} allows port ${port} of its address`,
        about: pods.flatMap((pod) => [connectionsSubject(pod), ...(isReady ? [] : [subjectOf('Pod', pod)])]),
        evidence: [logQuote(line)],
        remedy: `Add an egress rule for port ${port}, with an ipBlock for the endpoints of Service default/kubernetes.`,
        commands: [editPolicy(denial.policies[0])],
        confidence: 'likely',
      }
    })
  },
}

/** Returns the names of the policies that admit only neighbors to the pod, and so keep out an API server on another node. */
export async function policiesAgainstApiServer(cluster: Snapshot, pod: Pod): Promise<string | undefined> {
  const policies = await unlessFailed(conclusivePolicies(cluster))
  // Accept any namespaceSelector, because managed control planes call webhooks through agent pods in kube-system.
  const denial = policies?.denial(pod, 'ingress', { isPeer: ({ ipBlock, namespaceSelector }) => Boolean(ipBlock ?? namespaceSelector) })
  return denial?.rules.length ? policiesText(denial.policies) : undefined
}
