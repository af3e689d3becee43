import { findCondition } from '../../../api/conditions.js'
import { blamesSimulation, blockedBySimulationAdvice } from '../../../api/simulation.js'
import type { APIService } from '../../../api/types/apiregistration-v1.js'
import { sh } from '../../../base/shell-word.js'
import { ageMs } from '../../objects/age.js'
import type { Check, Finding } from '../../findings/check.js'
import { lastResort } from '../../objects/kubectl.js'
import { unlessFailed } from '../../reads/out-of-reach.js'
import type { Snapshot } from '../../snapshot/snapshot.js'
import { subjectOf } from '../../objects/subject.js'
import { clipped } from '../../objects/text.js'
import { discoveredObjects } from '../../resources/custom-objects.js'
import { backendOf } from './backend.js'
import { installMs } from './components.js'

/** Checks aggregated APIs, such as those of metrics-server, metrics adapters and other add-ons. */
export const unavailableApis: Check = {
  id: 'api-services',
  area: 'control-plane',
  title: 'aggregated APIs that are unavailable',
  explanation: {
    reads: 'APIServices, and their Services and endpoints.',
    manually: 'Look for False in the AVAILABLE column.',
    commands: ['kubectl get apiservices'],
  },
  async run(cluster) {
    const { gaps } = await discoveredObjects(cluster)
    const settled = cluster.apiServices.filter((api) => ageMs(cluster.nowMs, api) > installMs)
    const findings = settled.map(async (api): Promise<readonly Finding[]> => {
      const { status, reason = '', message = '' } = findCondition(api, 'Available') ?? {}
      if (status === 'False') return [await findingOf(cluster, api, `${reason}: ${message}`)]
      // The condition covers only discovery, so a server can be available and still fail its lists.
      const gap = gaps.find(({ of, error }) => `${of.version}.${of.group}` === api.metadata.name && [502, 503, 504].includes(error.code))
      return gap && api.spec?.service
        ? [{ ...(await findingOf(cluster, api, clipped(gap.why))), confidence: 'likely', symptom: 'request' }]
        : []
    })
    return (await Promise.all(findings)).flat()
  },
}

async function findingOf(cluster: Snapshot, api: APIService, message: string): Promise<Finding> {
  const { group = '', version = '', service } = api.spec ?? {}
  const { namespace = '', name = '', port = 443 } = service ?? {}
  const backend = service && (await unlessFailed(backendOf(cluster, { namespace, name, port })))
  const uses = group.endsWith('metrics.k8s.io')
    ? `${group === 'metrics.k8s.io' ? 'kubectl top and autoscalers' : 'the autoscalers that use it'} have no metrics`
    : 'its objects cannot be read'
  const isSimulated = !backend?.problem && blamesSimulation(message)
  const why = isSimulated ? `the pods of Service ${namespace}/${name} are simulated` : `${name} is not responding`
  return {
    cause: `API ${group}/${version} is unavailable, so ${uses}: ${backend?.problem ?? why}`,
    about: [subjectOf('APIService', api)],
    because: backend?.because ?? [],
    evidence: [message, 'namespaces cannot be deleted while this API is unavailable'],
    ...(backend?.isMissing
      ? { remedy: 'If the add-on was uninstalled, delete its APIService.', commands: lastResort(subjectOf('APIService', api)) }
      : {
          remedy: isSimulated
            ? `Run the server on your machine, as the APIService's message describes. ${blockedBySimulationAdvice}`
            : 'Check that its pods are running, and that no NetworkPolicy or firewall blocks the API servers from reaching them.',
          commands: [sh`kubectl get pods -n ${namespace}`],
        }),
  }
}
