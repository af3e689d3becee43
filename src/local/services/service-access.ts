/**
 * Makes a cluster's LoadBalancer and NodePort Services reachable on this machine's loopback addresses, and serves its port mappings.
 * It runs in the process that stands between this machine and the pods: the real node's, or a lab's gateway.
 */
import type { Socket } from 'node:net'
import { internalIps } from '../../api/node-addresses.js'
import type { Node, Pod, Service } from '../../api/types/core-v1.js'
import type { Cancel } from '../../base/clock.js'
import type { ComponentDeps } from '../../base/component.js'
import { messageOf } from '../../base/errors.js'
import { readIfPresent } from '../../base/node/files.js'
import type { Lister } from '../../client/informer.js'
import { informerFactory } from '../../client/informers/informers.js'
import { connectKubeconfig } from '../../client/kubeconfig/connect.js'
import { resources } from '../../client/resources.js'
import { connectThrough, connectTo } from '../linux/container-host/tunnel.js'
import { serveControl } from '../../base/node/control-socket.js'
import { retried, warning } from '../../base/warning.js'
import { Forwarder } from './forwarder.js'
import { clusterForwards, type Forward, loopback, viaNodePort, viaPodPort } from './forwards.js'

export interface ServiceAccessConfig {
  /** The file may appear or change later, as it does when a user runs `init` in a lab. */
  readonly kubeconfig: string
  /** The socket on which `quorate service` asks for the state of the forwards. */
  readonly controlSocket: string
  /** The socket of the tunnel to the nodes. Absent if the pods are processes of this machine. */
  readonly tunnel?: string
  /** The name of the only node with real pods. Absent if all nodes have them. */
  readonly node?: string
  readonly mappings: readonly Forward[]
}

interface Cluster {
  forwards(): Forward[]
  nodeAddresses(): string[]
  close(): Promise<void>
}

/** The period for retrying ports that are in use, and for checking the kubeconfig. */
const retryMs = 2_000

/** `openTunnel` is called whenever a forward may need the tunnel, and connections wait for it. */
export async function startServiceAccess(
  config: ServiceAccessConfig,
  deps: ComponentDeps,
  openTunnel?: () => Promise<void>,
): Promise<{ close(): Promise<void> }> {
  const { clock, logger } = deps
  let cluster: Cluster | undefined
  let kubeconfigText: string | undefined
  let cancelRetry: Cancel = () => undefined
  const connect = connector(config, () => cluster?.nodeAddresses() ?? [])
  const forwarder = new Forwarder({
    logger,
    async connect(forward) {
      await openTunnel?.()
      return connect(forward)
    },
    isDirect: ({ listen, targetPort }) => config.tunnel === undefined && listen.port === targetPort,
  })
  const update = (): Promise<void> => {
    const forwards = [...config.mappings, ...(cluster?.forwards() ?? [])]
    if (forwards.length > 0) void openTunnel?.()
    return forwarder.update(forwards)
  }
  const follow = (): void => {
    cancelRetry = clock.timer(retryMs, follow)
    try {
      const text = readIfPresent(config.kubeconfig)
      if (text !== undefined && text !== kubeconfigText) {
        kubeconfigText = text
        void cluster?.close()
        cluster = watchCluster(config, deps, () => void update())
      }
    } catch (error) {
      logger.warn(warning('Failed to watch Services', retried), { error: messageOf(error) })
    }
    if (forwarder.statuses().some(({ address }) => !address)) void update()
  }
  follow()
  await update()
  const control = await serveControl(config.controlSocket, () => update().then(() => forwarder.statuses()))
  return {
    async close() {
      cancelRetry()
      await Promise.all([cluster?.close(), control.close()])
      await forwarder.update([])
    },
  }
}

function watchCluster({ kubeconfig, tunnel, node }: ServiceAccessConfig, deps: ComponentDeps, onChange: () => void): Cluster {
  const client = connectKubeconfig(kubeconfig, { ...deps, resolvePath: (path) => path }, { userAgent: 'service-access' })
  const informers = informerFactory({ ...deps, client })
  // A list delivers all its objects in one turn, which then needs only one update.
  let isDue = false
  const changed = (): void => {
    if (isDue) return
    isDue = true
    queueMicrotask(() => {
      isDue = false
      onChange()
    })
  }
  const watch = <T extends Service | Pod>(...of: Parameters<typeof informers.informer>): Lister<T> => {
    const informer = informers.informer<T>(...of)
    informer.addHandler({ onAdd: changed, onUpdate: changed, onDelete: changed })
    return informer.lister
  }
  const services = watch<Service>(resources.services)
  const pods = tunnel === undefined ? watch<Pod>(resources.pods, { fieldSelector: `spec.nodeName=${node}` }) : undefined
  const nodes = informers.informer<Node>(resources.nodes, node === undefined ? {} : { fieldSelector: `metadata.name=${node}` }).lister
  informers.start()
  return {
    forwards: () => clusterForwards(services.list(), pods ? viaPodPort(pods.list()) : viaNodePort),
    nodeAddresses: () => nodes.list().flatMap(internalIps),
    close() {
      informers.stop()
      return client.close()
    },
  }
}

/** Tries the addresses in turn: a node may be down or have no pod of a Service with a Local traffic policy, and a Service may have one family. */
function connector({ tunnel }: ServiceAccessConfig, nodeAddresses: () => readonly string[]): (forward: Forward) => Promise<Socket> {
  const lastWorking = new WeakMap<Forward, string>()
  return async (forward) => {
    if (tunnel === undefined) return connectTo(loopback, forward.targetPort, true)
    const addresses = forward.node ? [forward.node] : nodeAddresses()
    const preferred = addresses.filter((address) => address === lastWorking.get(forward))
    for (const address of new Set([...preferred, ...addresses])) {
      const socket = await connectThrough(tunnel, address, forward.targetPort, true).catch(() => undefined)
      if (!socket) continue
      lastWorking.set(forward, address)
      return socket
    }
    throw new Error(`no node accepts connections on port ${forward.targetPort}`)
  }
}
