import type { Node, Pod, Service } from '../../../api/types/core-v1.js'
import { sh } from '../../../base/shell-word.js'
import { resources } from '../../../client/resources.js'
import { isPodReady } from '../../../controllers/common/pods.js'
import type { Check, Finding } from '../../check.js'
import type { ClusterView } from '../../cluster-view.js'
import { type Subject, subjectOf, subjectText } from '../../subject.js'
import { isToRun, podsText, workloadOf } from '../../workloads.js'
import { unreadyReasons } from '../node/lost-nodes.js'
import { isDnsService } from './dns-services.js'
import { ageMs } from '../../age.js'
import { podsByService, selectsPods } from './services.js'
import { templatesOf } from './templates.js'

const startMs = 60_000

/** The cluster's DNS: there, answering, and on more than one node. */
export const dns: Check = {
  id: 'dns',
  area: 'network',
  title: 'cluster DNS that is missing, has no ready pods, or runs on only one node',
  async run(cluster) {
    const nodes = (await cluster.list(resources.nodes)).filter(asksClusterDns)
    if (nodes.length === 0) return []
    const [services, pods] = await Promise.all([cluster.list(resources.services), cluster.list(resources.pods)])
    const service = services.find(isDnsService)
    if (!service) return isMissing(services, pods) ? [missing] : []
    // Without a selector somebody else answers, such as a server on every node.
    if (!selectsPods(service) || ageMs(cluster.nowMs, service) < startMs) return []
    const [first, ...others] = podsByService(pods.filter(isToRun))(service)
    if (!first) return [await withoutPods(cluster, service)]
    const own = [first, ...others] as const
    if (own.some(isPodReady)) return nodes.length > 1 ? onOneNode(service, own, (await workloadOf(cluster))(first)) : []
    return own.some((pod) => ageMs(cluster.nowMs, pod) > startMs) ? [notReady(service, own, (await unreadyReasons(cluster))(own))] : []
  },
}

/**
 * Quorate's simulated nodes, and those whose containers are processes of the machine, do not ask it; nodes of EKS Auto Mode have a server of
 * their own.
 */
const asksClusterDns = ({ metadata, status }: Node) =>
  /^(containerd|cri-o|docker)/.test(status?.nodeInfo?.containerRuntimeVersion ?? '') &&
  metadata.labels?.['eks.amazonaws.com/compute-type'] !== 'auto'

/** Some distributions call it otherwise, and a look at one namespace does not show it. */
function isMissing(services: readonly Service[], pods: readonly Pod[]): boolean {
  const hasOther = services.some(({ spec }) => spec?.ports?.some(({ port, protocol }) => port === 53 && protocol === 'UDP'))
  return !hasOther && pods.some(({ metadata }) => metadata.namespace === 'kube-system')
}

const missing: Finding = {
  cause: 'the cluster has no DNS: Service kube-system/kube-dns does not exist',
  about: [{ kind: 'Service', namespace: 'kube-system', name: 'kube-dns' }],
  evidence: ['no Service in the cluster exposes port 53/UDP'],
  remedy: "Install your provider's DNS add-on. On a kubeadm cluster, run: kubeadm init phase addon coredns",
  confidence: 'likely',
}

async function withoutPods(cluster: ClusterView, service: Service): Promise<Finding> {
  const templates = await templatesOf(cluster)
  const [pod] = podsByService(templates.map((template) => template.pod))(service)
  const workload = templates.find((template) => template.pod === pod)?.workload
  return {
    cause: 'cluster DNS has no pods, so names do not resolve',
    about: [subjectOf('Service', service)],
    because: workload ? [workload] : [],
    evidence: [workload ? `${subjectText(workload)} has no pods` : `no workload has the labels that ${nameOf(service)} selects`],
    remedy: workload
      ? sh`Scale it up: kubectl scale ${targetOf(workload)} -n ${workload.namespace} --replicas=2`
      : 'Reinstall CoreDNS: kubeadm init phase addon coredns',
  }
}

function notReady(service: Service, pods: readonly [Pod, ...Pod[]], because: readonly Subject[]): Finding {
  const [{ metadata }] = pods
  return {
    cause: 'cluster DNS is down: none of its pods is ready',
    about: [subjectOf('Service', service)],
    because,
    evidence: [`${nameOf(service)} selects ${podsText(pods)}`],
    remedy: sh`Check the pod's status and events: kubectl describe pod ${metadata.name} -n ${metadata.namespace}`,
  }
}

function onOneNode(service: Service, pods: readonly [Pod, ...Pod[]], workload: Subject): readonly Finding[] {
  const nodes = new Set(pods.map(({ spec }) => spec?.nodeName))
  if (nodes.size > 1) return []
  return [
    {
      cause: `cluster DNS runs only on node ${[...nodes][0]}: if that node fails, names will stop resolving`,
      about: [subjectOf('Service', service)],
      evidence: [`${nameOf(service)} selects ${podsText(pods)}`],
      remedy:
        pods.length === 1
          ? sh`Run two replicas: kubectl scale ${targetOf(workload)} -n ${workload.namespace} --replicas=2`
          : sh`Restart the pods to spread them across nodes: kubectl rollout restart ${targetOf(workload)} -n ${workload.namespace}`,
      isRisk: true,
    },
  ]
}

const nameOf = (service: Service) => subjectText(subjectOf('Service', service))
const targetOf = ({ kind, name }: Subject) => [kind.toLowerCase(), name]
