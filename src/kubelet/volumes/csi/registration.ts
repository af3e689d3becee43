import { hasReason } from '../../../api/status.js'
import type { Node } from '../../../api/types/core-v1.js'
import type { CSINode, CSINodeDriver } from '../../../api/types/storage-v1.js'
import { messageOf } from '../../../base/errors.js'
import type { Logger } from '../../../base/logger.js'
import type { Client } from '../../../client/client.js'
import { resources } from '../../../client/resources.js'
import type { GrpcCaller, Plugin, PluginHandler } from '../../machine/plugin-watcher.js'
import { CsiDriver } from './driver.js'
import type { NodeInfo } from './messages.js'

/** The CSI drivers of a node: each is shown in the node's CSINode with its id and topology, and taken off when it has gone. */
export interface CsiDriversOptions {
  readonly client: Client
  readonly logger: Logger
  readonly nodeName: string
  readonly connect: (socketPath: string) => GrpcCaller
}

const supported = /^1\./
export const nodeIdAnnotation = 'csi.volume.kubernetes.io/nodeid'

export class CsiDrivers implements PluginHandler {
  readonly #options: CsiDriversOptions
  readonly #drivers = new Set<CsiDriver>()

  constructor(options: CsiDriversOptions) {
    this.#options = options
  }

  driver(name: string): CsiDriver | undefined {
    return [...this.#drivers].find((driver) => driver.name === name)
  }

  stop(): void {
    for (const driver of this.#drivers) driver.close()
  }

  async take({ name, endpoint, versions }: Plugin): Promise<() => Promise<void>> {
    if (!versions.some((version) => supported.test(version)))
      throw new Error(`failed to get highest supported version: none of the CSI versions reported by this driver are supported`)
    const driver = new CsiDriver(name, endpoint, this.#options.connect(endpoint))
    try {
      await this.#announce(name, await driver.info())
    } catch (error) {
      driver.close()
      throw error
    }
    this.#drivers.add(driver)
    return () => this.#letGo(driver)
  }

  async #letGo(driver: CsiDriver): Promise<void> {
    this.#drivers.delete(driver)
    driver.close()
    // Drivers of one name replace each other, as an update in place does.
    if (this.driver(driver.name)) return
    await this.#writeDrivers((drivers) => drivers.filter(({ name }) => name !== driver.name)).catch((error: unknown) =>
      this.#options.logger.warn('Failed to remove a CSI driver from the CSINode object', { driver: driver.name, error: messageOf(error) }),
    )
  }

  async #announce(name: string, { nodeId, volumesMax, topology }: NodeInfo): Promise<void> {
    const { client, nodeName } = this.#options
    const topologyKeys = Object.keys(topology).sort()
    const entry: CSINodeDriver = {
      name,
      nodeID: nodeId,
      ...(topologyKeys.length > 0 ? { topologyKeys } : {}),
      ...(volumesMax > 0 ? { allocatable: { count: volumesMax } } : {}),
    }
    const nodes = client.resource<Node>(resources.nodes)
    const node = await nodes.get('', nodeName)
    const ids = JSON.parse(node.metadata.annotations?.[nodeIdAnnotation] ?? '{}') as Record<string, string>
    const metadata = { annotations: { [nodeIdAnnotation]: JSON.stringify({ ...ids, [name]: nodeId }) }, labels: topology }
    await nodes.patch('', nodeName, { type: 'merge', body: { metadata } })
    await this.#writeDrivers((drivers) => [...drivers.filter((driver) => driver.name !== name), entry])
  }

  async #writeDrivers(change: (drivers: readonly CSINodeDriver[]) => CSINodeDriver[]): Promise<void> {
    const { client, nodeName } = this.#options
    const nodes = client.resource<CSINode>(resources.csiNodes)
    const old = await nodes.get('', nodeName).catch((error: unknown) => {
      if (hasReason(error, 'NotFound')) return undefined
      throw error
    })
    if (old) {
      await nodes.update({ ...old, spec: { ...old.spec, drivers: change(old.spec.drivers ?? []) } })
      return
    }
    const { uid = '' } = (await client.resource<Node>(resources.nodes).get('', nodeName)).metadata
    await nodes.create({
      apiVersion: 'storage.k8s.io/v1',
      kind: 'CSINode',
      metadata: { name: nodeName, ownerReferences: [{ apiVersion: 'v1', kind: 'Node', name: nodeName, uid }] },
      spec: { drivers: change([]) },
    })
  }
}
