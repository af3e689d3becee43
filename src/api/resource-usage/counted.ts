/** Maps quota resource names to the API resources that consume them. */
import type { GroupVersionResource } from '../object.js'

type GroupResource = Pick<GroupVersionResource, 'group' | 'resource'>
const core = (resource: string): GroupResource => ({ group: '', resource })
const claims: GroupResource = { group: 'resource.k8s.io', resource: 'resourceclaims' }

/** Core resources whose object count has a quota name without "count/". */
const counted = new Set(['pods', 'services', 'replicationcontrollers', 'resourcequotas', 'secrets', 'configmaps', 'persistentvolumeclaims'])
const computeNames = new Set(['cpu', 'memory', 'ephemeral-storage'])
const storageClassInfix = '.storageclass.storage.k8s.io/'
/** This suffix follows the name of a DeviceClass. */
export const devicesSuffix = '.deviceclass.resource.k8s.io/devices'

/** Returns the API resource that consumes a quota resource, if any. */
export function countedBy(name: string): GroupResource | undefined {
  if (name.startsWith('count/')) {
    const [resource = '', ...group] = name.slice('count/'.length).split('.')
    return { group: group.join('.'), resource }
  }
  if (counted.has(name)) return core(name)
  if (name === 'services.nodeports' || name === 'services.loadbalancers') return core('services')
  if (name === 'requests.storage') return core('persistentvolumeclaims')
  if (name.includes(storageClassInfix)) {
    const of = name.slice(name.indexOf(storageClassInfix) + storageClassInfix.length)
    return of === 'requests.storage' || of === 'persistentvolumeclaims' ? core('persistentvolumeclaims') : undefined
  }
  if (name.endsWith(devicesSuffix)) return claims
  return isPodResource(name) ? core('pods') : undefined
}

/** Native resources may omit the "requests." prefix. Extended resources support only requests. */
function isPodResource(name: string): boolean {
  const side = /^(requests|limits)\./.exec(name)?.[1]
  const bare = side ? name.slice(side.length + 1) : name
  if (computeNames.has(bare)) return true
  if (bare.startsWith('hugepages-')) return side !== 'limits'
  return side === 'requests' && bare.includes('/')
}

/** Returns the distinct API resources that consume these quota resources. ResourceClaims can consume extended resources (KEP-5004). */
export function resourcesOf(names: readonly string[]): GroupResource[] {
  const found = new Map<string, GroupResource>()
  for (const name of names) {
    const of = countedBy(name)
    if (of) found.set(`${of.resource}.${of.group}`, of)
    if (name.startsWith('requests.') && name.includes('/')) found.set(`${claims.resource}.${claims.group}`, claims)
  }
  return [...found.values()]
}
