import fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import type { Service, ServiceSpec } from '../../api/types/core-v1.js'
import { StatusError } from '../../api/status.js'
import { silentLogger } from '../../base/logger.js'
import { seededRandom } from '../../base/random.js'
import { VirtualClock } from '../../base/virtual-clock.js'
import { resources } from '../../client/resources.js'
import { FakeAccess } from '../testdata/fake-access.js'
import { fakeStore } from '../testdata/fake-store.js'
import { clusterIpAllocator, staticBandSize } from './cluster-ip.js'
import { contains, formatIp, parseCidr, parseIp } from '../../api/ip.js'
import { nodePortAllocator } from './node-port.js'
import { allocationRepair } from './repair.js'
import { serviceAllocator } from './service-allocator.js'

function setUp(cidrs = ['10.96.0.0/24']) {
  const access = new FakeAccess()
  const store = fakeStore()
  const random = seededRandom(7)
  const addresses = clusterIpAllocator(access, { cidrs, random })
  const ports = nodePortAllocator(store, { first: 30000, last: 32767, random })
  const allocator = serviceAllocator(addresses, ports)
  const services = {
    /** Runs both steps, as the registry does. */
    async allocate(now: Service, old: Service | undefined, reserve: boolean) {
      allocator.initIpFamilies(now, old)
      return allocator.allocate(now, old, reserve)
    },
  }
  return { access, store, addresses, ports, services }
}
const service = (name: string, spec: ServiceSpec): Service => ({ metadata: { name, namespace: 'ns' }, spec: structuredClone(spec) })
const causes = async (promise: Promise<unknown>) => {
  const error = await promise.then(
    () => undefined,
    (thrown: unknown) => thrown,
  )
  if (!(error instanceof StatusError)) throw new Error(`no StatusError: ${String(error)}`)
  return error.status.details?.causes?.map((cause) => `${cause.reason} ${cause.field}`)
}

describe('IP addresses', () => {
  it('round-trip through formatting and parsing', () => {
    fc.assert(
      fc.property(fc.bigInt({ min: 0n, max: 2n ** 128n - 1n }), (value) => {
        expect(parseIp(formatIp({ family: 'IPv6', value }))).toEqual({ family: 'IPv6', value })
        const small = value & 0xffffffffn
        expect(parseIp(formatIp({ family: 'IPv4', value: small }))).toEqual({ family: 'IPv4', value: small })
      }),
    )
  })

  it('follow RFC 5952 and reject malformed input', () => {
    const canonical = (text: string) => {
      const ip = parseIp(text)
      return ip && formatIp(ip)
    }
    expect(canonical('2001:0db8:0:0:1:0:0:1')).toBe('2001:db8::1:0:0:1')
    expect(canonical('::ffff:1.2.3.4')).toBe('::ffff:102:304')
    expect(canonical('::')).toBe('::')
    for (const text of ['1.2.3', '01.2.3.4', '1.2.3.256', ':::', '1:2', '1::2::3', 'g::']) expect(parseIp(text)).toBeUndefined()
  })

  it('are matched against a CIDR', () => {
    const range = parseCidr('10.96.0.0/12')
    const inside = parseIp('10.111.255.255')
    const outside = parseIp('10.112.0.0')
    expect(range && inside && contains(range, inside)).toBe(true)
    expect(range && outside && contains(range, outside)).toBe(false)
    expect(parseCidr('10.96.0.0/33')).toBeUndefined()
  })
})

