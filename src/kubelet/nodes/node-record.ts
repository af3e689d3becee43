import { ipFamilyOf } from '../../api/ip-families.js'
import { internalIps } from '../../api/node-addresses.js'
import type { Node } from '../../api/types/core-v1.js'
import { NodeUsage } from '../pods/node-usage.js'
import type { PodHost } from '../worker/pod-record.js'
import type { NodeDescription } from './node-object.js'

export type NodeEvent = [type: 'Normal' | 'Warning', reason: string, message: string]

/** The mutable state of one node in this process, which NodeStatusManager owns. */
export class NodeRecord implements PodHost {
  readonly usage = new NodeUsage()
  readonly name: string
  description: NodeDescription
  /** True if this process registers the Node, and false if it only sends heartbeats for a user-created one. */
  readonly registers: boolean
  readonly recordsEvents: boolean
  readonly checksReferences: boolean
  readonly rebooted: boolean
  node: Node | undefined
  /** A Node that is deleted after registration is not recreated. */
  registered = false
  /** Events that wait for the Node's UID. */
  readonly heldEvents: NodeEvent[] = []
  leaseVersion: string | undefined
  nextRenewMs = 0
  nextStatusMs = 0
  /** True while a status report is owed even if the Node already shows the right status. */
  isReportDue = false
  /** The time at which pods stop waiting for a podCIDR. */
  readonly networkDueMs: number
  readonly #now: () => number

  constructor(
    description: NodeDescription,
    options: {
      registers: boolean
      recordsEvents: boolean
      checksReferences: boolean
      rebooted: boolean
      networkDueMs: number
      now: () => number
    },
  ) {
    this.name = description.name
    this.description = description
    this.registers = options.registers
    this.recordsEvents = options.recordsEvents
    this.checksReferences = options.checksReferences
    this.rebooted = options.rebooted
    this.networkDueMs = options.networkDueMs
    this.#now = options.now
  }

  get hostIps(): readonly string[] {
    if (this.description.ips.length > 0) return this.description.ips
    const own = this.node ? internalIps(this.node) : []
    // A cloud node can have many addresses, but a pod's status takes only one of each family.
    return own.filter((ip, at) => at === 0 || own.findIndex((other) => ipFamilyOf(other) === ipFamilyOf(ip)) === at)
  }

  get networkReady(): boolean {
    return this.node?.spec?.podCIDR !== undefined || this.#now() >= this.networkDueMs
  }
}
