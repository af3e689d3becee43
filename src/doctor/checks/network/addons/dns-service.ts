import type { Pod, Service } from '../../../../api/types/core-v1.js'
import { selects, targetPort } from '../../../../controllers/common/service-pods.js'
import { selectsPods } from '../../../../dependencies/graph.js'
import type { Check } from '../../../findings/check.js'
import { jsonPatch } from '../../../objects/kubectl.js'
import type { Snapshot } from '../../../snapshot/snapshot.js'
import { subjectOf, subjectText } from '../../../objects/subject.js'
import type { Mistake } from '../../../findings/conclusion.js'
import { dnsWiringSubject, isDnsService } from '../dns-services.js'
import { labelsText, servicePortPatch } from '../services.js'
import { templatePod } from '../templates.js'
import { type Addon, addonsOf } from './addons.js'
import { corefileOf } from './corefile.js'

/** Other Service checks see only the ports that pods declare. This one knows that clients use 53/UDP, and where CoreDNS listens. */
export const dnsService: Check = {
  id: 'dns-service',
  area: 'network',
  title: 'a DNS Service whose selector or ports do not lead to CoreDNS',
  explanation: {
    reads: 'The DNS Service and the CoreDNS pods.',
    manually: "Compare the Service's selector and target ports with the pods.",
    commands: ['kubectl describe service kube-dns -n kube-system', 'kubectl get pods -n kube-system --show-labels'],
  },
  async run(cluster) {
    const addons = await addonsOf(cluster, 'dns')
    const service = cluster.services.find(isDnsService)
    const addon = service && dnsServerOf(service, addons)
    if (!service || !addon || !selectsPods(service)) return []
    const mistake = selects(service, templatePod(addon.object))
      ? await wrongPorts(cluster, service, addon)
      : wrongSelector(cluster, service, addon)
    return mistake ? [{ ...mistake, about: [subjectOf('Service', service), dnsWiringSubject] }] : []
  },
}

/** Returns the CoreDNS workload that the Service selects, or else the only one. */
export function dnsServerOf(service: Service, addons: readonly Addon[]): Addon | undefined {
  return addons.find((addon) => selects(service, templatePod(addon.object))) ?? (addons.length === 1 ? addons[0] : undefined)
}

function wrongSelector({ pods }: Snapshot, service: Service, addon: Addon): Mistake | undefined {
  const servesDns = ({ spec }: Pod) => spec?.containers.some(({ ports }) => ports?.some(({ protocol }) => protocol === 'UDP'))
  if (pods.some((pod) => pod.metadata.namespace === 'kube-system' && selects(service, pod) && servesDns(pod))) return undefined
  const subject = subjectOf('Service', service)
  const labels = addon.object.spec?.selector.matchLabels ?? templatePod(addon.object).metadata.labels ?? {}
  return {
    cause: `${subjectText(subject)} selects ${labelsText(service.spec?.selector ?? {})}, but ${subjectText(addon.subject)} labels its pods ${labelsText(labels)}`,
    evidence: ['the Service leads to no DNS server, so names do not resolve'],
    remedy: 'Correct the selector.',
    commands: [jsonPatch(subject, { op: 'replace', path: '/spec/selector', value: labels })],
  }
}

async function wrongPorts(cluster: Snapshot, service: Service, addon: Addon): Promise<Mistake | undefined> {
  const { corefile } = await corefileOf(cluster, addon)
  const subject = subjectOf('Service', service)
  const { ports = [] } = service.spec ?? {}
  const declared = addon.container.ports?.filter(({ protocol }) => protocol === 'UDP').map(({ containerPort }) => containerPort) ?? []
  const listening = corefile?.blocks.flatMap(({ keys }) => keys.map(({ port }) => port)) ?? declared
  const [port] = listening
  if (port === undefined) return undefined
  const evidence = [`the Service has the ports ${ports.map((each) => `${each.port}/${each.protocol} to ${each.targetPort}`).join(', ')}`]
  if (!ports.some((each) => each.port === 53 && each.protocol === 'UDP')) {
    const meant = ports.find(({ name, protocol }) => protocol === 'UDP' || name === 'dns')
    const value = { name: meant?.name ?? 'dns', port: 53, protocol: 'UDP', targetPort: port } as const
    const command = meant ? servicePortPatch(service, [meant], value) : jsonPatch(subject, { op: 'add', path: '/spec/ports/-', value })
    const cause = `${subjectText(subject)} does not expose port 53/UDP, to which pods send their queries`
    return { cause, evidence, remedy: 'Expose port 53/UDP.', commands: [command] }
  }
  const wrong = ports.filter((each) => each.port === 53 && !listening.includes(targetPort(templatePod(addon.object), each) ?? 0))
  if (!wrong[0]) return undefined
  return {
    cause: `port 53 of ${subjectText(subject)} has targetPort ${wrong[0].targetPort}, but ${corefile ? 'the Corefile makes CoreDNS listen' : 'CoreDNS listens'} on port ${port}`,
    evidence,
    remedy: `Set targetPort to ${port}.`,
    commands: [servicePortPatch(service, wrong, { targetPort: port })],
  }
}
