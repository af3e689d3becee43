import { isReady } from '../../../api/conditions.js'
import type { Service } from '../../../api/types/core-v1.js'
import { selectsPod, selectsPods, type ServiceWithPods } from '../../../dependencies/graph.js'
import { ageMs } from '../../objects/age.js'
import type { Check, Finding } from '../../findings/check.js'
import { kubectlOn } from '../../objects/kubectl.js'
import type { Snapshot } from '../../snapshot/snapshot.js'
import { type Subject, subjectOf, subjectText } from '../../objects/subject.js'
import { podsText } from '../../objects/workloads.js'
import type { Mistake } from '../../findings/conclusion.js'
import { unreadyReasons } from '../node/nodes.js'
import { addonsAmong, dnsServiceSubject, needsAddons } from './addons/addons.js'
import { reinstallAdvice } from './addons/repairs.js'
import { dnsWiringSubject, isDnsService } from './dns-services.js'
import { unreadyAdvice } from './service-no-endpoints.js'
import { serviceText } from './services.js'
import { templatesOf } from './templates.js'

const startMs = 60_000

/** Checks that cluster DNS exists, is ready and runs on more than one node. */
export const dns: Check = {
  id: 'dns',
  area: 'network',
  title: 'cluster DNS that is missing, has no ready pods, or runs on only one node',
  explanation: {
    reads: 'Services, pods and workloads.',
    manually: 'Check that the DNS Service exists, and that its pods are ready on more than one node.',
    commands: ['kubectl get services,pods -n kube-system -l k8s-app=kube-dns -o wide'],
  },
  run(cluster) {
    const service = cluster.services.find(isDnsService)
    if (!service) return missingService(cluster)
    // Accept a Service without a selector, because another server responds then, such as one on every node.
    if (!selectsPods(service)) return []
    const server = cluster.graph.served.find((each) => each.service === service)
    const problem = server ? backendProblem(cluster, server) : withoutPods(cluster, service)
    return problem ? [{ about: [subjectOf('Service', service)], ...problem }] : []
  },
}

const hasCoreDns = (cluster: Snapshot): boolean => addonsAmong(cluster, cluster.known).some(({ role }) => role === 'dns')

function missingService(cluster: Snapshot): readonly Finding[] {
  const isNeeded = cluster.nodes.some(needsAddons) || hasCoreDns(cluster)
  // Some distributions use another name for the Service, and a user with a role in one namespace cannot see it.
  const hasOther = cluster.services.some(({ spec }) => spec?.ports?.some(({ port, protocol }) => port === 53 && protocol === 'UDP'))
  if (!isNeeded || hasOther || !cluster.pods.some(({ metadata }) => metadata.namespace === 'kube-system')) return []
  const cause = 'the cluster has no DNS: Service kube-system/kube-dns does not exist'
  const evidence = ['no Service in the cluster exposes port 53/UDP']
  return [{ cause, about: [dnsServiceSubject], evidence, ...reinstallAdvice(cluster, 'coredns'), confidence: 'likely', symptom: 'setting' }]
}

function withoutPods(cluster: Snapshot, service: Service): Mistake | Finding | undefined {
  const cause = 'cluster DNS has no pods, so names do not resolve'
  const { workload, replicas } = templatesOf(cluster).find(({ pod }) => selectsPod(service, pod)) ?? {}
  if (workload && replicas === 0)
    return {
      cause: `${cause}: ${subjectText(workload)} is scaled to 0 replicas`,
      evidence: [`${serviceText(service)} has no endpoints`],
      remedy: 'Scale it up.',
      commands: [scaleCommand(workload)],
    }
  if (!cluster.known.nodes?.some(needsAddons) || ageMs(cluster.nowMs, service) < startMs) return undefined
  if (workload)
    return {
      cause,
      because: [workload],
      evidence: [`${subjectText(workload)} has no pods`],
      remedy:
        workload.kind === 'DaemonSet'
          ? 'Make sure that its nodeSelector, affinity and tolerations allow at least one node.'
          : 'Make sure that it has replicas and is not paused, and that kube-controller-manager is running.',
      commands: [kubectlOn('describe', workload)],
    }
  // Leave a selector that misses an existing CoreDNS to the dns-service check.
  if (hasCoreDns(cluster)) return undefined
  if (!cluster.known.deployments)
    return {
      cause,
      evidence: [`${serviceText(service)} selects no pod`],
      remedy: 'Check that the Deployment of CoreDNS exists and has replicas.',
    }
  return {
    cause: `${cause}: Deployment kube-system/coredns does not exist`,
    about: [subjectOf('Service', service), dnsWiringSubject],
    evidence: [`no pod or Deployment has the labels that ${serviceText(service)} selects`],
    ...reinstallAdvice(cluster, 'coredns'),
  }
}

function backendProblem(cluster: Snapshot, { service, pods }: ServiceWithPods): Mistake | undefined {
  if (ageMs(cluster.nowMs, service) < startMs) return undefined
  const evidence = [`${serviceText(service)} selects ${podsText(pods)}`]
  if (!pods.some(isReady)) {
    if (pods.every((pod) => ageMs(cluster.nowMs, pod) <= startMs)) return undefined
    const because = unreadyReasons(cluster, pods)
    return { cause: 'cluster DNS is down: none of its pods is ready', because, evidence, ...unreadyAdvice(pods[0]) }
  }
  const node = pods[0].spec?.nodeName
  const canSpread = cluster.known.nodes && cluster.nodes.filter(needsAddons).length > 1
  if (!canSpread || pods.some(({ spec }) => spec?.nodeName !== node)) return undefined
  const workload = cluster.workloadOf(pods[0])
  return {
    cause: `cluster DNS runs only on node ${node}: if that node fails, names will stop resolving`,
    evidence,
    remedy: pods.length === 1 ? 'Run two replicas.' : 'Restart the pods to spread them across nodes.',
    commands: [pods.length === 1 ? scaleCommand(workload) : kubectlOn('rollout restart', workload)],
    isRisk: true,
  }
}

const scaleCommand = (workload: Subject): string => `${kubectlOn('scale', workload)} --replicas=2`
