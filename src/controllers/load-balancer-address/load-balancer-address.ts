/**
 * Assigns each Service of type LoadBalancer an address from a range (--load-balancer-cidr). It only writes the status, and carries no
 * traffic. Upstream leaves both to a cloud provider.
 */
import { type Cidr, contains, formatIp, parseIp } from '../../api/ip.js'
import { keyOf } from '../../api/object.js'
import type { Service } from '../../api/types/core-v1.js'
import { resources } from '../../client/resources.js'
import { isRoutableLoopback } from '../../manifests/load-balancer-range.js'
import type { Controller, View } from '../controller.js'

/** An address that is removed this often belongs to another implementation, such as MetalLB. A change of the type can remove one too. */
const assignmentsMax = 3

export function loadBalancerAddressController(range: Cidr): Controller {
  /** The addresses that this controller has written, by the Service's key. The cache may not show them yet. */
  const assigned = new Map<string, string>()
  /** The number of addresses that each Service has received since it became a LoadBalancer, by its key. */
  const counts = new Map<string, number>()
  return {
    name: 'load-balancer-address-controller',
    workers: 1,
    watches: [
      {
        resource: resources.services,
        toKeys: (service) => (isLoadBalancer(service as Service) ? [keyOf(service)] : []),
        forget: (key) => counts.delete(key),
      },
    ],
    async reconcile(key, view) {
      const services = view.lister<Service>(resources.services)
      const service = services.get(key)
      if (!service || !isLoadBalancer(service)) counts.delete(key)
      if (!service || !isLoadBalancer(service) || service.status?.loadBalancer?.ingress?.length) {
        assigned.delete(key)
        return
      }
      const count = counts.get(key) ?? 0
      if (count >= assignmentsMax) {
        assigned.delete(key)
        view.events.event(service, 'Normal', 'OtherLoadBalancer', 'Another controller removes the address, so Quorate assigns no more')
        return
      }
      const others = [...assigned].flatMap(([owner, ip]) => (owner === key ? [] : ip))
      const ip = chooseAddress(range, service, new Set([...others, ...services.list().flatMap(addressesOf)]))
      if (ip === undefined) {
        view.events.event(service, 'Warning', 'SyncLoadBalancerFailed', 'All addresses of --load-balancer-cidr are in use')
        throw new Error('all addresses of --load-balancer-cidr are in use')
      }
      assigned.set(key, ip)
      await publish(service, ip, view)
      counts.set(key, count + 1)
    },
  }
}

/** A Service with a class belongs to the implementation that the class names. */
function isLoadBalancer({ spec }: Service): boolean {
  return spec?.type === 'LoadBalancer' && !spec.loadBalancerClass
}

function addressesOf({ status }: Service): string[] {
  return (status?.loadBalancer?.ingress ?? []).flatMap(({ ip }) => ip ?? [])
}

/** Returns a free address. If the range has only one address, all Services share it. */
function chooseAddress(range: Cidr, { spec }: Service, used: ReadonlySet<string>): string | undefined {
  const { family, first, last } = range
  if (first === last) return formatIp({ family, value: first })
  const requested = parseIp(spec?.loadBalancerIP ?? '')
  if (requested && contains(range, requested) && !used.has(formatIp(requested))) return formatIp(requested)
  for (let value = first + 1n; value < last; value++) if (!used.has(formatIp({ family, value }))) return formatIp({ family, value })
  return undefined
}

/** Returns VIP for a loopback address, which a node and its pods can reach only if the node's kube-proxy routes it. */
function ipModeOf(ip: string): 'VIP' | 'Proxy' {
  return isRoutableLoopback(ip) ? 'VIP' : 'Proxy'
}

async function publish(service: Service, ip: string, { client, events }: View): Promise<void> {
  const loadBalancer = { ingress: [{ ip, ipMode: ipModeOf(ip) }] }
  await client.resource<Service>(resources.services).updateStatus({ ...service, status: { ...service.status, loadBalancer } })
  const requested = service.spec?.loadBalancerIP
  if (requested && requested !== ip)
    events.event(service, 'Warning', 'AddressUnavailable', `Assigned ${ip}, because ${requested} is in use or outside --load-balancer-cidr`)
  else events.event(service, 'Normal', 'EnsuredLoadBalancer', `Assigned the address ${ip}`)
  if (ip.startsWith('127.') && !isRoutableLoopback(ip))
    events.event(service, 'Warning', 'LocalhostAddress', `In a container, ${ip} is the pod itself. Use the name of the Service there`)
}
