import { findCondition, isReady } from '../../../api/conditions.js'
import type { Check } from '../../check.js'
import { subjectOf } from '../../subject.js'
import { podsText } from '../../workloads.js'
import { unreadyReasons } from '../node/lost-nodes.js'
import { isDnsService } from './dns-services.js'
import { ageMs } from '../../age.js'
import { servicesWithPods } from './services.js'
import { unreadyAdvice } from './unready-advice.js'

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
  async run(cluster) {
    const dead = (await servicesWithPods(cluster)).filter(
      ({ service, pods }) =>
        !isDnsService(service) &&
        !service.spec?.publishNotReadyAddresses &&
        !pods.some(isReady) &&
        pods.some((pod) => ageMs(cluster.nowMs, pod) > startMs),
    )
    const reasonsOf = await unreadyReasons(cluster)
    return dead.map(({ service, pods }) => {
      const { namespace, name } = service.metadata
      const { message } = findCondition(pods[0], 'Ready') ?? findCondition(pods[0], 'PodScheduled') ?? {}
      return {
        cause: `Service ${namespace}/${name} has no endpoints: ${pods.length === 1 ? 'its pod is not ready' : `none of its ${pods.length} pods is ready`}`,
        about: [subjectOf('Service', service)],
        because: reasonsOf(pods),
        evidence: [`${podsText(pods)}: ${message ?? 'not ready'}`],
        ...unreadyAdvice(pods[0]),
      }
    })
  },
}
