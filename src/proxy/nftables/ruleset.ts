/**
 * Tracks the last written table of one IP family, and generates the transaction that brings it to the desired state. It does no I/O.
 * Changes count as written once `transaction` has been called, so after a failed write the caller must use `replacement`.
 *
 * Two Services can claim the same address and port, because the API does not check external IPs. `winner` picks the same one on every node.
 */
import { contains, parseCidr, parseIp } from '../../api/ip.js'
import { isRoutableLoopback } from '../../manifests/load-balancer-range.js'
import { type Frontend, unproxiedService, type ProxiedService } from '../model/frontend.js'
import { baseTable, type Dialect, dialectOf, tableName, type TableOptions } from './base.js'
import { pickerRules, elementsOf, type FrontendElements, type Slots } from './elements.js'
import { slotsOf } from './endpoint-slots.js'
import type { AffinityEntries } from './affinity-entries.js'
import { serviceChains } from './service-chains.js'

interface WrittenFrontend {
  readonly frontend: Frontend
  readonly slots: Slots
}

interface Destination {
  /** The frontends that claim this destination, keyed by Service. */
  readonly claims: Map<string, Frontend>
  shown: WrittenFrontend | undefined
}

export interface RulesetOptions extends TableOptions {
  readonly nodeIps: readonly string[]
  /** The node's other addresses, among which the CIDRs of `nodePortAddresses` select if the kernel lacks fib. */
  readonly interfaceIps?: readonly string[]
}

/** Large enough to amortize the command's overhead, and small enough to avoid a long pause. */
const elementsPerCommand = 500
/** Generating one piece takes a few milliseconds. */
const membersPerPiece = 2_000
const frontendsPerPiece = 250
const noSlots: Slots = { inside: [], outside: [] }

export class Ruleset {
  readonly #options: RulesetOptions
  readonly #dialect: Dialect
  readonly #services = new Map<string, ProxiedService>()
  /** Keyed by the frontend's kind and key. */
  readonly #destinations = new Map<string, Destination>()
  readonly #dirty = new Set<string>()
  readonly #pickerChains = new Set<string>()
  readonly #chains = new Map<string, readonly string[]>()
  /** An undefined value marks a chain for deletion. */
  readonly #changedChains = new Map<string, readonly string[] | undefined>()
  /** The reference count of each set element. */
  readonly #members = new Map<string, number>()
  readonly #writtenMembers = new Set<string>()
  readonly #dirtyMembers = new Set<string>()

  constructor(options: RulesetOptions) {
    this.#options = options
    this.#dialect = dialectOf(options.family, options.missingExpressions)
    for (const ip of new Set([...options.nodeIps, ...(options.interfaceIps ?? [])])) this.#count(`nodeport-ips ${ip}`, 1)
  }

  get changed(): boolean {
    return this.#dirty.size + this.#changedChains.size + this.#dirtyMembers.size > 0
  }

  /** Sets the desired state of a Service, and returns its previous state. */
  put(key: string, service: ProxiedService): ProxiedService {
    const old = this.#services.get(key) ?? unproxiedService
    if (service.ports.length > 0) this.#services.set(key, service)
    else this.#services.delete(key)
    for (const frontend of old.frontends) this.#destinationOf(frontend).claims.delete(key)
    for (const frontend of service.frontends) this.#destinationOf(frontend).claims.set(key, frontend)
    for (const member of membersOf(old)) this.#count(member, -1)
    for (const member of membersOf(service)) this.#count(member, 1)
    this.#putChains(old, service)
    return old
  }

