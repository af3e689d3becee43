/** The parts that a node's process adds when its static pods are upstream's components. */
import type { Socket } from 'node:net'
import type { Container } from '../../../../../api/types/core-v1.js'
import { assert, messageOf } from '../../../../../base/errors.js'
import type { HostedDeps } from '../../../../../client/hosted.js'
import type { Address } from '../../../../../client/https/address.js'
import { connectKubeconfig } from '../../../../../client/kubeconfig/connect.js'
import { guardedDial } from '../../../../../component-base/local-ports/guarded-dial.js'
import type { Program } from '../../../../../kubelet/runtimes/native/program.js'
import { connectTo } from '../../../../linux/container-host/tunnel.js'
import { serveResourceMetrics, startAddOnControllers } from './add-ons.js'
import { metricsHost, type UpstreamNodeConfig } from './config.js'
import { behindClusterIp, behindKwokAddress, serveEgress } from './egress.js'
import { acquiredLease, markLease } from './lease-marks.js'
import { upstreamProgram } from './programs.js'

export interface UpstreamNode {
  /** Returns the program of a native image, or undefined if it is not one of upstream's components. */
  program(image: string, container: Container): Program | undefined
  /** Call it while the API server still runs, so that the add-ons can release their Lease. */
  stop(how?: { crash?: boolean }): Promise<void>
}

interface NodeIdentity {
  readonly name: string
  readonly simulatedNetworks: readonly string[]
}

export async function startUpstreamNode(node: NodeIdentity, config: UpstreamNodeConfig, deps: HostedDeps): Promise<UpstreamNode> {
  const { clock, random, logger, route = (host) => host, tunnel, localPorts } = deps
  assert(localPorts, 'a control plane node has local ports')
  const { directory, serviceSubnet } = config
  const client = connectKubeconfig('/etc/kubernetes/super-admin.conf', deps, { userAgent: 'quorate-add-ons' })
  const metrics = await serveResourceMetrics(client, deps)
  // The proxy cannot see whether the API server will verify a server, so every connection passes the guard.
  const dial = guardedDial({
    route,
    tunnel,
    localPorts,
    list: async (resource) => (await client.resource(resource).list()).items,
    allowHalfOpen: true,
  })
  const open = async (target: Address): Promise<Socket> => {
    if (target.host === metricsHost) return connectTo('127.0.0.1', metrics.port, true)
    const { host, port } = await behindClusterIp(target, { client, random, serviceSubnet })
    return dial(route(host) === host ? await behindKwokAddress(host, client) : host, port)
  }
  const egress = await serveEgress(config.egressSocket, open)
  const controllers = startAddOnControllers(client, config.loadBalancerCidr, deps)
  const onLine = (line: string): void => {
    const lease = acquiredLease(line)
    if (lease)
      markLease(lease, node.name, client, clock).catch((error: unknown) =>
        logger.error('Failed to add the name of this node to a Lease', { lease: lease.name, error: messageOf(error) }),
      )
  }
  const noProxy = [...node.simulatedNetworks, serviceSubnet, metricsHost, '.svc']
  return {
    program: (image, container) => upstreamProgram(image, container, { directory, noProxy, onLine }, deps),
    async stop(how) {
      await controllers.stop(how)
      egress.close()
      await metrics.close(how)
      await client.close()
    },
  }
}
