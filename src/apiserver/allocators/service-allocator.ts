import { groupBy } from '../../api/lists.js'
import { type FieldError, internalError, invalid } from '../../api/status.js'
import type { Service, ServiceSpec } from '../../api/types/core-v1.js'
import { isHeadless, mayHaveNodePorts, needsClusterIp, needsHealthCheckPort, wantsNodePorts } from '../registry/core/service-fields.js'
import type { Allocation } from '../registry/strategy.js'
import { FieldErrors } from '../../api/validation/field-errors.js'
import { pathSegmentErrors } from '../../api/validation/name-errors.js'
import { AddressUnavailable, type ClusterIpAllocator, type Owner } from './cluster-ip.js'
import type { IpFamily } from '../../api/ip.js'
import { type NodePortAllocator, PortUnavailable } from './node-port.js'
import { fillFamilies } from './service-families.js'

export interface ServiceAllocator {
  /** Sets the Service's IP families, before the rest of validation. Throws an Invalid StatusError. */
  initIpFamilies(service: Service, old: Service | undefined): void
  /** Assigns cluster IPs and node ports, and reserves them if `reserve` is true. Throws an Invalid StatusError. */
  allocate(service: Service, old: Service | undefined, reserve: boolean): Promise<Required<Allocation>>
  /** Releases the IPs and ports of a deleted Service. */
  releaseAll(service: Service): Promise<void>
}

export function serviceAllocator(addresses: ClusterIpAllocator, ports: NodePortAllocator): ServiceAllocator {
  return {
    initIpFamilies(service, old) {
      const errors = new FieldErrors()
      fillFamilies(errors, service, old, addresses.families)
      throwIfInvalid(service, errors.list)
    },
    async allocate(service, old, reserve) {
      const spec = (service.spec ??= {})
      const undos: (() => Promise<void>)[] = []
      const undo = async () => {
        for (const step of undos.reverse()) await step()
      }
      try {
        throwIfInvalid(service, await allocateAddresses(service, old, { addresses, reserve, undos }))
        throwIfInvalid(service, await allocatePorts(spec, old?.spec, { ports, reserve, undos, taken: { ports: new Set(), highest: 0 } }))
      } catch (error) {
        await undo()
        throw error
      }
      return {
        undo,
        async done() {
          if (!old) return
          const kept = new Set([...addressesOf(spec), ...portsOf(spec).map(String)])
          await Promise.all([
            ...addressesOf(old.spec).flatMap((address) => (kept.has(address) ? [] : addresses.release(address, ownerOf(old)))),
            releasePorts(
              ports,
              portsOf(old.spec).filter((port) => !kept.has(String(port))),
            ),
          ])
        },
      }
    },
    async releaseAll(service) {
      await Promise.all([
        ...addressesOf(service.spec).map((address) => addresses.release(address, ownerOf(service))),
        releasePorts(ports, portsOf(service.spec)),
      ])
    },
  }
}

function throwIfInvalid(service: Service, errors: readonly FieldError[]): void {
  if (errors.length > 0) throw invalid({ group: '', kind: 'Service' }, service.metadata.name ?? '', errors)
}

async function releasePorts(ports: NodePortAllocator, numbers: readonly number[]): Promise<void> {
  if (numbers.length > 0) await ports.release(numbers)
}

const ownerOf = (service: Service): Owner => ({ namespace: service.metadata.namespace ?? '', name: service.metadata.name ?? '' })

export function addressesOf(spec: ServiceSpec | undefined): string[] {
  return needsClusterIp(spec) ? (spec?.clusterIPs ?? []).filter((address) => address !== '' && address !== 'None') : []
}

/** Returns the distinct node ports of a Service. TCP and UDP can share a number. */
export function portsOf(spec: ServiceSpec | undefined): number[] {
  if (!mayHaveNodePorts(spec)) return []
  const numbers = (spec?.ports ?? []).map((port) => port.nodePort ?? 0)
  return [...new Set([...numbers, needsHealthCheckPort(spec) ? (spec?.healthCheckNodePort ?? 0) : 0])].filter((port) => port > 0)
}

interface AddressDeps {
  readonly addresses: ClusterIpAllocator
  readonly reserve: boolean
  readonly undos: (() => Promise<void>)[]
}

