import { isReady } from '../../../../api/conditions.js'
import { internalIps } from '../../../../api/node-addresses.js'
import { StatusError } from '../../../../api/status.js'
import type { Node } from '../../../../api/types/core-v1.js'
import type { Status } from '../../../../api/types/meta-v1.js'
import { sh } from '../../../../base/shell-word.js'
import { resources } from '../../../../client/resources.js'
import type { Check, Finding } from '../../../findings/check.js'
import { type FactKind, factOf } from '../../../logs/facts.js'
import { notRecordedStatus, unlessFailed } from '../../../reads/out-of-reach.js'
import { jsonIn } from '../../../objects/parsing.js'
import { PartlyChecked } from '../../../findings/partly-checked.js'
import type { Snapshot } from '../../../snapshot/snapshot.js'
import { componentSubject, machineSubject, networkSubject, type Subject, subjectOf } from '../../../objects/subject.js'
import { clipped } from '../../../objects/text.js'
import { grouped } from '../../../objects/workloads.js'
import { controlPlaneNodes, staticPods } from '../../control-plane/components.js'
import { nodesText } from '../../node/nodes.js'
import { needsAddons } from './addons.js'

interface Obstacle {
  /** The kinds of a network error, or the pattern of another one. */
  readonly sign: readonly FactKind[] | RegExp
  readonly why: string
  readonly remedy: string
}

const rejectedClient: Obstacle = {
  sign: /HTTP 401|Unauthorized|provide credentials|unknown ca|bad certificate/i,
  why: "the kubelet rejects the API server's client certificate",
  remedy: "Check that the kubelet's authentication.x509.clientCAFile is the CA that signed kube-apiserver's --kubelet-client-certificate.",
}

const lostPackets: Obstacle = {
  sign: ['connection-timeout', 'no-route'],
  why: 'packets do not arrive',
  remedy:
    "Allow the port from the control plane in every firewall and security group. If the address is wrong, set the kubelet's --node-ip.",
}

/** The first match counts. Each pattern covers the wording of Go and of Node.js. */
const obstacles: readonly Obstacle[] = [
  {
    sign: ['unknown-host', 'dns-unreachable'],
    why: "the node's hostname does not resolve",
    remedy: 'Put InternalIP first in --kubelet-preferred-address-types of kube-apiserver, or add the hostname to DNS.',
  },
  {
    sign: /no preferred addresses/,
    why: 'the Node has no address of a preferred type',
    remedy: "Add InternalIP to --kubelet-preferred-address-types of kube-apiserver, or set the kubelet's --node-ip.",
  },
  {
    sign: ['connection-refused'],
    why: 'the connection is refused',
    remedy: "Check that the kubelet's address and port settings match the Node's address, and that no firewall rejects the port.",
  },
  {
    sign: /tls: internal error|alert internal error/,
    why: 'the kubelet has no serving certificate',
    remedy: "Approve the kubelet's pending CertificateSigningRequest.",
  },
  rejectedClient,
  {
    sign: /Forbidden/,
    why: "the kubelet does not authorize the API server's user",
    remedy: 'Bind the ClusterRole system:kubelet-api-admin to the user in --kubelet-client-certificate of kube-apiserver.',
  },
  {
    sign: /x509|certificate/,
    why: "the API server rejects the kubelet's serving certificate",
    remedy: "Issue a serving certificate for the node's address from the CA in --kubelet-certificate-authority of kube-apiserver.",
  },
  lostPackets,
]

function obstacleOf(error: string): Omit<Obstacle, 'sign'> {
  const fact = factOf(error)
  const known = obstacles.find(({ sign }) => (sign instanceof RegExp ? sign.test(error) : fact && sign.includes(fact.kind)))
  return known ?? { why: 'the request fails', remedy: "Read the kubelet's log on the node." }
}

