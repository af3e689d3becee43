import { isReady } from '../../../api/conditions.js'
import { initAndRegularContainers } from '../../../api/pods/containers.js'
import { isMirrorPod } from '../../../api/pods/pod-state.js'
import type { Container, Pod } from '../../../api/types/core-v1.js'
import type { Check, Finding } from '../../findings/check.js'
import { logQuote } from '../../logs/evidence.js'
import { recurringTemplates } from '../../logs/digest.js'
import { isTrouble } from '../../logs/entries.js'
import { bounded } from '../../logs/facts.js'
import type { Snapshot } from '../../snapshot/snapshot.js'
import { specSubject, subjectOf } from '../../objects/subject.js'
import { grouped, lastRunOf, podsText, statusOf } from '../../objects/workloads.js'
import { concluded } from '../../findings/conclusion.js'
import { failingLog, isFailing } from './containers.js'
import { chainOf } from './failed-calls.js'
import { fieldBehind } from './logged-errors.js'
import { workloadLogs } from './workload-logs.js'

/** The number of last lines to inspect. Earlier lines may be warnings that the application survived. */
const linesMax = 15

/** Explains failing pods whose log shows an error that a field of the pod causes. */
export const podSettings: Check = {
  id: 'pod-settings',
  area: 'application',
  title: 'logged errors that a pod field causes (variables, mounts, security context, ports, DNS policy)',
  explanation: {
    reads: 'Pods, Services and the logs of failing containers.',
    manually: 'Find the variable, path or port in the logged error, and look it up in the pod spec.',
    commands: ['kubectl logs POD -n NAMESPACE --previous', 'kubectl get pod POD -n NAMESPACE -o yaml'],
  },
  async run(cluster) {
    const failing = grouped(
      cluster.pods.filter((pod) => isFailing(pod) && !isMirrorPod(pod)),
      cluster.ownerText,
    )
    const logging = (await workloadLogs(cluster)).filter(
      ({ isReady, current, pods }) => isReady && !isFailing(pods[0]) && current.some(isTrouble),
    )
    const groups = [...failing, ...logging.map(({ pods }) => pods)]
    return (await Promise.all(groups.map((pods) => findingsOf(cluster, pods)))).flat()
  },
}

async function errorLines(cluster: Snapshot, pod: Pod, container: Container): Promise<readonly string[]> {
  if (!isFailing(pod)) {
    const digest = pod.spec?.containers.includes(container) ? await cluster.logOf(pod, container.name) : undefined
    return digest ? recurringTemplates(digest, cluster.nowMs).map(({ latest }) => latest.text) : []
  }
  // A container that cannot start has no log, so add the runtime's error from its status.
  const { message = '' } = lastRunOf(statusOf(pod, container.name)) ?? {}
  return [...(await failingLog(cluster, pod, container.name)), ...(message.includes('unable to start container process') ? [message] : [])]
}

async function findingsOf(cluster: Snapshot, pods: readonly [Pod, ...Pod[]]): Promise<Finding[]> {
  const [pod] = pods
  const { services = [] } = cluster.known
  // List no ConfigMaps for a pod that has only restarted in the past.
  const [own] = isReady(pod) ? [] : await chainOf(cluster, pod)
  const hosts = own?.calls.map(({ host }) => host)
  for (const container of initAndRegularContainers(pod.spec))
    for (const line of (await errorLines(cluster, pod, container)).slice(-linesMax).reverse()) {
      const conclusion = fieldBehind({ pod, container, services, hosts }, bounded(line))
      if (!conclusion) continue
      const finding: Finding = {
        ...concluded(`container ${container.name} of ${cluster.ownerText(pod)} fails`, conclusion),
        about: pods.map((each) => subjectOf('Pod', each)).flatMap((subject) => [subject, specSubject(subject)]),
        evidence: [podsText(pods), logQuote(line)],
        confidence: 'likely',
        isLatent: true,
      }
      return [finding]
    }
  return []
}
