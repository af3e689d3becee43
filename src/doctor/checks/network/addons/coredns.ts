import type { Pod, Service } from '../../../../api/types/core-v1.js'
import type { Check, Finding } from '../../../findings/check.js'
import type { MessageId } from '../../../errors/components/messages.js'
import { editCommand } from '../../../objects/kubectl.js'
import { unlessFailed } from '../../../reads/out-of-reach.js'
import type { Snapshot } from '../../../snapshot/snapshot.js'
import { networkSubject, subjectText } from '../../../objects/subject.js'
import { isDnsService } from '../dns-services.js'
import { inspectAddon, type LogRule } from './addon-logs.js'
import { type Addon, addonsOf } from './addons.js'
import { clusterSettings } from './cluster-settings.js'
import { corefileMistake } from './corefile-rules.js'
import { type Corefile, corefileOf } from './corefile.js'
import { dnsServerOf } from './dns-service.js'
import { sampleKubelets } from './kubelet-reachability.js'
import { fileText } from './mounted-file.js'
import { patchContainerCommand, patchPodsCommand, restartCommand } from './repairs.js'

export const coredns: Check = {
  id: 'coredns',
  area: 'network',
  title: 'CoreDNS with a forwarding loop, an invalid or incomplete Corefile, or too few privileges',
  explanation: {
    reads: 'The CoreDNS pods, their logs and the Corefile.',
    manually:
      'Read the log for a loop, a parse error or a denied operation. Check that the Corefile has the kubernetes and forward plugins.',
    commands: ['kubectl logs -n kube-system -l k8s-app=kube-dns', 'kubectl get configmap coredns -n kube-system -o yaml'],
  },
  async run(cluster) {
    const addons = await addonsOf(cluster, 'dns')
    const service = cluster.services.find(isDnsService)
    const server = service && dnsServerOf(service, addons)
    return (await Promise.all(addons.map((addon) => inspect(cluster, addon, addon === server ? service : undefined)))).flat()
  },
}

async function inspect(cluster: Snapshot, addon: Addon, service: Service | undefined): Promise<readonly Finding[]> {
  const lookup = corefileOf(cluster, addon)
  const [{ corefile } = {}, domain] = await Promise.all([unlessFailed(lookup), clusterDomain(cluster)])
  const serviceIps = service?.spec?.clusterIPs ?? [service?.spec?.clusterIP ?? []].flat()
  return inspectAddon(cluster, addon, {
    mistake: async () => (corefile ? corefileMistake({ addon, corefile, domain, serviceIps }) : (await lookup).mistake),
    errors: (pod) => corednsErrors(addon, corefile, pod),
  })
}

/** Returns the domain on which the kubelets agree, or else the one that the installer recorded. */
async function clusterDomain(cluster: Snapshot): Promise<string | undefined> {
  const [sample, settings] = await Promise.all([unlessFailed(sampleKubelets(cluster)), unlessFailed(clusterSettings(cluster))])
  const domains = new Set(sample?.answers.flatMap(({ config }) => config?.clusterDomain?.replace(/\.$/, '') || []))
  return domains.size === 1 ? [...domains][0] : settings?.dnsDomain
}

/** Returns the repairs for the errors of CoreDNS that only its log shows. */
function corednsErrors(addon: Addon, corefile: Corefile | undefined, pod: Pod): readonly LogRule[] {
  const node = pod.spec?.nodeName ?? ''
  const editCorefile = corefile ? [editCommand(corefile.configMap)] : []
  return [
    { id: 'dnsLoop', because: [networkSubject('Resolver', node)], commands: editCorefile },
    { id: 'dnsNoUpstream', commands: editCorefile },
    ...droppedCapability(addon),
    {
      id: 'dnsBindDenied',
      commands: [patchPodsCommand(addon, { securityContext: { sysctls: [{ name: 'net.ipv4.ip_unprivileged_port_start', value: '53' }] } })],
    },
    { id: 'dnsExecDenied' },
    {
      id: 'corefileInvalid',
      refine({ line, message = '' }) {
        // The log keeps an error after the Corefile is corrected, so check that it still applies.
        const quoted = /['"]([^'"]+)['"]/.exec(message)?.[1]
        const isCurrent = quoted ? corefile?.text.split(/\s+/).includes(quoted) : !pod.status?.containerStatuses?.[0]?.ready
        return corefile && isCurrent ? { cause: `the ${fileText(corefile)} is invalid${line ? ` in line ${line}` : ''}` } : undefined
      },
      commands: [...editCorefile, restartCommand(addon)],
    },
    // Wait for a symptom, because healthy clusters also log a few timeouts.
    { id: 'dnsUpstreamDown', because: [networkSubject('Traffic', node)], commands: editCorefile, isLatent: true },
  ]
}

/** The official binary has NET_BIND_SERVICE as a file capability, so the kernel does not even run it without that capability. */
function droppedCapability(addon: Addon): readonly LogRule[] {
  const { add = [], drop = [] } = addon.container.securityContext?.capabilities ?? {}
  const covers = (name: string) => /^(all|(CAP_)?NET_BIND_SERVICE)$/i.test(name)
  const capabilities = { add: [...new Set([...add, 'NET_BIND_SERVICE'])], drop: drop.filter((name) => !name.endsWith('NET_BIND_SERVICE')) }
  const isKept = !drop.some(covers) || (add.some(covers) && capabilities.drop.length === drop.length)
  const ids: readonly MessageId[] = isKept ? [] : ['dnsBindDenied', 'dnsExecDenied']
  return ids.map((id) => ({
    id,
    cause: `${subjectText(addon.subject)} drops the NET_BIND_SERVICE capability, which CoreDNS needs for port 53`,
    remedy: "Add NET_BIND_SERVICE to the container's securityContext.capabilities.",
    commands: [patchContainerCommand(addon, { securityContext: { capabilities } })],
    confidence: 'certain',
  }))
}