describe('cluster IPs', () => {
  it('come from the upper band until it is used up, then from the lower one, each once', async () => {
    const { addresses } = setUp(['10.0.0.0/26'])
    const owner = { namespace: 'ns', name: 's' }
    const given = []
    for (let i = 0; i < 62; i++) given.push(await addresses.next('IPv4', owner, true))
    expect(new Set(given).size).toBe(62)
    expect(staticBandSize(62n)).toBe(16n)
    const last = (address: string | undefined) => Number(address?.split('.')[3])
    expect(given.slice(0, 46).every((address) => last(address) > 16)).toBe(true)
    expect(given.slice(46).every((address) => last(address) <= 16)).toBe(true)
    await expect(addresses.next('IPv4', owner, true)).rejects.toThrow('full')
  })

  it('are allocated once by two servers whose caches lag', async () => {
    const { access, addresses } = setUp(['10.0.0.0/28'])
    access.lag(resources.ipAddresses)
    const other = clusterIpAllocator(access, { cidrs: ['10.0.0.0/28'], random: seededRandom(7) })
    const owner = { namespace: 'ns', name: 's' }
    const given = await Promise.all(
      [1, 2, 3, 4, 5, 6].flatMap(() => [addresses.next('IPv4', owner, true), other.next('IPv4', owner, true)]),
    )
    expect(new Set(given).size).toBe(12)
  })

  it('come from a ServiceCIDR unless its Ready condition is false', async () => {
    const { access, addresses } = setUp()
    const owner = { namespace: 'ns', name: 's' }
    const range = (cidr: string, conditions: object[]) => ({
      metadata: { name: cidr.slice(0, 4) },
      spec: { cidrs: [cidr] },
      status: { conditions },
    })
    access.add(resources.serviceCidrs, range('10.1.0.0/24', []), range('10.2.0.0/24', [{ type: 'Ready', status: 'False' }]))
    await addresses.take('10.1.0.1', owner, true)
    await expect(addresses.take('10.2.0.1', owner, true)).rejects.toThrow('does not match')
  })

  it('are released only by their owner', async () => {
    const { access, addresses } = setUp()
    await addresses.take('10.96.0.9', { namespace: 'ns', name: 'a' }, true)
    await addresses.release('10.96.0.9', { namespace: 'ns', name: 'b' })
    expect(access.lister(resources.ipAddresses).get('10.96.0.9')).toBeDefined()
    await addresses.release('10.96.0.9', { namespace: 'ns', name: 'a' })
    expect(access.lister(resources.ipAddresses).get('10.96.0.9')).toBeUndefined()
  })
})

describe('node ports', () => {
  it('are taken once by servers that share a store', async () => {
    const { store, ports } = setUp()
    const other = nodePortAllocator(store, { first: 30000, last: 32767, random: seededRandom(7) })
    const given = await Promise.all(Array.from({ length: 40 }, (_, i) => (i % 2 ? ports : other).next()))
    expect(new Set(given).size).toBe(40)
    await expect(other.take([given[0] ?? 0], true)).rejects.toThrow('already allocated')
    await ports.release([given[0] ?? 0])
    await other.take([given[0] ?? 0], true)
  })

  it.each([
    [20000, 32767],
    [30003, 30100],
    [40000, 40010],
  ])('stay allocated while another server uses the range %i-%i', async (first, last) => {
    const { store, ports } = setUp()
    const other = nodePortAllocator(store, { first, last, random: seededRandom(7) })
    await ports.take([30000, 30080, 32767], true)
    await other.take([first], true)
    await other.release([32767])
    await expect(other.take([30080], true)).rejects.toThrow('provided port is')
    const { freed } = await ports.repair(() => new Set())
    expect(new Set(freed)).toEqual(new Set([30000, 30080, first]))
  })

  it('are released by a server that has not seen their allocation', async () => {
    const { store, ports } = setUp()
    const other = nodePortAllocator(store, { first: 30000, last: 32767, random: seededRandom(7) })
    await other.take([30001], true)
    await ports.take([30002], true)
    await other.release([30002])
    await expect(ports.take([30002], true)).resolves.toBeUndefined()
  })

  it('are rejected outside the range, and repaired from the ports in use', async () => {
    const { ports } = setUp()
    await expect(ports.take([80], true)).rejects.toThrow('30000-32767')
    await ports.take([30001, 30002], true)
    expect(await ports.repair(() => new Set([30002, 30003]))).toEqual({ freed: [30001], added: [30003] })
  })
})

