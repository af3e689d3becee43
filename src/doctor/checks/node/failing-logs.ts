/** Turns the failed log requests of a run into a finding. Exports have them too, although they cannot show a kubelet's health. */
import { isReady } from '../../../api/conditions.js'
import { groupBy } from '../../../api/lists.js'
import { keyOf } from '../../../api/object.js'
import type { Pod } from '../../../api/types/core-v1.js'
import type { Found } from '../../findings/check.js'
import { logCommand } from '../../objects/kubectl.js'
import type { Snapshot } from '../../snapshot/snapshot.js'
import { endpointSubject, networkSubject } from '../../objects/subject.js'
import { podsText } from '../../objects/workloads.js'
import { quoted } from '../../findings/conclusion.js'
import { kubeletReachability, kubeletSubjects } from '../network/addons/kubelet-reachability.js'
import { nodesText } from './nodes.js'

/** The log of a single pod can fail for reasons of its own. */
const podsMin = 2
const witnessesMax = 3

/**
 * Reports the Ready nodes on which every log request has failed. Call it after the checks, whose requests it evaluates. `server` is the
 * cluster's endpoint.
 */
export async function failingLogs(cluster: Snapshot, server: string): Promise<readonly Found[]> {
  const failed = cluster.failedReads.filter(({ isExcused }) => !isExcused)
  // Blame no kubelet while the API server fails other requests too, or for a timeout, which a slow link can cause.
  if (failed.some(({ source }) => source === 'api')) return []
  const errors = new Map(failed.filter(({ code }) => code >= 500 && code !== 504).map(({ target, message }) => [target, message]))
  if (errors.size < podsMin) return []
  const hasFailed = (pod: Pod): boolean => errors.has(keyOf(pod))
  const podsOn = groupBy(cluster.known.pods ?? [], ({ spec }) => spec?.nodeName)
  const results = (cluster.known.nodes ?? []).filter(isReady).map(async (node) => {
    const pods = podsOn.get(node.metadata.name) ?? []
    const witnesses = pods.filter((pod) => isReady(pod) && !hasFailed(pod)).slice(0, witnessesMax)
    const isMute =
      pods.filter(hasFailed).length >= podsMin && !(await Promise.all(witnesses.map((pod) => hasLog(cluster, pod)))).includes(true)
    return isMute ? [node] : []
  })
  const nodes = (await Promise.all(results)).flat()
  const names = nodes.map(({ metadata }) => metadata.name ?? '')
  const [pod, ...others] = names.flatMap((name) => podsOn.get(name) ?? []).filter(hasFailed)
  if (!pod) return []
  return [
    {
      check: kubeletReachability.id,
      area: kubeletReachability.area,
      cause: `the API server gets no logs from the kubelet on ${nodesText(nodes)}`,
      message: quoted(errors.get(keyOf(pod))),
      about: names.map((name) => networkSubject('KubeletPort', name)),
      // A kubelet authorizes each request through the endpoint, so it serves no logs while the endpoint is down.
      because: [...names.flatMap(kubeletSubjects), endpointSubject(server)],
      evidence: [`the log requests for ${podsText([pod, ...others])} failed`],
      remedy:
        "Check that the API server can reach the kubelet's port, and that each accepts the other's certificate. The logs of both have the error.",
      commands: [logCommand(pod)],
      confidence: 'likely',
      symptom: 'request',
      isFallback: true,
      isClusterWide: true,
    },
  ]
}

async function hasLog(cluster: Snapshot, pod: Pod): Promise<boolean> {
  return (await cluster.logOf(pod, pod.spec?.containers[0]?.name ?? '')).lines.length > 0
}
