import type { Pod, Service } from '../../../api/types/core-v1.js'
import { ageMs } from '../../objects/age.js'
import type { Check, Finding } from '../../findings/check.js'
import { kubectlOn } from '../../objects/kubectl.js'
import type { Snapshot } from '../../snapshot/snapshot.js'
import { subjectOf, subjectText } from '../../objects/subject.js'
import { andMore } from '../../objects/text.js'
import { grouped } from '../../objects/workloads.js'
import { remedyFor } from '../application/logged-kind.js'
import { quoted } from '../../findings/conclusion.js'
import { declared } from './container-ports.js'
import { serviceText } from './services.js'

/** Cloud providers take a few minutes to provision a load balancer. */
const provisionedMs = 5 * 60_000

/** Finds LoadBalancer Services without an address, because the provider reports an error or the cluster has no provider. */
export const loadBalancer: Check = {
  id: 'load-balancer',
  area: 'network',
  title: 'Services of type LoadBalancer that have no external address',
  explanation: {
    reads: 'Services and their events.',
    manually: "Look for a pending external IP, and read the Service's events.",
    commands: ['kubectl get services -A', 'kubectl describe service NAME -n NAMESPACE'],
  },
  run(cluster) {
    const waiting = cluster.services
      .filter(({ spec, status }) => spec?.type === 'LoadBalancer' && !status?.loadBalancer?.ingress?.length)
      .filter((service) => !service.metadata.deletionTimestamp && ageMs(cluster.nowMs, service) > provisionedMs)
    const ignored = waiting.filter((service) => !providerError(cluster, service) && !isReachableOnNodes(cluster, service))
    return [
      ...grouped(ignored, ({ spec }) => spec?.loadBalancerClass ?? '').map((services) => withoutAddress(cluster, services)),
      ...waiting.flatMap((service) => providerError(cluster, service) ?? []),
    ]
  },
}

/** Returns whether clients can do without a load balancer, as they often do for an ingress controller on kind and bare metal. */
const isReachableOnNodes = ({ graph }: Snapshot, service: Service): boolean =>
  Boolean(service.spec?.externalIPs?.length) || graph.backendsOf(service).some((pod) => declared(pod).some(({ hostPort }) => hostPort))

function providerError(cluster: Snapshot, service: Service): Finding | undefined {
  const subject = subjectOf('Service', service)
  const warning = cluster.eventsOf(subject).find(({ type }) => type === 'Warning')
  if (!warning) return undefined
  return {
    cause: `${subjectText(subject)} has no load balancer`,
    message: quoted(warning.message ?? warning.reason),
    about: [subject],
    evidence: [`event ${warning.reason} from ${warning.source?.component || warning.reportingComponent || 'its provider'}`],
    remedy: remedyFor(warning.message) ?? 'Fix the error that the provider reports. It retries automatically.',
    commands: [kubectlOn('describe', subject)],
  }
}

/** k3s serves each Service with pods on the nodes, and names it in their labels. */
function balancerPodsOf({ known }: Snapshot, { metadata }: Service): readonly Pod[] {
  const labelOf = ({ metadata: { labels } }: Pod, name: string): string | undefined => labels?.[`svccontroller.k3s.cattle.io/${name}`]
  return (known.pods ?? []).filter(
    (pod) => labelOf(pod, 'svcname') === metadata.name && (labelOf(pod, 'svcnamespace') ?? pod.metadata.namespace) === metadata.namespace,
  )
}

function withoutAddress(cluster: Snapshot, services: readonly [Service, ...Service[]]): Finding {
  const pods = services.flatMap((service) => balancerPodsOf(cluster, service))
  const isServed = ({ spec, status }: Service): boolean =>
    spec?.loadBalancerClass === services[0].spec?.loadBalancerClass && Boolean(status?.loadBalancer?.ingress?.length)
  if (pods.length === 0 && !cluster.services.some(isServed)) return withoutProvider(services)
  return {
    ...withoutProvider(services),
    cause: `the load balancer controller has assigned no address to ${serviceText(services[0])}${andMore(services)}`,
    because: pods.map((pod) => subjectOf('Pod', pod)),
    remedy: "The cluster has such a controller. Read its log, and check that it has a free address and the Service's ports are free.",
  }
}

function withoutProvider(services: readonly [Service, ...Service[]]): Finding {
  const { loadBalancerClass } = services[0].spec ?? {}
  return {
    cause: `no load balancer controller${loadBalancerClass ? ` for class ${loadBalancerClass}` : ''} has assigned an address to ${serviceText(services[0])}${andMore(services)}`,
    about: services.map((service) => subjectOf('Service', service)),
    evidence: ['the Service has no address in its status and no known warning events'],
    remedy: "Install your cloud's controller manager or MetalLB. Alternatively, use a NodePort Service or `kubectl port-forward`.",
    confidence: 'likely',
    symptom: 'status',
  }
}
