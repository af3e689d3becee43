/**
 * Sends traffic between test pods. DNS needs Services, and Services need the pod network, so each finding names the layer below it in
 * `because`. It also names the objects that the read-only checks report, because those checks know more about the cause.
 */
import { sh } from '../../base/shell-word.js'
import {
  type Attempt,
  attemptText,
  hasFailed,
  type Lookup,
  lookupText,
  tryLargeResponses,
  tryLookups,
  tryPodsAcrossNodes,
  tryPodsOnOneNode,
  tryServices,
} from '../../test-pods/attempts.js'
import type { Check, Finding } from '../findings/check.js'
import { dnsServiceSubject } from '../checks/network/addons/addons.js'
import { isDnsService } from '../checks/network/dns-services.js'
import { PartlyChecked } from '../findings/partly-checked.js'
import { componentSubject, controllerManagerSubjects, networkSubject, subjectOf } from '../objects/subject.js'
import { networkSubjects, nodesText, observed, podTraffic, type Probing, serviceTraffic, unique } from './probing.js'

export const podNetworkProbe: Check<Probing> = {
  id: 'probe-pod-network',
  area: 'network',
  title: 'pods that cannot reach other pods (needs --probe)',
  explanation: {
    reads: 'The results of connections between temporary pods.',
    manually: 'Connect from a pod to the address of a pod on another node.',
    commands: ['kubectl get pods -A -o wide', 'kubectl exec POD -n NAMESPACE -- nc -vz POD_IP PORT'],
  },
  async run({ scratch, stations }) {
    const attempts = (await Promise.all([tryPodsOnOneNode(scratch, stations), tryPodsAcrossNodes(scratch, stations)])).flat()
    const failed = attempts.filter(hasFailed)
    if (failed.length === 0) return []
    const suspects = suspectsOf(failed)
    const isLocal = failed.some(({ from, to }) => from === to)
    return [
      {
        ...observed(attempts, attemptText),
        cause: `the pod network does not carry traffic ${isLocal ? 'between pods on' : 'to or from'} ${nodesText(suspects)}`,
        about: [podTraffic],
        because: suspects.flatMap(networkSubjects),
        remedy: isLocal
          ? 'Check the network plugin there, its cluster-wide policies, and firewall rules that drop forwarded packets.'
          : "Check the routes to the other nodes' pod CIDRs, that net.ipv4.ip_forward is 1, and that no firewall blocks the network plugin's traffic between nodes.",
      },
    ]
  },
}

/** Handshakes and health checks fit in small packets, so a path that drops large ones looks healthy until a response is long. */
export const packetSizeProbe: Check<Probing> = {
  id: 'probe-packet-size',
  area: 'network',
  title: 'nodes between which small packets arrive and full-size ones do not (needs --probe)',
  explanation: {
    reads: 'The results of small and large downloads between temporary pods on different nodes.',
    manually: 'On a host, send another host a packet of the full MTU that must not be fragmented. SIZE is the MTU minus 28.',
    commands: ['ip link', 'ping -M do -s SIZE NODE_IP'],
  },
  async run({ scratch, stations }) {
    if (stations.length < 2) throw new PartlyChecked('test pods run on only one node', [])
    const attempts = await tryLargeResponses(scratch, stations)
    const failed = attempts.filter(hasFailed)
    const suspects = suspectsOf(failed)
    const finding: Finding = {
      ...observed(attempts, attemptText),
      cause: `full-size packets to or from the pods on ${nodesText(suspects)} are lost while small ones arrive, so the path does not carry the pods' MTU`,
      about: [],
      because: suspects.map((node) => networkSubject('Traffic', node)),
      remedy:
        "Compare the MTU of the interfaces there with that of the other nodes and of the network between them. The pods' MTU must leave room for the overlay's headers, which take 50 bytes with VXLAN. Check that no firewall drops ICMP.",
    }
    const findings = failed.length > 0 ? [finding] : []
    const untried = stations.length * (stations.length - 1) - attempts.length
    if (untried > 0) throw new PartlyChecked(`even small requests fail on ${untried} of the paths between nodes`, findings)
    return findings
  },
}

