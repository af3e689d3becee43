/** The pods between which test traffic flows. A station is a client pod, a server pod and the server's Service, on one node. */
import type { Node, Pod, Service } from '../api/types/core-v1.js'
import { resources } from '../client/resources.js'
import type { Scratch } from './scratch.js'
import { dataDirectory, startTestPod } from './test-pods.js'

export interface Station {
  readonly node: string
  readonly client: Pod
  /** Responds to HTTP requests with its own name. */
  readonly server: Pod
  /** Each server has its own Service, so that a retry cannot hide a broken path by reaching another endpoint. */
  readonly service: Service
}

export interface Stations {
  readonly started: readonly Station[]
  readonly failed: readonly { readonly node: string; readonly error: unknown }[]
}

export const serverPort = 8080
/** Traffic flows between all pairs of stations, so their number is small. */
const stationsMax = 5

/** Starts stations on a sample of the nodes. A node on which that fails does not affect the others. */
export async function startStations(scratch: Scratch): Promise<Stations> {
  const nodes = sampleOf(scratch.nodes).map(({ metadata }) => metadata.name ?? '')
  const results = await Promise.all(
    nodes.map((node, at) => startStation(scratch, node, at + 1).catch((error: unknown) => ({ node, error }))),
  )
  scratch.signal.throwIfAborted()
  return { started: results.filter((each) => 'client' in each), failed: results.filter((each) => 'error' in each) }
}

/** Takes nodes at even distances, because neighbors in the list tend to share a node pool or a zone. */
function sampleOf(nodes: readonly Node[]): readonly Node[] {
  if (nodes.length <= stationsMax) return nodes
  return Array.from({ length: stationsMax }, (_, at) => nodes[Math.round((at * (nodes.length - 1)) / (stationsMax - 1))] as Node)
}

async function startStation(scratch: Scratch, node: string, number: number): Promise<Station> {
  const name = `server-${number}`
  const service = await scratch.client.resource(resources.services).create({
    metadata: { name, namespace: scratch.namespace },
    spec: { selector: { app: name }, ports: [{ port: 80, targetPort: serverPort }] },
  })
  const [server, client] = await Promise.all([
    startServer(scratch, name, node),
    startTestPod(scratch, `client-${number}`, { nodeName: node }),
  ])
  return { node, client, server, service }
}

/** Starts a pod that responds to HTTP requests with its own name. */
export function startServer(scratch: Scratch, name: string, node: string): Promise<Pod> {
  const script = `echo ${name} > ${dataDirectory}/index.html; httpd -p ${serverPort} -h ${dataDirectory}`
  return startTestPod(scratch, name, { nodeName: node, script })
}

/** Returns the reason why the namespace cannot be used for traffic tests. Some clusters add a deny policy to every new namespace. */
export async function policyObstacle({ client, namespace }: Scratch): Promise<string | undefined> {
  const [policy] = (await client.resource(resources.networkPolicies).list({ namespace })).items
  return policy && `the cluster added NetworkPolicy ${policy.metadata.name} to the test namespace, which may block test traffic on purpose`
}
