/** Names the spread constraint or pod affinity term behind the scheduler's message, which only counts nodes. */
import { labelSelectorOf } from '../../../api/selectors/label.js'
import type { Deployment } from '../../../api/types/apps-v1.js'
import type { Node, Pod } from '../../../api/types/core-v1.js'
import { sh } from '../../../base/shell-word.js'
import { hostPortsOf } from './room.js'
import type { Conclusion } from './conclusion.js'

/** Returns a conclusion if a required rule of the pod has a topologyKey that no node has as a label. */
export function missingTopology({ spec }: Pod, nodes: readonly Node[]): Conclusion | undefined {
  const spread = (spec?.topologySpreadConstraints ?? []).filter(({ whenUnsatisfiable }) => whenUnsatisfiable === 'DoNotSchedule')
  const affinity = spec?.affinity?.podAffinity?.requiredDuringSchedulingIgnoredDuringExecution ?? []
  const isMissing = ({ topologyKey }: { readonly topologyKey: string }) =>
    !nodes.some(({ metadata }) => metadata.labels?.[topologyKey] !== undefined)
  const key = [...spread, ...affinity].find(isMissing)?.topologyKey
  if (key === undefined) return undefined
  return {
    why: `its ${spread.some(isMissing) ? 'topology spread constraint' : 'pod affinity'} has the topologyKey ${key}, and no node has that label`,
    remedy: 'Correct the topologyKey, or label the nodes.',
    commands: ['kubectl get nodes --show-labels'],
  }
}

/** Returns a conclusion if the pod's affinity rules it out and a required term matches no scheduled pod. */
export function missingCompanion(pod: Pod, message: string, pods: readonly Pod[]): Conclusion | undefined {
  if (!message.includes('match pod affinity rules')) return undefined
  for (const term of pod.spec?.affinity?.podAffinity?.requiredDuringSchedulingIgnoredDuringExecution ?? []) {
    if (term.namespaces?.length || term.namespaceSelector) continue
    const selector = labelSelectorOf(term.labelSelector)
    const matching = pods.filter(({ metadata }) => metadata.namespace === pod.metadata.namespace && selector.matches(metadata.labels ?? {}))
    if (matching.some(({ spec }) => spec?.nodeName)) continue
    return {
      why: `its pod affinity requires a pod with the labels ${selector.text} in namespace ${pod.metadata.namespace}, and no node runs one`,
      remedy:
        'Start that pod, or correct the labelSelector of the podAffinity term. For a pod in another namespace, set namespaces in the term.',
    }
  }
  return undefined
}

/** Returns a conclusion from the scheduler's message alone, because the pods that hold the port may be in a namespace that the user cannot read. */
export function takenHostPort(pod: Pod, message: string): Conclusion | undefined {
  if (!message.includes('free ports')) return undefined
  return {
    why: `another pod holds its host port ${hostPortsOf(pod).join(' or ')}`,
    remedy: 'Find that pod, which may be in another namespace. Remove it, or use another port.',
    commands: ['kubectl get pods -A -o custom-columns=NAMESPACE:.metadata.namespace,NAME:.metadata.name,PORTS:..hostPort'],
  }
}

/** Describes what the scheduler says that the pod cannot share with another pod of its own workload. */
function conflictOf(pod: Pod, message: string): string | undefined {
  const term = pod.spec?.affinity?.podAntiAffinity?.requiredDuringSchedulingIgnoredDuringExecution?.find(({ labelSelector }) =>
    labelSelectorOf(labelSelector).matches(pod.metadata.labels ?? {}),
  )
  if (term && message.includes('anti-affinity rules'))
    return `its pod anti-affinity allows one pod per ${term.topologyKey}, the old pods occupy them all`
  if (message.includes('free ports')) return `the old pods hold its hostPort ${hostPortsOf(pod).join(', ')}`
  return message.includes('ReadWriteOncePod') ? 'the old pod holds its ReadWriteOncePod PersistentVolumeClaim' : undefined
}

/** Returns a conclusion if the old pods of a Deployment keep the new pod off every node, and the strategy never removes one first. */
export function rolloutDeadlock(pod: Pod, message: string, deployment: Deployment | undefined): Conclusion | undefined {
  const conflict = conflictOf(pod, message)
  if (!deployment || !conflict) return undefined
  const { metadata, spec, status } = deployment
  const { replicas = 1, strategy } = spec ?? {}
  const { maxUnavailable = '25%' } = strategy?.rollingUpdate ?? {}
  const allowed = typeof maxUnavailable === 'number' ? maxUnavailable : Math.floor((Number.parseInt(maxUnavailable, 10) * replicas) / 100)
  const isSurging = (status?.replicas ?? 0) > replicas && (status?.readyReplicas ?? 0) >= replicas
  if (!isSurging || allowed > 0) return undefined
  return {
    why: `${conflict}, and maxUnavailable (${maxUnavailable}) lets the rollout remove none`,
    remedy: 'Let the rollout remove an old pod first.',
    commands: [
      sh`kubectl patch deployment.apps ${metadata.name} -n ${metadata.namespace} -p '{"spec":{"strategy":{"rollingUpdate":{"maxUnavailable":1}}}}'`,
    ],
  }
}
