/**
 * Reports a node's CSI drivers in its CSINode and in the Node's annotation and topology labels. Entries of an earlier kubelet process are
 * kept, because their drivers take a moment to register again and volumes cannot attach without them.
 */
import { sameJson } from '../../../api/same-json.js'
import { hasReason, ignoreNotFound } from '../../../api/status.js'
import type { Node } from '../../../api/types/core-v1.js'
import type { CSINode, CSINodeDriver } from '../../../api/types/storage-v1.js'
import type { Client } from '../../../client/client.js'
import { resources } from '../../../client/resources.js'
import { jsonEqual } from '../../pods/equal.js'
import type { NodeInfo } from './messages.js'

const nodeIdAnnotation = 'csi.volume.kubernetes.io/nodeid'
const attemptsMax = 5

export class CsiNode {
  readonly #client: Client
  readonly #name: string
  /** A driver that has unregistered maps to undefined. */
  readonly #drivers = new Map<string, NodeInfo | undefined>()
  #lastSync: Promise<unknown> = Promise.resolve()

  constructor(client: Client, nodeName: string) {
    this.#client = client
    this.#name = nodeName
  }

  /** Reports a driver, or removes it if `info` is undefined. A report that fails is not repeated by later calls of `sync`. */
  async setDriver(name: string, info: NodeInfo | undefined): Promise<void> {
    const before = this.#drivers.get(name)
    this.#drivers.set(name, info)
    try {
      await this.sync()
    } catch (error) {
      if (info && this.#drivers.get(name) === info) this.#drivers.set(name, before)
      throw error
    }
  }

  /** Creates the CSINode if it is missing, and writes any differences. Throws if the Node does not exist. */
  sync(): Promise<void> {
    const sync = this.#lastSync.then(() => this.#sync(attemptsMax))
    this.#lastSync = sync.catch(() => undefined)
    return sync
  }

  async #sync(attempts: number): Promise<void> {
    const node = await this.#client.resource<Node>(resources.nodes).get('', this.#name)
    if (this.#drivers.size > 0) await this.#writeNode(node)
    try {
      await this.#writeCsiNode(node)
    } catch (error) {
      const isRace = hasReason(error, 'Conflict') || hasReason(error, 'NotFound') || hasReason(error, 'AlreadyExists')
      if (!isRace || attempts <= 1) throw error
      await this.#sync(attempts - 1)
    }
  }

  async #writeNode({ metadata: { annotations = {}, labels = {} } }: Node): Promise<void> {
    const oldIds = JSON.parse(annotations[nodeIdAnnotation] ?? '{}') as Record<string, string>
    const ids = { ...oldIds, ...Object.fromEntries([...this.#drivers].map(([name, info]) => [name, info?.nodeId])) }
    const topology = Object.fromEntries([...this.#drivers.values()].flatMap((info) => Object.entries(info?.topology ?? {})))
    if (sameJson(ids, oldIds) && sameJson({ ...labels, ...topology }, labels)) return
    const metadata = { annotations: { [nodeIdAnnotation]: sameJson(ids, {}) ? null : JSON.stringify(ids) }, labels: topology }
    await this.#client.resource<Node>(resources.nodes).patch('', this.#name, { type: 'merge', body: { metadata } })
  }

  async #writeCsiNode({ metadata: { uid = '' } }: Node): Promise<void> {
    const name = this.#name
    const csiNodes = this.#client.resource<CSINode>(resources.csiNodes)
    const old = await ignoreNotFound(csiNodes.get('', name))
    const oldDrivers = old?.spec.drivers ?? []
    const entries = new Map<string, CSINodeDriver | undefined>(oldDrivers.map((entry) => [entry.name, entry]))
    for (const [driver, info] of this.#drivers) entries.set(driver, info && entryOf(driver, info))
    const drivers = [...entries.values()].filter((entry) => entry !== undefined)
    if (old?.metadata.ownerReferences?.some((owner) => owner.uid === uid)) {
      if (!jsonEqual(drivers, oldDrivers)) await csiNodes.update({ ...old, spec: { ...old.spec, drivers } })
      return
    }
    // It belongs to an earlier Node of this name, so the garbage collector is about to delete it.
    if (old) await csiNodes.delete('', name, { preconditions: { uid: old.metadata.uid } })
    await csiNodes.create({ metadata: { name, ownerReferences: [{ apiVersion: 'v1', kind: 'Node', name, uid }] }, spec: { drivers } })
  }
}

function entryOf(name: string, { nodeId, volumesMax, topology }: NodeInfo): CSINodeDriver {
  const topologyKeys = Object.keys(topology).sort()
  return {
    name,
    nodeID: nodeId,
    ...(topologyKeys.length > 0 ? { topologyKeys } : {}),
    ...(volumesMax > 0 ? { allocatable: { count: volumesMax } } : {}),
  }
}
