import type { Node, Service } from '../../../../api/types/core-v1.js'
import { sh } from '../../../../base/shell-word.js'
import type { Check, Finding } from '../../../findings/check.js'
import { sedInPlace } from '../../scripts.js'
import { lastResort } from '../../../objects/kubectl.js'
import type { Snapshot } from '../../../snapshot/snapshot.js'
import { networkSubject, subjectOf, subjectText } from '../../../objects/subject.js'
import { grouped } from '../../../objects/workloads.js'
import { nodesText } from '../../node/nodes.js'
import { adviceOn } from '../../node/on-node.js'
import { isDnsService } from '../dns-services.js'
import { clusterSettings } from './cluster-settings.js'
import { sampleKubelets } from './kubelet-reachability.js'

/** Compares the DNS Service with `clusterDNS` and `clusterDomain`, which the kubelet writes unchecked into each pod's resolv.conf. */
export const kubeletDns: Check = {
  id: 'kubelet-dns',
  area: 'network',
  title: 'kubelets whose clusterDNS or clusterDomain differs from the cluster DNS',
  explanation: {
    reads: "The kubelet's configuration file, the DNS Service and the Corefile.",
    manually: 'Compare clusterDNS and clusterDomain on the host with the DNS Service.',
    commands: ['grep -A1 -e clusterDNS -e clusterDomain /var/lib/kubelet/config.yaml', 'kubectl get service kube-dns -n kube-system'],
  },
  async run(cluster) {
    const { services, daemonSets } = cluster
    const service = services.find(isDnsService)
    const ip = service?.spec?.clusterIP
    if (!service || !ip) return []
    const [{ answers }, settings] = await Promise.all([sampleKubelets(cluster), clusterSettings(cluster)])
    const kubelets = answers.flatMap(({ node, config }) =>
      config ? [{ node, servers: config.clusterDNS ?? [], domain: config.clusterDomain?.replace(/\.$/, '') ?? '' }] : [],
    )
    const dnsIps = services.flatMap(({ spec }) => (spec?.ports?.some(({ port }) => port === 53) ? (spec.clusterIPs ?? []) : []))
    // A cache on each node listens on a link-local address or on the node's own.
    const hasCache = daemonSets.some(({ metadata }) => /dns/.test(metadata.name ?? ''))
    const isServer = (node: Node, address: string) =>
      [ip, ...dnsIps].includes(address) ||
      address.startsWith('169.254.') ||
      node.status?.addresses?.some((each) => each.address === address)
    const misdirected = hasCache ? [] : kubelets.filter(({ node, servers }) => !servers.some((address) => isServer(node, address)))
    const expected = misdirected[0]?.servers[0]
    const isServiceWrong =
      misdirected.length === kubelets.length && misdirected.every(({ servers }) => servers[0] === (settings.clusterDns ?? expected))
    if (expected && isServiceWrong) return [wrongClusterIp(service, expected)]
    const domain = kubelets.find((each) => each.domain === settings.dnsDomain)?.domain
    const mismatches = [
      ...misdirected.map(({ node, servers }) => ({ node, field: 'clusterDNS', actual: servers.join(), wanted: ip })),
      ...kubelets.flatMap(({ node, domain: actual }) =>
        domain && actual !== domain ? { node, field: 'clusterDomain', actual, wanted: domain } : [],
      ),
    ]
    return grouped(mismatches, ({ field, actual }) => `${field} ${actual}`).map((group) => wrongSetting(cluster, group))
  },
}

function wrongClusterIp(service: Service, expected: string): Finding {
  const { name, namespace, labels } = service.metadata
  const { selector, ports, clusterIP } = service.spec ?? {}
  const spec = { clusterIP: expected, selector, ports }
  const replacement = { apiVersion: 'v1', kind: 'Service', metadata: { name, namespace, labels }, spec }
  const subject = subjectOf('Service', service)
  return {
    cause: `${subjectText(subject)} has the cluster IP ${clusterIP}, but the kubelets' clusterDNS is ${expected}`,
    about: [subject],
    evidence: [`pods send their queries to ${expected}, where no Service exposes port 53`],
    remedy: `Recreate the Service with clusterIP ${expected}, because that field cannot be changed.`,
    commands: lastResort(subject, sh`echo ${JSON.stringify(replacement)} | kubectl replace --force -n ${namespace} -f -`),
  }
}

type Mismatch = { readonly node: Node; readonly field: string; readonly actual: string; readonly wanted: string }

function wrongSetting(cluster: Snapshot, group: readonly [Mismatch, ...Mismatch[]]): Finding {
  const [{ field, actual, wanted }] = group
  const names = group.map(({ node }) => node.metadata.name ?? '')
  const line = field === 'clusterDNS' ? `clusterDNS: [${wanted}]` : `clusterDomain: ${wanted}`
  // The first expression deletes the field with its list items, and the second adds it again.
  const edits = [`/^${field}:/,/^[a-z]/{/^${field}:/d;/^ *- /d}`, `/^kind:/a ${line}`]
  const script = `${sedInPlace('/var/lib/kubelet/config.yaml', sh`-e ${edits[0]} -e ${edits[1]}`)} && systemctl restart kubelet`
  const remedy = `Set ${field} to ${wanted} in the kubelet's configuration, restart the kubelet, and recreate the pods on the node.`
  const advice = names.map((node) => adviceOn(cluster, node, remedy, script))
  return {
    cause: `${field} of the kubelet on ${nodesText(group.map(({ node }) => node))} is ${actual || 'not set'}, but the cluster DNS ${field === 'clusterDNS' ? 'is at' : 'serves'} ${wanted}`,
    about: names.map((node) => networkSubject('Traffic', node)),
    evidence: ['the kubelet writes this value into the resolv.conf of each new pod'],
    remedy: advice[0]?.remedy ?? remedy,
    commands: [...new Set(advice.flatMap(({ commands = [] }) => commands))],
  }
}
