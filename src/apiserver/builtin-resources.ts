/** Registers the built-in resources. All versions of a resource share one storage version and watch cache. */
import { builtinResources } from '../api/registry.js'
import { conversionOf, storedVersionOf } from '../api/conversion/conversion.js'
import type { ResourceInfo } from '../api/kinds.js'
import { apiVersionOf, type UnknownObject } from '../api/object.js'
import { type KindCodec, kindCodec } from '../api/scheme.js'
import type { KindRules } from '../api/validation/kind-rules.js'
import { kindRules } from '../api/validation/kinds.js'
import { Cacher, type CacherOptions } from './cacher/cacher.js'
import { layoutOf } from './cacher/cell.js'
import { storePrefix, type StoredResource } from './registry/resource.js'
import { withCappedQuantities } from './registry/stored-quantities.js'
import type { Strategy } from './registry/strategy.js'
import type { Resources } from './resources.js'

export type CacherDeps = Pick<CacherOptions, 'store' | 'freshness' | 'clock' | 'logger' | 'defer' | 'normalize'>

export function addBuiltinResources(
  resources: Resources,
  strategies: ReadonlyMap<string, Strategy>,
  deps: CacherDeps,
  disabledPodSubresources: readonly string[] = [],
): void {
  const stored = new Map<string, StoredResource>()
  const infos = builtinResources().map((info) =>
    info.group === '' && info.resource === 'pods' ? withoutSubresources(info, disabledPodSubresources) : info,
  )
  const byVersion = (info: ResourceInfo, { group, version, resource }: { group: string; version: string; resource: string }) =>
    infos.find((each) => each.group === group && each.version === version && each.resource === resource) ?? info
  for (const info of infos) {
    const storedInfo = byVersion(info, storedVersionOf(info))
    const key = `${storedInfo.group}/${storedInfo.resource}`
    let entry = stored.get(key)
    if (!entry) stored.set(key, (entry = storedResource(storedInfo, strategies.get(key) ?? { resource: storedInfo }, deps)))
    const conversion = conversionOf(info, storedInfo)
    // Objects are validated in the storage version.
    const codec = conversion ? { ...builtinCodec(info), validateShape: builtinCodec(storedInfo).validateShape } : builtinCodec(info)
    const deprecationWarning = deprecations[`${info.group}/${info.version}/${info.resource}`]
    const rules = info.group === storedInfo.group ? undefined : (kindRules[`${info.group}/${info.resource}`] as KindRules<UnknownObject>)
    const served = {
      info,
      stored: entry,
      codec,
      ...(conversion ? { conversion } : {}),
      ...(rules ? { rules } : {}),
      ...(deprecationWarning ? { deprecationWarning } : {}),
    }
    entry.versions.set(apiVersionOf(info), served)
    resources.add(served)
  }
}

function withoutSubresources(info: ResourceInfo, names: readonly string[]): ResourceInfo {
  if (names.length === 0) return info
  return { ...info, subresources: new Map([...info.subresources].filter(([name]) => !names.includes(name))) }
}

const deprecations: Readonly<Record<string, string>> = {
  '/v1/endpoints': 'v1 Endpoints is deprecated in v1.33+; use discovery.k8s.io/v1 EndpointSlice',
  '/v1/componentstatuses': 'v1 ComponentStatus is deprecated in v1.19+',
}

function storedResource(info: ResourceInfo, strategy: Strategy, deps: CacherDeps): StoredResource {
  const normalize = (object: UnknownObject, value?: Uint8Array) => value && withCappedQuantities(builtinCodec(info), object, value)
  return { ...makeStored(info, strategy, storePrefix(info, strategy), { ...deps, normalize }), normalize }
}

/** Creates the StoredResource and watch cache for a built-in or custom resource. */
export function makeStored(info: ResourceInfo, strategy: Strategy, prefix: string, deps: CacherDeps): StoredResource {
  const apiVersion = apiVersionOf(info)
  const layout = layoutOf(
    info.kind,
    apiVersion,
    strategy.selectableFields as Readonly<Record<string, (object: never) => string>> | undefined,
  )
  return {
    prefix,
    store: deps.store,
    strategy,
    info,
    versions: new Map(),
    cacher: new Cacher({ ...deps, prefix, layout, kind: { kind: info.kind, apiVersion } }),
  }
}

function builtinCodec(info: ResourceInfo): KindCodec {
  const codec = kindCodec(info)
  if (!codec) throw new Error(`assertion failed: no codec for ${apiVersionOf(info)} ${info.kind}`)
  return codec
}