/** Queries kubelets through the API server. A node stays Ready without that path, because its kubelet connects for the heartbeats. */
export const kubeletReachability: Check = {
  id: 'kubelet-reachability',
  area: 'network',
  title: 'kubelets that the API server cannot reach, so that logs and exec fail',
  explanation: {
    reads: 'Nodes, and responses that the API server fetches from kubelets.',
    manually: "Request the kubelet's health through the API server.",
    commands: ['kubectl get --raw /api/v1/nodes/NODE/proxy/healthz'],
  },
  async run(cluster) {
    const { answers, total } = await sampleKubelets(cluster)
    const failed = answers.flatMap(({ node, error, obstacle, isSilent }) =>
      error && obstacle ? [{ node, error, obstacle, isSilent }] : [],
    )
    const requests = (failed[0] && (await unlessFailed(cluster.list(resources.certificateSigningRequests)))) ?? []
    const apiServers = controlPlaneNodes(staticPods(cluster)).map((node) => componentSubject('kube-apiserver', node))
    const reasonsFor = ({ metadata: { name = '' } }: Node): readonly Subject[] => [
      ...kubeletSubjects(name),
      ...requests.filter(({ spec }) => spec.username === `system:node:${name}`).map((each) => subjectOf('CertificateSigningRequest', each)),
    ]
    const findings = grouped(failed, ({ obstacle }) => obstacle.why).map((group): Finding => {
      const [{ node, error, obstacle, isSilent }] = group
      const nodes = group.map((each) => each.node)
      return {
        cause: `the API server cannot reach the kubelet on ${nodesText(nodes)} at ${addressOf(node)}, so logs and exec fail: ${obstacle.why}`,
        about: nodes.map(({ metadata }) => networkSubject('KubeletPort', metadata.name ?? '')),
        // Suspect the API servers only if every kubelet fails.
        because: [...nodes.flatMap(reasonsFor), ...(failed.length === answers.length ? apiServers : [])],
        evidence: [`Node ${node.metadata.name}: ${clipped(error)}`],
        remedy: obstacle.remedy,
        commands: [sh`kubectl get --raw /api/v1/nodes/${node.metadata.name}/proxy/healthz --request-timeout=10s`],
        confidence: isSilent ? 'likely' : 'certain',
        symptom: 'request',
        isClusterWide: true,
      }
    })
    if (answers.length < total) throw new PartlyChecked(`only a sample of ${answers.length} of ${total} kubelets was queried`, findings)
    return findings
  },
}

/** Returns the subjects whose problems would explain why a node's kubelet cannot be reached. */
export function kubeletSubjects(node = ''): readonly Subject[] {
  return [networkSubject('KubeletPort', node), machineSubject(node), componentSubject('kubelet', node)]
}

function addressOf(node: Node): string {
  const [address] = internalIps(node)
  return `${address ? `${address}, ` : ''}port ${node.status?.daemonEndpoints?.kubeletEndpoint?.Port}`
}

const sampleSize = 30

interface KubeletAnswer {
  readonly node: Node
  /** The running configuration. Absent if the request failed or the kubelet does not serve it. */
  readonly config?: { readonly clusterDNS?: readonly string[]; readonly clusterDomain?: string }
  readonly error?: string
  readonly obstacle?: Omit<Obstacle, 'sign'>
  readonly isSilent?: true
}

/** Queries some or all of the `total` kubelets over the path of `kubectl logs`. Throws StatusError if the user may not do so. */
export async function sampleKubelets(cluster: Snapshot): Promise<{ readonly answers: readonly KubeletAnswer[]; readonly total: number }> {
  const nodes = cluster.nodes.filter((node) => needsAddons(node) && isReady(node) && node.status?.daemonEndpoints?.kubeletEndpoint?.Port)
  // Nodes of one pool have similar names, so equal steps through the sorted list reach every large pool.
  const step = Math.ceil(nodes.length / sampleSize)
  const query = (some: readonly Node[]) => Promise.all(some.map((node) => answerOf(cluster, node)))
  const sample = await query(nodes.filter((_, at) => at % step === 0))
  // Query no more kubelets after a timeout, which is slow and already shows the failure.
  const answers = sample.some(({ isSilent }) => isSilent) && !cluster.isComplete ? sample : await query(nodes)
  return { answers, total: nodes.length }
}

async function answerOf(cluster: Snapshot, node: Node): Promise<KubeletAnswer> {
  const proxy = `/api/v1/nodes/${encodeURIComponent(node.metadata.name ?? '')}/proxy`
  // A busy node can miss one deadline, so a second request decides.
  const response = (await cluster.forwarded(`${proxy}/configz`)) ?? (await cluster.forwarded(`${proxy}/healthz`))
  if (!response) return { node, error: 'the request timed out twice', obstacle: lostPackets, isSilent: true }
  const { status, body } = response
  const json = jsonIn(body) as (Status & { readonly kubeletconfig?: KubeletAnswer['config'] }) | undefined
  if (status === 200) return { node, config: json?.kubeletconfig }
  // A kubelet without debugging handlers responds with 404 or 405, and 429 comes from a busy API server.
  if ([404, 405, 429].includes(status)) return { node }
  // A kubelet rejects a request in plain text. A Status is the API server's response to the user.
  if (json?.kind === 'Status' && (status === 403 || json.message === notRecordedStatus.message)) throw new StatusError(json)
  if (json?.message !== undefined) return { node, error: json.message, obstacle: obstacleOf(json.message) }
  return { node, error: `HTTP ${status}: ${body.trim()}`, obstacle: status === 401 ? rejectedClient : obstacleOf(body) }
}
