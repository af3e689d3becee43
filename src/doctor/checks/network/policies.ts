/** Reads NetworkPolicies for the checks, and describes their parts. */
import { keyOf, type KubeObject, type TypedResource } from '../../../api/object.js'
import { labelSelectorOf, type Selector } from '../../../api/selectors/label.js'
import type { Pod } from '../../../api/types/core-v1.js'
import type { NetworkPolicy, NetworkPolicyPeer, NetworkPolicyPort } from '../../../api/types/networking-v1.js'
import { Policies } from '../../../dependencies/policies.js'
import { kubectlOn } from '../../objects/kubectl.js'
import { visible } from '../../reads/read-object.js'
import { perRun } from '../../snapshot/per-run.js'
import { type Subject, subjectOf } from '../../objects/subject.js'

/** Returns the subject that stands for the traffic that a faulty policy was meant to allow to a pod. */
export const allowedTrafficSubject = (pod: Pod): Subject => subjectOf('AllowedTraffic', pod)

const pluginPolicies: readonly TypedResource<KubeObject>[] = [
  { group: 'cilium.io', version: 'v2', resource: 'ciliumnetworkpolicies' },
  { group: 'cilium.io', version: 'v2', resource: 'ciliumclusterwidenetworkpolicies' },
  { group: 'crd.projectcalico.org', version: 'v1', resource: 'networkpolicies' },
  { group: 'crd.projectcalico.org', version: 'v1', resource: 'globalnetworkpolicies' },
  { group: 'policy.networking.k8s.io', version: 'v1alpha1', resource: 'adminnetworkpolicies' },
]

/** Returns the NetworkPolicies outside the namespaces in which a network plugin's own policies may allow more traffic. */
export const conclusivePolicies = perRun(async (cluster): Promise<Policies> => {
  const lists = cluster.networkPolicies.length > 0 ? await Promise.all(pluginPolicies.map((of) => visible(cluster, of))) : []
  const extended = new Set(lists.flat().map(({ metadata }) => metadata.namespace ?? ''))
  const conclusive = cluster.networkPolicies.filter(({ metadata }) => !extended.has('') && !extended.has(metadata.namespace ?? ''))
  return new Policies(conclusive, cluster.known.namespaces)
})

/** Returns a description such as "NetworkPolicy shop/deny" or "NetworkPolicies shop/allow, shop/deny". */
export const policiesText = (policies: readonly NetworkPolicy[]): string =>
  `${policies.length === 1 ? 'NetworkPolicy' : 'NetworkPolicies'} ${policies.map(keyOf).join(', ')}`

export const editPolicy = (policy: NetworkPolicy): string => kubectlOn('edit', subjectOf('NetworkPolicy', policy))

export const podSelectorOf = ({ spec }: NetworkPolicy): Selector => labelSelectorOf(spec?.podSelector ?? {})

/** Returns a description such as "podSelector app=web". */
export function peersText(peers: readonly NetworkPolicyPeer[]): string {
  const texts = peers.map(({ podSelector, namespaceSelector, ipBlock }) =>
    ipBlock
      ? `ipBlock ${ipBlock.cidr}`
      : Object.entries({ podSelector, namespaceSelector })
          .flatMap(([field, selector]) => (selector ? [`${field} ${labelSelectorOf(selector).text || '{}'}`] : []))
          .join(' with '),
  )
  return texts.join(' or ')
}

/** Returns a description such as "port 53 with protocol UDP". */
export const allowedText = (ports: readonly NetworkPolicyPort[]): string =>
  ports.map(({ port = 'any', protocol = 'TCP' }) => `port ${port} with protocol ${protocol}`).join(', ')
