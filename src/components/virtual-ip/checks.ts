/** Connects the virtual IP's checks to the API servers. */
import { joinHostPort } from '../../base/host-port.js'
import { scaled } from '../../base/timeout-scale.js'
import type { HostedDeps } from '../../client/hosted.js'
import { accessTransport } from '../../client/kubeconfig/connect.js'
import { readKubeconfig } from '../../client/kubeconfig/read-kubeconfig.js'
import type { Backend } from '../../lb/balancer.js'
import { bestHealth, Readiness } from '../../lb/virtual-ip/health.js'
import { checkNewClient } from '../../lb/virtual-ip/new-client.js'
import type { VirtualIpOptions } from '../../lb/virtual-ip/virtual-ip.js'

/** An API server takes two seconds to report that etcd does not respond. */
const timeoutMs = 4_000
/** A connection within the host cannot go stale, so it can wait for a server that is short of CPU time. */
const ownTimeoutMs = 30_000

interface CheckOptions {
  readonly address: string
  readonly kubeconfig: string
  readonly readCa: () => string
  /** Returns the cluster's API servers, as last seen. */
  readonly servers: () => readonly Backend[]
}

export function apiServerChecks(
  { address, kubeconfig, readCa, servers }: CheckOptions,
  deps: HostedDeps,
): Pick<VirtualIpOptions, 'checks' | 'newClientChecks'> & { close(): Promise<void> } {
  const { clock, resolvePath } = deps
  const readAccess = () => ({ ...readKubeconfig(resolvePath(kubeconfig), resolvePath), ca: readCa() })
  const { host: own, port } = new URL(readAccess().server)
  const holder = joinHostPort(address, Number(port || 443))
  // Clients connect over the network, so the checks do too, even if the API server runs in this process.
  const { hostedApiServers: _, ...overNetwork } = deps
  // The files are read for each connection, because their certificates may have been renewed.
  const connectAsUser = (hostPort: string) => {
    const access = readAccess()
    // Every API server's certificate has this name, whereas it can lack the virtual IP if the endpoint is a DNS name.
    const serverName = hostPort === own ? access.serverName : 'kubernetes.default.svc'
    return accessTransport({ ...access, server: `https://${hostPort}`, serverName }, overNetwork)
  }
  // Like a kubelet's probe, this sends no credentials and verifies nothing. The address must also move when every certificate has expired.
  const connectAnonymously = (hostPort: string) =>
    accessTransport({ server: `https://${hostPort}`, headers: {}, insecureSkipVerify: true }, overNetwork)
  const known = new Map<string, Readiness>()
  const check = (hostPort: string) => {
    const readiness =
      known.get(hostPort) ??
      new Readiness({
        clock,
        timeoutMs: scaled(hostPort === own ? ownTimeoutMs : timeoutMs),
        connect: (as) => (as === 'user' ? connectAsUser(hostPort) : connectAnonymously(hostPort)),
      })
    known.set(hostPort, readiness)
    return readiness.check()
  }
  const checkAsNewClient = (hostPort: string) =>
    checkNewClient({ clock, timeoutMs: scaled(timeoutMs), connect: () => connectAsUser(hostPort) })
  const peers = () =>
    servers()
      .map(({ name }) => name)
      .filter((name) => name !== own)
  return {
    checks: {
      own: () => check(own),
      holder: () => check(holder),
      peers: async () => bestHealth(await Promise.all(peers().map(check))),
    },
    newClientChecks: { own: () => checkAsNewClient(own), holder: () => checkAsNewClient(holder) },
    close: async () => void (await Promise.all([...known.values()].map((readiness) => readiness.close()))),
  }
}
