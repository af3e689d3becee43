/** Connects the virtual IP's health checks to the API servers. */
import { joinHostPort } from '../../base/host-port.js'
import { scaled } from '../../base/timeout-scale.js'
import type { HostedDeps } from '../../client/hosted.js'
import { accessTransport } from '../../client/kubeconfig/connect.js'
import { readKubeconfig } from '../../client/kubeconfig/read-kubeconfig.js'
import type { Backend } from '../../lb/balancer.js'
import { bestHealth, Readiness } from '../../lb/virtual-ip/health.js'
import type { VirtualIpOptions } from '../../lb/virtual-ip/virtual-ip.js'

/** An API server takes two seconds to report that etcd does not respond. */
const timeoutMs = 4_000
/** A connection within the host cannot go stale, so it can wait for a server that is short of CPU time. */
const ownTimeoutMs = 30_000

interface CheckOptions {
  readonly address: string
  readonly ca: string
  readonly kubeconfig: string
  /** Returns the cluster's API servers, as last seen. */
  readonly servers: () => readonly Backend[]
}

export function healthChecks(
  { address, ca, kubeconfig, servers }: CheckOptions,
  deps: HostedDeps,
): VirtualIpOptions['checks'] & { close(): Promise<void> } {
  const access = readKubeconfig(deps.resolvePath(kubeconfig), deps.resolvePath)
  const { host: own, port } = new URL(access.server)
  // Clients connect over the network, so the checks do too, even if the API server runs in this process.
  const { hostedApiServers: _, ...overNetwork } = deps
  const known = new Map<string, Readiness>()
  const check = (hostPort: string) => {
    const server = `https://${hostPort}`
    // Every API server's certificate has this name, whereas it can lack the virtual IP if the endpoint is a DNS name.
    const serverName = hostPort === own ? access.serverName : 'kubernetes.default.svc'
    const readiness =
      known.get(server) ??
      new Readiness({
        clock: deps.clock,
        timeoutMs: scaled(hostPort === own ? ownTimeoutMs : timeoutMs),
        connect: (as) =>
          accessTransport(
            { ...(as === 'user' ? access : { headers: {}, insecureSkipVerify: false }), server, ca, serverName },
            overNetwork,
          ),
      })
    known.set(server, readiness)
    return readiness.check()
  }
  const peers = () =>
    servers()
      .map(({ name }) => name)
      .filter((name) => name !== own)
  return {
    own: () => check(own),
    holder: () => check(joinHostPort(address, Number(port || 443))),
    peers: async () => bestHealth(await Promise.all(peers().map(check))),
    close: async () => void (await Promise.all([...known.values()].map((readiness) => readiness.close()))),
  }
}
