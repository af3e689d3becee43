/** Queries every kubelet through the API server. The read-only checks query a sample, and accept a response from any kubelet. */
import { isReady } from '../../api/conditions.js'
import { StatusError } from '../../api/status.js'
import type { Node } from '../../api/types/core-v1.js'
import type { Status } from '../../api/types/meta-v1.js'
import { runtimeOf } from '../../test-pods/test-nodes.js'
import type { Check, Finding } from '../findings/check.js'
import { kubeletSubjects } from '../checks/network/addons/kubelet-reachability.js'
import { nodesText } from '../checks/node/nodes.js'
import { jsonIn } from '../objects/parsing.js'
import { PartlyChecked } from '../findings/partly-checked.js'
import type { Snapshot } from '../snapshot/snapshot.js'
import { networkSubject } from '../objects/subject.js'
import { clipped } from '../objects/text.js'
import { evidenceMax, type Probing } from './probing.js'

/** With neither `responder` nor `error`, a kubelet has responded without its name. */
interface Answer {
  readonly node: Node
  /** The name of the node whose kubelet has responded. */
  readonly responder?: string | undefined
  readonly error?: string
}

const requestsAtOnce = 50

export const kubeletProbe: Check<Pick<Probing, 'cluster'>> = {
  id: 'probe-kubelets',
  area: 'network',
  title: "nodes at whose address no kubelet, or another node's kubelet, responds (needs --probe)",
  explanation: {
    reads: 'Nodes, and the node name in the statistics that the API server fetches from each kubelet.',
    manually: "Request the kubelet's statistics through the API server, and compare nodeName with the name of the node.",
    commands: ['kubectl get nodes -o wide', 'kubectl get --raw /api/v1/nodes/NODE/proxy/stats/summary'],
  },
  async run({ cluster }) {
    const nodes = cluster.nodes.filter(
      (node) => runtimeOf(node) === 'containers' && isReady(node) && node.status?.daemonEndpoints?.kubeletEndpoint?.Port,
    )
    const answers: Answer[] = []
    for (let at = 0; at < nodes.length; at += requestsAtOnce) {
      const batch = await Promise.all(nodes.slice(at, at + requestsAtOnce).map((node) => answerOf(cluster, node)))
      answers.push(...batch)
      // Stop if a whole batch fails, because waiting for every timeout would take minutes on a large cluster.
      if (batch.every(({ error }) => error)) break
    }
    const misdirected = answers.filter(({ node, responder }) => responder && responder !== node.metadata.name)
    const failed = answers.filter(({ error }) => error)
    const findings = misdirected.map(wrongKubelet)
    if (failed.length > 0) findings.push(unreachable(failed))
    const unknown = nodes.length - answers.filter(({ responder, error }) => responder ?? error).length
    if (unknown > 0)
      throw new PartlyChecked(`${unknown} of ${nodes.length} kubelets were not queried or did not report their name`, findings)
    return findings
  },
}

/** Throws StatusError Forbidden if the user cannot use the proxy subresource of nodes. */
async function answerOf(cluster: Snapshot, node: Node): Promise<Answer> {
  const proxy = `/api/v1/nodes/${encodeURIComponent(node.metadata.name ?? '')}/proxy`
  // A busy node can miss the deadline for its statistics, so a cheaper request decides whether it is reachable.
  const response =
    (await cluster.forwarded(`${proxy}/stats/summary?only_cpu_and_memory=true`)) ?? (await cluster.forwarded(`${proxy}/healthz`))
  if (!response) return { node, error: 'the request timed out twice' }
  const { status, body } = response
  const json = jsonIn(body) as (Status & { readonly node?: { readonly nodeName?: string } }) | undefined
  if (status === 200) return { node, responder: json?.node?.nodeName }
  // A kubelet responds with errors in plain text. A Status comes from the API server.
  if (json?.kind !== 'Status') return status === 401 || status === 403 ? { node, error: `HTTP ${status}: ${body.trim()}` } : { node }
  if (status === 403) throw new StatusError(json)
  return status >= 500 ? { node, error: json.message ?? `HTTP ${status}` } : { node }
}

function wrongKubelet({ node, responder }: Answer): Finding {
  const { name = '' } = node.metadata
  const addresses = (node.status?.addresses ?? []).map(({ type, address }) => `${type} ${address}`)
  return {
    cause: `the API server reaches the kubelet of ${responder} at the address of Node ${name}, so logs and exec fail for the pods on ${name}`,
    about: [networkSubject('KubeletPort', name)],
    because: kubeletSubjects(name),
    evidence: [
      `Node ${name} has the addresses ${addresses.join(', ')}`,
      `the response to a request for ${name} has the nodeName ${responder}`,
    ],
    remedy: `Set the kubelet's --node-ip on ${name} to an address that only this host has, and restart the kubelet. If the address is right, look for a stale DNS record or a NAT rule between the control plane and the node.`,
    commands: ['kubectl get nodes -o wide'],
    isClusterWide: true,
  }
}

function unreachable(failed: readonly Answer[]): Finding {
  const nodes = failed.map(({ node }) => node)
  return {
    cause: `requests from the API server to the kubelet fail on ${nodesText(nodes)}`,
    about: [],
    because: nodes.flatMap(({ metadata }) => kubeletSubjects(metadata.name)),
    evidence: failed.slice(0, evidenceMax).map(({ node, error }) => clipped(`Node ${node.metadata.name}: ${error}`)),
    remedy: "Check the Node's address, that firewalls allow the kubelet's port from the control plane, and the kubelet's log.",
    commands: ['kubectl get nodes -o wide'],
    isClusterWide: true,
  }
}
