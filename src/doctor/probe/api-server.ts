import { joinHostPort } from '../../base/host-port.js'
import { hasFailed, tryAddress } from '../../test-pods/attempts.js'
import { apiServerEndpoints } from '../checks/network/services.js'
import type { Check } from '../findings/check.js'
import { controlPlaneNodes, staticPods } from '../checks/control-plane/components.js'
import { unlessFailed } from '../reads/out-of-reach.js'
import { PartlyChecked } from '../findings/partly-checked.js'
import type { Snapshot } from '../snapshot/snapshot.js'
import { apiServiceSubject, componentSubject } from '../objects/subject.js'
import { networkSubjects, nodesText, observed, podTraffic, type Probing, serviceTraffic } from './probing.js'
import { connectTo, type Endpoint } from './sockets.js'

const { namespace, name } = apiServiceSubject

/** The kubelet has its own address for the API server, so a node stays Ready while its pods cannot reach the API. */
export const apiServerProbe: Check<Probing> = {
  id: 'probe-api-server',
  area: 'network',
  title: 'nodes whose pods cannot reach the API server (needs --probe)',
  explanation: {
    reads: 'The results of connections from temporary pods to the kubernetes Service and its endpoints.',
    manually: 'Connect from a pod to the cluster IP, then to an endpoint. If only the endpoint responds, check kube-proxy.',
    commands: ['kubectl describe service kubernetes -n default', 'kubectl exec POD -n NAMESPACE -- nc -vz CLUSTER_IP 443'],
  },
  async run({ cluster, scratch, stations }) {
    const service = cluster.services.find(({ metadata }) => metadata.namespace === namespace && metadata.name === name)
    const { clusterIP: host, ports: [first] = [] } = service?.spec ?? {}
    if (!host || !first) throw new PartlyChecked(`Service ${namespace}/${name} was not found`, [])
    const attempts = await tryAddress(scratch, stations, 'the API server', { host, port: first.port })
    const nodes = attempts.filter(hasFailed).map(({ from }) => from)
    const station = stations.find(({ node }) => nodes.includes(node))
    if (!station) return []
    const endpoints = await endpointsOf(cluster)
    const replies = await connectTo(scratch, station.client, endpoints)
    const isProxy = replies.length > 0 && replies.every((reply) => reply === 'open')
    const direct = endpoints.map(
      (each, at) => `from ${station.node} to the endpoint ${joinHostPort(each.ip, each.port)}: ${replyText[replies[at] ?? 'silent']}`,
    )
    const { evidence } = observed(attempts, ({ from, target, error }) => `from ${from} to ${target}: ${error}`)
    // Suspect the API servers only if the pods of every node fail.
    const servers = nodes.length === stations.length ? controlPlaneNodes(staticPods(cluster)) : []
    return [
      {
        cause: `pods on ${nodesText(nodes)} cannot reach the API server through Service ${namespace}/${name} at ${joinHostPort(host, first.port)}`,
        about: [],
        because: [
          podTraffic,
          serviceTraffic,
          apiServiceSubject,
          ...nodes.flatMap((node) => [...networkSubjects(node), componentSubject('kube-proxy', node)]),
          ...servers.map((node) => componentSubject('kube-apiserver', node)),
        ],
        evidence: [...evidence, ...direct],
        remedy: isProxy
          ? 'The endpoints respond, so check kube-proxy or its replacement there, and any route or firewall rule for the cluster IP.'
          : "Check that firewalls and cluster-wide policies allow traffic from the pods to the Service's endpoints, and that --advertise-address of each API server is an address that the nodes can reach.",
        commands: ['kubectl describe service kubernetes -n default'],
        isClusterWide: true,
      },
    ]
  },
}

const replyText = { open: 'connected', refused: 'the connection failed', silent: 'no response' } as const

async function endpointsOf(cluster: Snapshot): Promise<readonly Endpoint[]> {
  const slice = await unlessFailed(apiServerEndpoints(cluster))
  const port = slice?.ports?.[0]?.port
  return port ? (slice.endpoints ?? []).flatMap(({ addresses }) => addresses.map((ip) => ({ ip, port }))) : []
}