describe('Services', () => {
  it('get a cluster IP and node ports, and release those that an update drops', async () => {
    const { access, ports, services } = setUp()
    const old = service('web', { type: 'NodePort', ports: [{ port: 80 }, { port: 53, protocol: 'TCP' }, { port: 53, protocol: 'UDP' }] })
    await services.allocate(old, undefined, true)
    const [first, tcp, udp] = old.spec?.ports ?? []
    expect(old.spec).toMatchObject({ ipFamilies: ['IPv4'], ipFamilyPolicy: 'SingleStack', clusterIPs: [old.spec?.clusterIP] })
    expect(tcp?.nodePort).toBe(udp?.nodePort)
    const now = service('web', { ...old.spec, type: 'ExternalName', clusterIP: undefined, clusterIPs: undefined, ports: [{ port: 80 }] })
    await (await services.allocate(now, old, true)).done()
    expect(access.lister(resources.ipAddresses).list()).toEqual([])
    await ports.take([first?.nodePort ?? 0], true)
  })

  it('cannot use their health check node port for another port', async () => {
    const { services } = setUp()
    const old = service('web', { type: 'LoadBalancer', externalTrafficPolicy: 'Local', ports: [{ port: 80 }] })
    await services.allocate(old, undefined, true)
    const now = service('web', { ...old.spec, ports: [{ port: 80, nodePort: old.spec?.healthCheckNodePort }] })
    expect(await causes(services.allocate(now, old, true))).toEqual(['FieldValueInvalid spec.ports[0].nodePort'])
  })

  it('get no cluster IP if an IPAddress cannot refer to their name', async () => {
    expect(await causes(setUp().services.allocate(service('a/b', {}), undefined, true))).toEqual(['FieldValueInvalid spec.clusterIPs'])
  })

  it('leave nothing behind when a later part fails', async () => {
    const { access, services } = setUp()
    const bad = service('web', { type: 'NodePort', ports: [{ port: 80, nodePort: 80 }] })
    expect(await causes(services.allocate(bad, undefined, true))).toEqual(['FieldValueInvalid spec.ports[0].nodePort'])
    expect(access.lister(resources.ipAddresses).list()).toEqual([])
  })

  it('take nothing on dry run', async () => {
    const { access, services } = setUp()
    const web = service('web', { type: 'NodePort', ports: [{ port: 80 }] })
    await services.allocate(web, undefined, false)
    expect(web.spec?.clusterIP).toBe('10.96.0.0')
    expect(web.spec?.ports?.[0]?.nodePort).toBe(32769)
    expect(access.writes).toEqual([])
  })

  it('accept an allocated IP in a dry run, but not a duplicate node port', async () => {
    const { addresses, services } = setUp()
    await addresses.take('10.96.0.5', { namespace: 'ns', name: 'other' }, true)
    await services.allocate(service('web', { clusterIP: '10.96.0.5', clusterIPs: ['10.96.0.5'], ports: [{ port: 80 }] }), undefined, false)
    const ports = [80, 81].map((port) => ({ port, name: `p${port}`, nodePort: 30080 }))
    for (const reserve of [true, false])
      expect(await causes(services.allocate(service('web', { type: 'NodePort', ports }), undefined, reserve))).toEqual([
        'FieldValueInvalid spec.ports[1].nodePort',
      ])
  })

  it.each<[string, ServiceSpec, string]>([
    ['an address in use', { clusterIP: '10.96.0.5', clusterIPs: ['10.96.0.5'] }, 'spec.clusterIPs'],
    ['the network address', { clusterIP: '10.96.0.0', clusterIPs: ['10.96.0.0'] }, 'spec.clusterIPs'],
    ['a family the cluster has not', { ipFamilies: ['IPv6'] }, 'spec.ipFamilies[0]'],
    ['an address of such a family', { clusterIP: 'fd00::10', clusterIPs: ['fd00::10'] }, 'spec.clusterIPs[0]'],
    ['two stacks where there is one', { ipFamilyPolicy: 'RequireDualStack' }, 'spec.ipFamilyPolicy'],
    ['two families for one stack', { ipFamilies: ['IPv4', 'IPv6'] }, 'spec.ipFamilyPolicy'],
  ])('are rejected for %s', async (_, spec, path) => {
    const { addresses, services } = setUp()
    await addresses.take('10.96.0.5', { namespace: 'ns', name: 'other' }, true)
    expect(await causes(services.allocate(service('web', { ...spec, ports: [{ port: 80 }] }), undefined, true))).toEqual([
      `FieldValueInvalid ${path}`,
    ])
  })

  it('report an unavailable cluster IP before any node port error', async () => {
    const { addresses, services } = setUp()
    await addresses.take('10.96.0.5', { namespace: 'ns', name: 'other' }, true)
    for (const [address, why] of [
      ['10.96.0.5', 'provided IP is already allocated'],
      ['1.2.3.4', 'the provided network does not match the current range'],
    ] as const) {
      const asked = service('web', { type: 'NodePort', clusterIP: address, clusterIPs: [address], ports: [{ port: 80, nodePort: 5 }] })
      await expect(services.allocate(asked, undefined, true)).rejects.toThrow(
        `Service "web" is invalid: spec.clusterIPs: Invalid value: ["${address}"]: failed to allocate IP ${address}: ${why}`,
      )
    }
  })

  it('get both IP families with PreferDualStack, the requested one first', async () => {
    const { services } = setUp(['10.96.0.0/24', 'fd00::/108'])
    const web = service('web', { ipFamilyPolicy: 'PreferDualStack', ipFamilies: ['IPv6'], ports: [{ port: 80 }] })
    await services.allocate(web, undefined, true)
    expect(web.spec?.ipFamilies).toEqual(['IPv6', 'IPv4'])
    expect(web.spec?.clusterIPs?.[0]).toMatch(/^fd00::/)
    expect(web.spec?.clusterIPs?.[1]).toMatch(/^10\./)
  })

  it('allow both IP families if they are headless and have no selector', async () => {
    const { services } = setUp()
    const web = service('web', { clusterIP: 'None', clusterIPs: ['None'], ports: [{ port: 80 }] })
    await services.allocate(web, undefined, true)
    expect(web.spec).toMatchObject({ ipFamilies: ['IPv4', 'IPv6'], ipFamilyPolicy: 'RequireDualStack', clusterIPs: ['None'] })
    const six = service('web', { clusterIP: 'None', clusterIPs: ['None'], ipFamilies: ['IPv6'] })
    await services.allocate(six, undefined, true)
    expect(six.spec).toMatchObject({ ipFamilies: ['IPv6', 'IPv4'], ipFamilyPolicy: 'RequireDualStack' })
    await expect(services.allocate(service('web', { ...six.spec, selector: { a: 'b' } }), six, true)).rejects.toThrow('ipFamilyPolicy')
  })

  it('allocate nothing for an update that changes the immutable cluster IP', async () => {
    const { access, services } = setUp()
    const old = service('web', { type: 'ClusterIP', ports: [{ port: 80 }] })
    await services.allocate(old, undefined, true)
    await services.allocate(service('web', { ...old.spec, clusterIP: '10.96.0.77', clusterIPs: ['10.96.0.77'] }), old, true)
    const headless = service('none', { clusterIP: 'None', clusterIPs: ['None'], selector: { a: 'b' }, ports: [{ port: 80 }] })
    await services.allocate(headless, undefined, true)
    await services.allocate(service('none', { ...headless.spec, clusterIP: '10.96.0.78', clusterIPs: ['10.96.0.78'] }), headless, true)
    expect(access.lister(resources.ipAddresses).list()).toHaveLength(1)
  })

  it('with PreferDualStack keep their IP families until an update changes them', async () => {
    const before = service('web', {
      type: 'ClusterIP',
      clusterIP: '10.96.0.9',
      clusterIPs: ['10.96.0.9'],
      ipFamilyPolicy: 'PreferDualStack',
    })
    const old = service('web', { ...before.spec, ipFamilies: ['IPv4'] })
    const { services } = setUp(['10.96.0.0/24', 'fd00::/108'])
    const now = service('web', { ...old.spec, selector: { a: 'b' } })
    await services.allocate(now, old, true)
    expect(now.spec?.clusterIPs).toEqual(['10.96.0.9'])
    const both = service('web', { ...old.spec, ipFamilyPolicy: 'RequireDualStack' })
    await services.allocate(both, old, true)
    expect(both.spec?.clusterIPs).toHaveLength(2)
  })
})

