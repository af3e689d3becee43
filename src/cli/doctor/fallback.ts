/** Connects the doctor to an API server on one of the cluster's hosts while the endpoint in the kubeconfig does not respond. */
import { joinHostPort } from '../../base/host-port.js'
import { type Client, ConnectionError } from '../../client/client.js'
import type { ClusterAccess } from '../../client/kubeconfig/read-kubeconfig.js'
import { type DoctorTarget, firstResponse } from '../../doctor/run/doctor.js'
import { allInstances, type Instance } from '../../doctor/host/control-plane/instances.js'
import { isWildcard } from '../../doctor/host/control-plane/urls.js'
import { type Fallback, isBalancerDown } from '../../doctor/host/host.js'
import { attempt } from '../../doctor/reads/reader.js'
import { openTunnel } from './tunnel.js'

/** Only the certificates of API servers have this name, so no other server with a certificate of the CA gets the credentials. */
const serverName = 'kubernetes.default.svc'

interface Route {
  readonly fallback: Fallback
  readonly access: ClusterAccess
  readonly client: Client
  close(): Promise<void>
}

/** Calls `use` with the target and the access that lead to an API server. They are the given ones if no other way works either. */
export async function withFallback<T>(
  target: DoctorTarget,
  connect: (access: ClusterAccess) => Client,
  use: (target: DoctorTarget, access: ClusterAccess) => Promise<T>,
): Promise<T> {
  const { access, client, machines } = target
  // Without the cluster's own CA, nothing proves that a host belongs to the cluster of these credentials.
  const canVerify = access.ca !== undefined && !access.insecureSkipVerify
  const servers = canVerify ? (await allInstances({ ...machines, nowMs: 0 })).filter(isServingApi) : []
  const isNeeded = servers.length > 0 && (isBalancerDown(machines) || (await firstResponse(client)) instanceof ConnectionError)
  if (!isNeeded) return use(target, access)
  const routes = await Promise.all(servers.map((server) => routeTo(server, access, connect)))
  try {
    const route = await Promise.any(routes.map(verified)).catch(() => undefined)
    if (!route) return await use(target, access)
    return await use({ ...target, client: route.client, machines: { ...machines, fallback: route.fallback } }, route.access)
  } finally {
    await Promise.all(routes.map((route) => route.close()))
  }
}

const isServingApi = ({ component, host }: Instance): boolean =>
  component === 'kube-apiserver' && !host.components.some(({ name, isServing }) => name === component && !isServing)

async function routeTo({ host, view, flags }: Instance, given: ClusterAccess, connect: (access: ClusterAccess) => Client): Promise<Route> {
  const bound = flags.get('bind-address') ?? '0.0.0.0'
  const [address, port] = [isWildcard(bound) ? '127.0.0.1' : bound, flags.get('secure-port') ?? '6443']
  const tunnel = view.relay && (await openTunnel(await view.relay(address, port)))
  const server = `https://${tunnel ? `127.0.0.1:${tunnel.port}` : joinHostPort(address, port)}`
  const access = { ...given, server, serverName, proxy: undefined }
  const client = connect(access)
  const advertised = (view.canRun && flags.get('advertise-address')) || address
  return {
    fallback: { node: host.node, server: `https://${joinHostPort(advertised, port)}` },
    access,
    client,
    async close() {
      await client.close()
      tunnel?.close()
    },
  }
}

/** Rejects unless the server reads from its store. A fenced or isolated server also accepts connections. */
async function verified(route: Route): Promise<Route> {
  const response = await attempt(route.client, { method: 'GET', path: '/api/v1/namespaces/kube-system' })
  if (response instanceof ConnectionError || ![200, 403].includes(response.status)) throw new Error('the API server does not serve')
  return route
}