  /** Returns the commands for the changes since the last call, or '' if there are none. */
  transaction(): string {
    const tx = new Transaction(`${this.#dialect.ip} ${tableName}`)
    this.#writeChains(tx)
    for (const id of this.#dirty) this.#writeDestination(tx, id)
    this.#dirty.clear()
    this.#writeMembers(tx)
    return tx.text()
  }

  /** Yields the commands that replace the whole table, in pieces. `remembered` holds the affinity entries of the old table. */
  *replacement(remembered: AffinityEntries = []): Iterable<string> {
    yield baseTable(this.#options)
    this.#pickerChains.clear()
    this.#writtenMembers.clear()
    this.#dirty.clear()
    const tx = new Transaction(`${this.#dialect.ip} ${tableName}`)
    // The new table needs every chain, including those that were written before.
    for (const [name, rules] of this.#chains) if (!this.#changedChains.has(name)) this.#changedChains.set(name, rules)
    this.#chains.clear()
    this.#writeChains(tx)
    for (const client of remembered) tx.addElement(`affinity ${client}`)
    yield tx.take()
    let size = 0
    for (const member of this.#members.keys()) {
      tx.addElement(member)
      this.#writtenMembers.add(member)
      if (++size % membersPerPiece === 0) yield tx.take()
    }
    this.#dirtyMembers.clear()
    for (const [id, place] of this.#destinations) {
      place.shown = undefined
      this.#writeDestination(tx, id)
      if (++size % frontendsPerPiece === 0) yield tx.take()
    }
    yield tx.take()
  }

  #destinationOf(frontend: Frontend): Destination {
    const id = `${frontend.kind} ${frontend.key}`
    let place = this.#destinations.get(id)
    if (!place) this.#destinations.set(id, (place = { claims: new Map(), shown: undefined }))
    this.#dirty.add(id)
    return place
  }

  #count(member: string, by: 1 | -1): void {
    const count = (this.#members.get(member) ?? 0) + by
    if (count > 0) this.#members.set(member, count)
    else this.#members.delete(member)
    this.#dirtyMembers.add(member)
  }

  #putChains(old: ProxiedService, service: ProxiedService): void {
    const isNodeIn = (ranges: readonly string[]) => isAnyIn(this.#options.nodeIps, ranges)
    const gone = new Set(old.ports.flatMap((port) => [...serviceChains(port, this.#dialect, isNodeIn).keys()]))
    for (const port of service.ports)
      for (const [name, rules] of serviceChains(port, this.#dialect, isNodeIn)) {
        gone.delete(name)
        this.#changedChains.set(name, rules)
      }
    for (const name of gone) this.#changedChains.set(name, undefined)
  }

  /** A chain is added before any reference to it, and is flushed and deleted after the last one is removed. */
  #writeChains(tx: Transaction): void {
    for (const [name, rules] of this.#changedChains) {
      const old = this.#chains.get(name)
      if (rules === undefined) {
        this.#chains.delete(name)
        if (old) tx.remove(name)
        continue
      }
      if (old?.join('\n') !== rules.join('\n')) tx.put(name, rules, old !== undefined)
      this.#chains.set(name, rules)
    }
    this.#changedChains.clear()
  }

  #writeDestination(tx: Transaction, id: string): void {
    const place = this.#destinations.get(id) as Destination
    const before = place.shown ? elementsOf(place.shown.frontend, place.shown.slots) : undefined
    const frontend = winner(place.claims)
    let after: FrontendElements | undefined
    if (frontend) {
      const slots = slotsFor(frontend, place.shown?.slots ?? noSlots)
      after = elementsOf(frontend, slots)
      place.shown = { frontend, slots }
      for (const chain of after.pickerChains) this.#ensurePickerChain(tx, chain)
    } else {
      this.#destinations.delete(id)
    }
    for (const element of before?.elements.keys() ?? []) {
      const value = after?.elements.get(element)
      if (value === undefined || value !== before?.elements.get(element)) tx.deleteElement(element)
    }
    for (const [element, value] of after?.elements ?? []) if (before?.elements.get(element) !== value) tx.addElement(element, value)
  }

  /** Creates a picker chain on first use. These chains are never deleted, because there are only a few for each distinct endpoint count. */
  #ensurePickerChain(tx: Transaction, chain: string): void {
    if (this.#pickerChains.has(chain)) return
    this.#pickerChains.add(chain)
    tx.put(chain, pickerRules(chain, this.#dialect), false)
  }

  #writeMembers(tx: Transaction): void {
    for (const member of this.#dirtyMembers) {
      const wanted = this.#members.has(member)
      if (wanted === this.#writtenMembers.has(member)) continue
      if (wanted) {
        tx.addElement(member)
        this.#writtenMembers.add(member)
      } else {
        tx.deleteElement(member)
        this.#writtenMembers.delete(member)
      }
    }
    this.#dirtyMembers.clear()
  }
}

/** A cluster IP wins over an external or load balancer IP. Otherwise, the first Service by name wins. */
function winner(claims: ReadonlyMap<string, Frontend>): Frontend | undefined {
  let first: readonly [key: string, frontend: Frontend] | undefined
  for (const claim of claims) if (!first || goesBefore(claim, first)) first = claim
  return first?.[1]
}

function goesBefore([key, frontend]: readonly [string, Frontend], [otherKey, other]: readonly [string, Frontend]): boolean {
  return frontend.isClusterIp === other.isClusterIp ? key < otherKey : frontend.isClusterIp
}

function slotsFor({ endpoints, outside }: Frontend, shown: Slots): Slots {
  const addresses = (of: Frontend['endpoints']) => of.map(({ address }) => address)
  return { inside: slotsOf(shown.inside, addresses(endpoints)), outside: slotsOf(shown.outside, addresses(outside ?? [])) }
}

function membersOf({ ports, localIps }: ProxiedService): string[] {
  const cluster = new Set(ports.map(({ port }) => `cluster-ips ${port.clusterIp}`))
  const loopback = ports.flatMap(({ port }) =>
    port.loadBalancerIps.filter(isRoutableLoopback).map((ip) => `loopback-services ${ip} . ${port.protocol} . ${port.port}`),
  )
  return [...cluster, ...loopback, ...localIps.map((ip) => `hairpin-connections ${ip} . ${ip}`)]
}

function isAnyIn(ips: readonly string[], ranges: readonly string[]): boolean {
  const parsed = ips.flatMap((ip) => parseIp(ip) ?? [])
  return ranges.some((range) => {
    const cidr = parseCidr(range)
    return cidr !== undefined && parsed.some((ip) => contains(cidr, ip))
  })
}

/** Orders commands so that the kernel accepts them, and groups the elements of each set or map. */
class Transaction {
  readonly #table: string
  readonly #declare: string[] = []
  readonly #rules: string[] = []
  readonly #deleted = new Map<string, string[]>()
  readonly #added = new Map<string, string[]>()
  readonly #flushed: string[] = []
  readonly #removed: string[] = []

  constructor(table: string) {
    this.#table = table
  }

  put(name: string, rules: readonly string[], exists: boolean): void {
    this.#declare.push(`${exists ? 'flush' : 'add'} chain ${this.#table} ${name}`)
    for (const rule of rules) this.#rules.push(`add rule ${this.#table} ${name} ${rule}`)
  }

  remove(name: string): void {
    this.#flushed.push(`flush chain ${this.#table} ${name}`)
    this.#removed.push(`delete chain ${this.#table} ${name}`)
  }

  /** `element` has the form "CONTAINER KEY". `value` is set for a map. */
  addElement(element: string, value?: string): void {
    push(this.#added, element, value === undefined ? '' : ` : ${value}`)
  }

  deleteElement(element: string): void {
    push(this.#deleted, element, '')
  }

  text(): string {
    return this.take()
  }

  /** Returns and clears the commands so far. Later commands form the next piece of the same transaction. */
  take(): string {
    const lines = [
      ...this.#declare.splice(0),
      ...this.#rules.splice(0),
      ...this.#commands('delete', this.#deleted),
      ...this.#commands('add', this.#added),
      ...this.#flushed.splice(0),
      ...this.#removed.splice(0),
    ]
    return lines.length === 0 ? '' : `${lines.join('\n')}\n`
  }

  *#commands(verb: 'add' | 'delete', byContainer: Map<string, string[]>): Iterable<string> {
    for (const [container, elements] of byContainer)
      for (let at = 0; at < elements.length; at += elementsPerCommand)
        yield `${verb} element ${this.#table} ${container} { ${elements.slice(at, at + elementsPerCommand).join(', ')} }`
    byContainer.clear()
  }
}

function push(into: Map<string, string[]>, element: string, value: string): void {
  const space = element.indexOf(' ')
  const container = element.slice(0, space)
  const list = into.get(container)
  const text = element.slice(space + 1) + value
  if (list) list.push(text)
  else into.set(container, [text])
}