describe('repair', () => {
  it('releases confirmed leaks and records missing allocations', async () => {
    const { access, addresses, ports } = setUp()
    const clock = new VirtualClock(Date.UTC(2026, 0, 2))
    const repair = allocationRepair({ access, addresses, ports, clock, logger: silentLogger })
    const owner = { spec: { parentRef: { resource: 'services', namespace: 'ns', name: 'gone' } } }
    const address = (name: string, creationTimestamp: string) => ({ metadata: { name, creationTimestamp }, ...owner })
    access.add(resources.ipAddresses, address('10.96.0.7', '2026-01-01T00:00:00Z'), address('10.96.0.8', '2026-01-01T23:59:59Z'))
    access.add(resources.services, {
      metadata: { name: 'web', namespace: 'ns' },
      spec: { type: 'NodePort', clusterIP: '10.96.0.9', clusterIPs: ['10.96.0.9'], ports: [{ port: 80, nodePort: 30500 }] },
    } as Service)
    await ports.take([30600], true)

    await repair.pass()
    const left = access.lister(resources.ipAddresses).list()
    expect(left.map(({ metadata }) => metadata.name).sort()).toEqual(['10.96.0.8', '10.96.0.9'])
    await expect(ports.take([30500], true)).rejects.toThrow('already allocated')
    await expect(ports.take([30600], true)).rejects.toThrow('already allocated')
    await repair.pass()
    await ports.take([30600], true)
  })
})
