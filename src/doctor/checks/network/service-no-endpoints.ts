import { findCondition } from '../../../api/conditions.js'
import type { Pod } from '../../../api/types/core-v1.js'
import { brokenRule } from '../../../dependencies/edges.js'
import { ageMs } from '../../objects/age.js'
import type { Advice, Check } from '../../findings/check.js'
import { kubectlOn, logCommand } from '../../objects/kubectl.js'
import { subjectOf } from '../../objects/subject.js'
import { podsText, statusesOf } from '../../objects/workloads.js'
import { quoted } from '../../findings/conclusion.js'
import { unreadyReasons } from '../node/nodes.js'
import { isDnsService } from './dns-services.js'
import { serviceText } from './services.js'

/** Many applications take a minute to start. */
const startMs = 120_000

/** Finds Services that have no ready pod. Other checks explain why the pods are not ready. */
export const serviceNoEndpoints: Check = {
  id: 'service-no-endpoints',
  area: 'network',
  title: 'Services with no ready pods',
  explanation: {
    reads: 'Services and pods.',
    manually: "Check that the Service's EndpointSlices have a ready endpoint.",
    commands: ['kubectl describe endpointslices -n NAMESPACE -l kubernetes.io/service-name=NAME'],
  },
  run(cluster) {
    const unready = cluster.graph.served
      .filter(({ service }) => !isDnsService(service) && brokenRule(cluster.graph, { service })?.rule === 'ready-backends')
      .filter(({ pods }) => pods.some((pod) => ageMs(cluster.nowMs, pod) > startMs))
    return unready.map(({ service, pods }) => {
      const { message } = findCondition(pods[0], 'Ready') ?? findCondition(pods[0], 'PodScheduled') ?? {}
      return {
        cause: `${serviceText(service)} has no endpoints: ${pods.length === 1 ? 'its pod is not ready' : `none of its ${pods.length} pods is ready`}`,
        about: [subjectOf('Service', service)],
        because: unreadyReasons(cluster, pods),
        evidence: [`${podsText(pods)}: ${message ?? 'not ready'}`],
        ...unreadyAdvice(pods[0]),
      }
    })
  },
}

/** Returns the advice for the stage at which the pod is stuck, in case no check of pods has found the reason. */
export function unreadyAdvice(pod: Pod): Advice {
  const { metadata, spec } = pod
  const commands = [kubectlOn('describe', subjectOf('Pod', pod))]
  if (!spec?.nodeName) {
    const why = quoted(findCondition(pod, 'PodScheduled')?.message)
    return {
      remedy: `The pod has no node${why ? `: ${why}` : ''}. Make sure that its scheduler runs and that a node meets its requirements.`,
      commands,
    }
  }
  const unready = statusesOf(pod).find(({ ready }) => !ready)
  if (unready && (!unready.state?.waiting || unready.restartCount > 0))
    return {
      remedy: `Read the log of container ${unready.name}, which has started but is not ready.`,
      commands: [logCommand(pod, unready)],
    }
  const why = quoted(unready?.state?.waiting?.reason ?? findCondition(pod, 'Ready')?.message)
  return {
    remedy: `The pod is waiting${why ? `: ${why}` : ''}. Search the kubelet's log on node ${spec.nodeName} for ${metadata.name}.`,
    commands,
  }
}