export const serviceProbe: Check<Probing> = {
  id: 'probe-services',
  area: 'network',
  title: 'cluster IPs that pods cannot reach (needs --probe)',
  explanation: {
    reads: 'The results of connections from temporary pods to cluster IPs.',
    manually: 'Connect to the cluster IP, then to a pod. If only the pod responds, check kube-proxy.',
    commands: ['kubectl exec POD -n NAMESPACE -- nc -vz CLUSTER_IP PORT'],
  },
  async run({ cluster, scratch, stations }) {
    const attempts = await tryServices(scratch, stations)
    const failed = attempts.filter(hasFailed)
    if (failed.length === 0) return []
    const nodes = unique(failed.map(({ from }) => from))
    const finding = {
      ...observed(attempts, attemptText),
      about: [serviceTraffic],
      because: [
        podTraffic,
        ...controllerManagerSubjects,
        ...nodes.flatMap((node) => [...networkSubjects(node), componentSubject('kube-proxy', node)]),
      ],
    }
    // A reply from the same bridge skips the reverse NAT unless bridged packets pass through netfilter.
    if (stations.length > 1 && failed.every(({ from, to }) => from === to))
      return [
        {
          ...finding,
          cause: `pods on ${nodesText(nodes)} cannot reach a Service whose endpoint is on their own node, so bridged packets bypass netfilter`,
          remedy: 'Load the br_netfilter module there, and set net.bridge.bridge-nf-call-iptables to 1.',
          confidence: 'likely',
          symptom: 'request',
        },
      ]
    const proxy = cluster.known.pods?.find(
      ({ metadata, spec }) => metadata.labels?.['k8s-app'] === 'kube-proxy' && spec?.nodeName === nodes[0],
    )
    return [
      {
        ...finding,
        cause: `kube-proxy or its replacement does not forward traffic for a new Service on ${nodesText(nodes)}`,
        remedy: 'Check that it runs there and reaches the API server, and read its log.',
        commands: proxy ? [sh`kubectl logs ${proxy.metadata.name} -n ${proxy.metadata.namespace}`] : [],
      },
    ]
  },
}

export const dnsProbe: Check<Probing> = {
  id: 'probe-dns',
  area: 'network',
  title: 'Service names that pods cannot resolve (needs --probe)',
  explanation: {
    reads: 'The results of DNS lookups in temporary pods.',
    manually: 'Resolve a Service name from a pod.',
    commands: ['kubectl run test --rm -i --restart=Never --image=busybox -- nslookup kubernetes.default.svc.cluster.local'],
  },
  async run({ cluster, scratch, stations }) {
    const lookups = await tryLookups(scratch, stations)
    const failed = lookups.filter(hasFailed)
    if (failed.length === 0) return []
    const nodes = unique(failed.map(({ from }) => from))
    const service = cluster.known.services?.find(isDnsService)
    const subject = service ? subjectOf('Service', service) : dnsServiceSubject
    return [
      {
        ...observed(lookups, lookupText),
        ...lookupProblem(failed, nodesText(nodes), service?.spec?.clusterIP),
        about: [subject],
        because: [subject, podTraffic, serviceTraffic, ...nodes.flatMap(networkSubjects)],
      },
    ]
  },
}

function lookupProblem(failed: readonly Lookup[], nodes: string, dnsIp: string | undefined): Omit<Finding, 'about' | 'evidence'> {
  const servers = unique(failed.map(({ nameserver = 'no name server' }) => nameserver))
  if (dnsIp !== undefined && !servers.includes(dnsIp))
    return {
      cause: `the kubelet's clusterDNS on ${nodes} sends pods to ${servers.join(', ')}, which does not resolve Service names`,
      remedy: `Set clusterDNS to ${dnsIp} in the kubelet's configuration, restart the kubelet, and recreate the pods. If you use a node-local DNS cache, check it instead.`,
      confidence: 'likely',
      symptom: 'request',
    }
  return {
    cause: `cluster DNS at ${servers.join(', ')} does not resolve ${failed[0]?.target.replace(/^.*?\.svc\b/, 'Service names under svc')} for pods on ${nodes}`,
    remedy:
      "Read the DNS server's log. Check that the kubernetes plugin in its Corefile serves the kubelet's clusterDomain, and that no NetworkPolicy blocks port 53.",
    commands: ['kubectl logs -n kube-system -l k8s-app=kube-dns'],
  }
}

/** Returns the one node that all failed attempts have in common, or else every node that they involve. */
function suspectsOf(failed: readonly Attempt[]): readonly string[] {
  const involved = unique(failed.flatMap(({ from, to }) => [from, to]))
  const common = involved.filter((node) => failed.every(({ from, to }) => from === node || to === node))
  return common.length === 1 ? common : involved
}
