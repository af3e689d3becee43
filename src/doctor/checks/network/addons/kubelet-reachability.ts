import type { Node } from '../../../../api/types/core-v1.js'
import { sh } from '../../../../base/shell-word.js'
import { resources } from '../../../../client/resources.js'
import type { Check, Finding } from '../../../check.js'
import { PartlyChecked } from '../../../partly-checked.js'
import { componentSubject, machineSubject, networkSubject, type Subject, subjectOf } from '../../../subject.js'
import { clipped } from '../../../text.js'
import { visible } from '../../../visible.js'
import { grouped } from '../../../workloads.js'
import { controlPlaneNodes, staticPods } from '../../control-plane/components.js'
import { nodesText } from '../../node/nodes.js'
import { sampleKubelets, timedOut } from './kubelets.js'

interface Obstacle {
  readonly pattern: RegExp
  readonly why: string
  readonly remedy: string
}

/** The first match counts. Each pattern covers the wording of Go and of Node.js. */
const obstacles: readonly Obstacle[] = [
  {
    pattern: /no such host|ENOTFOUND|EAI_AGAIN|lookup .* on /,
    why: "the node's hostname does not resolve",
    remedy: 'Put InternalIP first in --kubelet-preferred-address-types of kube-apiserver, or add the hostname to DNS.',
  },
  {
    pattern: /no preferred addresses/,
    why: 'the Node has no address of a type in --kubelet-preferred-address-types',
    remedy: "Add InternalIP to that flag of kube-apiserver, or set the kubelet's --node-ip.",
  },
  {
    pattern: /refused/i,
    why: 'the connection is refused',
    remedy: "Check that the kubelet's address and port settings match the Node's address, and that no firewall rejects the port.",
  },
  {
    pattern: /tls: internal error|alert internal error/,
    why: 'the kubelet has no serving certificate',
    remedy: "Approve the kubelet's pending CertificateSigningRequest.",
  },
  {
    pattern: /HTTP 401|Unauthorized|provide credentials|unknown ca|bad certificate/i,
    why: "the kubelet rejects the API server's client certificate",
    remedy:
      "Check that the kubelet's authentication.x509.clientCAFile is the CA that signed kube-apiserver's --kubelet-client-certificate.",
  },
  {
    pattern: /Forbidden/,
    why: "the kubelet does not authorize the API server's user",
    remedy: 'Bind the ClusterRole system:kubelet-api-admin to the user in --kubelet-client-certificate of kube-apiserver.',
  },
  {
    pattern: /x509|certificate/,
    why: "the API server rejects the kubelet's serving certificate",
    remedy: "Issue a serving certificate for the node's address from the CA in --kubelet-certificate-authority of kube-apiserver.",
  },
  {
    pattern: /time(d )?out|no route to host|unreach/i,
    why: 'packets do not arrive',
    remedy:
      "Allow the port from the control plane in every firewall and security group. If the address is wrong, set the kubelet's --node-ip.",
  },
]
const otherObstacle: Obstacle = { pattern: /^/, why: 'the request fails', remedy: "Read the kubelet's log on the node." }

/** A node stays Ready while the API server cannot reach it, because the kubelet opens the connection for its heartbeats. */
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
    const failed = answers.flatMap(({ node, error }) =>
      error ? [{ node, error, obstacle: obstacles.find(({ pattern }) => pattern.test(error)) ?? otherObstacle }] : [],
    )
    const requests = failed.length > 0 ? await visible(cluster, resources.certificateSigningRequests) : []
    const apiServers = controlPlaneNodes(await staticPods(cluster)).map((node) => componentSubject('kube-apiserver', node))
    const reasonsFor = ({ metadata: { name = '' } }: Node): readonly Subject[] => [
      networkSubject('KubeletPort', name),
      machineSubject(name),
      componentSubject('kubelet', name),
      ...requests.filter(({ spec }) => spec.username === `system:node:${name}`).map((each) => subjectOf('CertificateSigningRequest', each)),
    ]
    const findings = grouped(failed, ({ obstacle }) => obstacle.why).map((group): Finding => {
      const [{ node, error, obstacle }] = group
      const nodes = group.map((each) => each.node)
      return {
        cause: `the API server cannot reach the kubelet on ${nodesText(nodes)} at ${addressOf(node)}, so logs and exec fail: ${obstacle.why}`,
        about: nodes.map(({ metadata }) => networkSubject('KubeletPort', metadata.name ?? '')),
        // A fault of an API server affects every kubelet.
        because: [...nodes.flatMap(reasonsFor), ...(failed.length === answers.length ? apiServers : [])],
        evidence: [`Node ${node.metadata.name}: ${clipped(error)}`],
        remedy: obstacle.remedy,
        commands: [sh`kubectl get --raw /api/v1/nodes/${node.metadata.name}/proxy/healthz --request-timeout=10s`],
        confidence: error === timedOut ? 'likely' : 'certain',
        isClusterWide: true,
      }
    })
    if (answers.length < total) throw new PartlyChecked(`only a sample of ${answers.length} of ${total} kubelets was queried`, findings)
    return findings
  },
}

function addressOf({ status }: Node): string {
  const address = status?.addresses?.find(({ type }) => type === 'InternalIP')?.address
  return `${address ? `${address}, ` : ''}port ${status?.daemonEndpoints?.kubeletEndpoint?.Port}`
}