async function allocateAddresses(
  service: Service,
  old: Service | undefined,
  { addresses, reserve, undos }: AddressDeps,
): Promise<FieldError[]> {
  const spec = service.spec ?? {}
  if (!needsClusterIp(spec) || isHeadless(spec)) return []
  // Validation rejects a cluster IP on a Service that was headless.
  if (needsClusterIp(old?.spec) && isHeadless(old?.spec)) return []
  // Existing IPs are kept, and only additional ones are allocated.
  const had = addressesOf(old?.spec).length
  const owner = ownerOf(service)
  const refused = (detail: string): FieldError[] => [
    { path: 'spec.clusterIPs', reason: 'FieldValueInvalid', value: spec.clusterIPs ?? [], detail },
  ]
  // The IPAddress must be able to refer to the Service.
  if (reserve && (!owner.name || pathSegmentErrors(owner.name).length > 0))
    return refused('failed to allocate IP: the Service has no valid name')
  const chosen: string[] = []
  for (const [index, family] of ((spec.ipFamilies ?? []) as IpFamily[]).entries()) {
    const asked = spec.clusterIPs?.[index] ?? ''
    if (asked !== '' && index < had) {
      chosen.push(asked)
      continue
    }
    try {
      const address = asked === '' ? await addresses.next(family, owner, reserve) : asked
      if (asked !== '') await addresses.take(asked, owner, reserve)
      if (reserve) undos.push(() => addresses.release(address, owner))
      chosen.push(address)
    } catch (error) {
      if (!(error instanceof AddressUnavailable)) throw error
      // An exhausted range is a server error instead of a validation error.
      if (asked === '') throw internalError(`failed to allocate a serviceIP for Service ${JSON.stringify(owner.name)}: ${error.message}`)
      return refused(`failed to allocate IP ${asked}: ${error.message}`)
    }
  }
  const [first] = chosen
  if (first !== undefined) Object.assign(spec, { clusterIP: first, clusterIPs: chosen })
  return []
}

interface PortDeps {
  readonly ports: NodePortAllocator
  readonly reserve: boolean
  readonly undos: (() => Promise<void>)[]
  /** The ports that this write has allocated. */
  readonly taken: { readonly ports: Set<number>; highest: number }
}

/** A dry run gets ports outside the default range, so that clients cannot rely on them. */
const dryRunPortFirst = 32769
const dryRunPort = ({ ports, highest }: PortDeps['taken']) => (ports.size > 0 ? highest + 1 : dryRunPortFirst)

async function allocatePorts(spec: ServiceSpec, old: ServiceSpec | undefined, deps: PortDeps): Promise<FieldError[]> {
  if (mayHaveNodePorts(spec)) {
    const held = new Set(portsOf(old).filter((port) => port !== old?.healthCheckNodePort))
    const error = old ? await changePorts(spec, held, deps) : await firstPorts(spec, deps)
    if (error) return [error]
  }
  // Validation ensures that an existing health check node port does not change.
  if (!needsHealthCheckPort(spec) || needsHealthCheckPort(old)) return []
  const health = await takePort(spec.healthCheckNodePort ?? 0, deps)
  if (typeof health !== 'number') return [portError('spec.healthCheckNodePort', spec.healthCheckNodePort ?? 0, health)]
  spec.healthCheckNodePort = health
  return []
}

/** Allocates the node ports of a new Service. Ports with the same number share a node port across protocols, as DNS needs. */
async function firstPorts(spec: ServiceSpec, deps: PortDeps): Promise<FieldError | undefined> {
  const ports = spec.ports ?? []
  const nodePorts = new Map<number, number>()
  const requested = groupBy(
    ports.filter(({ nodePort }) => nodePort),
    ({ port }) => port,
  )
  for (const [index, port] of ports.entries()) {
    if (!port.nodePort && !wantsNodePorts(spec)) continue
    const known = nodePorts.get(port.port)
    if (known !== undefined && (!port.nodePort || port.nodePort === known)) {
      port.nodePort = known
      continue
    }
    const asked = port.nodePort || requested.get(port.port)?.[0]?.nodePort || 0
    const taken = await takePort(asked, deps)
    if (typeof taken !== 'number') return portError(`spec.ports[${index}].nodePort`, asked, taken)
    port.nodePort = taken
    if (known === undefined) nodePorts.set(port.port, taken)
  }
  return undefined
}

async function changePorts(spec: ServiceSpec, held: ReadonlySet<number>, deps: PortDeps): Promise<FieldError | undefined> {
  for (const [index, port] of (spec.ports ?? []).entries()) {
    const asked = port.nodePort ?? 0
    if (asked === 0 ? !wantsNodePorts(spec) : held.has(asked) || deps.taken.ports.has(asked)) continue
    const taken = await takePort(asked, deps)
    if (typeof taken !== 'number') return portError(`spec.ports[${index}].nodePort`, asked, taken)
    port.nodePort = taken
  }
  return undefined
}

async function takePort(asked: number, { ports, reserve, undos, taken }: PortDeps): Promise<number | PortUnavailable> {
  if (asked !== 0 && taken.ports.has(asked)) return new PortUnavailable('provided port is already allocated')
  try {
    const number = asked || (reserve ? await ports.next() : dryRunPort(taken))
    if (asked !== 0) await ports.take([asked], reserve)
    taken.ports.add(number)
    taken.highest = Math.max(taken.highest, number)
    if (reserve) undos.push(() => ports.release([number]))
    return number
  } catch (error) {
    if (error instanceof PortUnavailable) return error
    throw error
  }
}

const portError = (path: string, value: number, error: PortUnavailable): FieldError => ({
  path,
  reason: 'FieldValueInvalid',
  value,
  detail: error.message,
})
