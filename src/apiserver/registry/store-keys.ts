import { storedVersionOf } from '../../api/conversion/conversion.js'
import { builtinResources } from '../../api/registry.js'
import { storePrefix } from './resource.js'
import { buildStrategies } from './strategies.js'

/**
 * Returns a function that maps a store key to its resource, such as "deployments.apps". The result is undefined for internal keys, such as
 * allocations and API server leases.
 */
export function resourceOfKeys(): (key: string) => string | undefined {
  const strategies = buildStrategies()
  const builtin = new Map(
    builtinResources().map((info) => {
      const { group, resource } = storedVersionOf(info)
      const strategy = strategies.get(`${group}/${resource}`) ?? { resource: { group, resource } }
      return [storePrefix({ resource }, strategy), group ? `${resource}.${group}` : resource]
    }),
  )
  return (key) => {
    const [, root, first = '', second = ''] = key.split('/', 4)
    const found = builtin.get(`/${root}/${first}/`) ?? builtin.get(`/${root}/${first}/${second}/`)
    // A custom resource's key starts with its group, which always contains a dot.
    return found ?? (first.includes('.') && second !== '' ? `${second}.${first}` : undefined)
  }
}
