/** Derives the settings of the cluster that holds a seed. */
import { type ClusterIpFamily, ipFamilyOf } from '../../api/ip-families.js'
import type { Service } from '../../api/types/core-v1.js'
import { addressesOf } from '../../apiserver/allocators/service-allocator.js'
import { objectsOfKind } from '../copy.js'
import type { Seed } from './seed.js'

export interface SeedSettings {
  /** If false, the cluster needs nodes of its own. */
  readonly hasNodes: boolean
  readonly ipFamily: ClusterIpFamily
  /** The entries of `--controllers` that disable the controllers which would change an untouched copy. */
  readonly controllers: readonly string[]
}

/** Each of these controllers is disabled if the copy has a stored object of that kind. */
const restlessControllers = {
  'coredns-spread-controller': 'Pod',
  'node-ipam-controller': 'Node',
  'ttl-controller': 'Node',
}

export function settingsOf({ objects, manifests }: Seed): SeedSettings {
  const kinds = new Set(objects.map(({ kind }) => kind))
  const families = new Set(objectsOfKind<Service>(objects, 'v1', 'Service').flatMap(({ spec }) => addressesOf(spec).map(ipFamilyOf)))
  const singleFamily = families.has('IPv6') ? 'ipv6' : 'ipv4'
  return {
    hasNodes: [objects, manifests].some((each) => objectsOfKind(each, 'v1', 'Node').length > 0),
    ipFamily: families.size > 1 ? 'dual' : singleFamily,
    controllers: Object.entries(restlessControllers).flatMap(([name, kind]) => (kinds.has(kind) ? [`-${name}`] : [])),
  }
}
