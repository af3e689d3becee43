import { Turns } from '../../../base/turns.js'
import type { GroupVersionResource, KubeObject } from '../../../api/object.js'
import { hasReason, ignoreNotFound, internalError } from '../../../api/status.js'
import type { Pod, ResourceQuota } from '../../../api/types/core-v1.js'
import { addAmounts, type Amount, amountOf, compareAmounts, formatAmount, subtractAmounts } from '../../../api/resource-usage/amount.js'
import type { ClaimLookups } from '../../../api/resource-usage/claim.js'
import { countedBy } from '../../../api/resource-usage/counted.js'
import { objectUsage, quotaCovers, type Usage } from '../../../api/resource-usage/object.js'
import type { DeviceClass, ResourceClaim } from '../../../api/types/resource-v1.js'
import { resources } from '../../../client/resources.js'
import type { AdmissionPlugin, AdmissionRequest } from '../admission.js'
import { type AdmissionDeps, admissionForbidden, resourceText } from '../plugin.js'

const triesMax = 10
/**
 * Rejects a create or update that would exceed a ResourceQuota. Otherwise, it adds the usage to status.used before the write. That is a
 * compare-and-swap, so concurrent API servers cannot exceed the quota. The quota controller corrects the usage after failed writes and
 * deletions.
 */
export function resourceQuota({ access, clock }: AdmissionDeps): AdmissionPlugin {
  const lister = access.lister<ResourceQuota>(resources.resourceQuotas)
  const client = access.client.resource<ResourceQuota>(resources.resourceQuotas)
  const classes = access.lister<DeviceClass>(resources.deviceClasses)
  const pods = access.lister<Pod>(resources.pods)
  const claims = access.lister<ResourceClaim>(resources.resourceClaims)
  const around: ClaimLookups = {
    deviceClass: (name) => classes.get(name),
    pod: (key) => pods.get(key),
    claims: (namespace) => claims.list(namespace),
  }
  const usageOf = (resource: GroupVersionResource, object: KubeObject) => objectUsage(resource, object, clock.now(), around)
  /** Serializes the charges in each namespace, which would otherwise conflict with each other. */
  const turns = new Turns()

  /** Returns the latest cached quota, because earlier requests in the queue may have changed it. */
  const current = (quota: ResourceQuota) => lister.get(`${quota.metadata.namespace}/${quota.metadata.name}`) ?? quota

  const charge = async (request: AdmissionRequest, first: ResourceQuota, delta: Usage): Promise<void> => {
    let quota = first
    for (let tries = 0; tries < triesMax; tries++) {
      const used = chargeQuota(request, quota, delta)
      if (!used || request.dryRun) return
      try {
        await client.updateStatus({ ...quota, status: { ...quota.status, used } })
        return
      } catch (error) {
        if (hasReason(error, 'NotFound')) return
        if (!hasReason(error, 'Conflict')) throw error
      }
      const current = await ignoreNotFound(client.get(request.namespace, quota.metadata.name ?? ''))
      if (!current) return
      quota = current
    }
    throw internalError(`cannot update the usage of ResourceQuota "${first.metadata.name}": too many concurrent updates`)
  }
  return {
    name: 'ResourceQuota',
    handles(operation, resource, subresource) {
      const about = resourceText(resource, subresource)
      if (operation === 'CREATE') return subresource === ''
      return operation === 'UPDATE' && charged.has(about)
    },
    validate(request) {
      if (request.namespace === '' || !request.object || keepsScope(request)) return undefined
      const quotas = lister.list(request.namespace)
      if (quotas.length === 0) return undefined
      const usage = usageOf(request.resource, request.object)
      const grown = request.oldObject ? growth(usage, usageOf(request.resource, request.oldObject)) : usage
      const concerned = quotas.filter((quota) => request.object && quotaCovers(quota, request.resource, request.object))
      for (const quota of concerned) {
        requireRequests(request, quota)
        requireKnownUsage(request, quota, usage)
      }
      const charges = concerned
        // If an update moves an object into a quota's scope, its full usage is charged.
        .map((quota) => ({ quota, delta: wasCovered(request, quota) ? grown : usage }))
        .filter(({ quota, delta }) => Object.keys(quota.status?.hard ?? {}).some((name) => delta.has(name)))
      if (charges.length === 0) return undefined
      return turns.take(request.namespace, async () => {
        // Check all quotas first, so that none is charged if one is exceeded.
        for (const { quota, delta } of charges) chargeQuota(request, current(quota), delta)
        for (const { quota, delta } of charges) await charge(request, current(quota), delta)
      })
    },
  }
}

/** The resources whose updates can increase usage. */
const charged = new Set(['pods', 'pods/resize', 'services', 'persistentvolumeclaims', 'resourceclaims.resource.k8s.io'])

/** Returns true for a pod update that cannot affect quota. Apart from a resize, only a move into the Terminating scope can. */
function keepsScope({ operation, resource, subresource, object, oldObject }: AdmissionRequest): boolean {
  if (operation !== 'UPDATE' || resourceText(resource, subresource) !== 'pods') return false
  const ends = (pod: Pod) => pod.spec?.activeDeadlineSeconds !== undefined
  return ends(object as unknown as Pod) === ends(oldObject as unknown as Pod)
}

const wasCovered = ({ oldObject, resource }: AdmissionRequest, quota: ResourceQuota): boolean =>
  oldObject !== undefined && quotaCovers(quota, resource, oldObject)

/** Returns the usage that an update adds. Decreases are ignored. */
function growth(now: Usage, before: Usage): Usage {
  const delta = new Map<string, Amount>()
  for (const [name, amount] of now) {
    const old = before.get(name)
    const grown = old ? subtractAmounts(amount, old) : amount
    if (grown.nanos > 0n) delta.set(name, { ...grown, format: amount.format })
  }
  return delta
}

/**
 * Rejects the request until the quota controller has computed the usage of every relevant resource, even one that the object does not use.
 */
function requireKnownUsage(request: AdmissionRequest, { metadata, status }: ResourceQuota, usage: Usage): void {
  const { group, resource } = request.resource
  const names = Object.keys(status?.hard ?? {}).filter((name) => {
    const by = countedBy(name)
    return usage.has(name) || (by?.group === group && by.resource === resource)
  })
  if (names.some((name) => status?.used?.[name] === undefined))
    throw admissionForbidden(request, `status unknown for quota: ${metadata.name}, resources: ${names.sort().join(',')}`)
}

/** Returns the new status.used, or undefined if it is unchanged. Throws if the quota would be exceeded. */
function chargeQuota(request: AdmissionRequest, quota: ResourceQuota, delta: Usage): Record<string, string> | undefined {
  const hard = quota.status?.hard ?? {}
  const used = quota.status?.used ?? {}
  const names = Object.keys(hard)
    .filter((name) => (delta.get(name)?.nanos ?? 0n) !== 0n)
    .sort()
  const next = new Map(names.map((name) => [name, addAmounts(amountOf(used[name]), delta.get(name) ?? amountOf('0'))]))
  const over = names.filter((name) => compareAmounts(next.get(name) ?? amountOf('0'), amountOf(hard[name])) > 0)
  if (over.length > 0) {
    const list = (value: (name: string) => string) => over.map((name) => `${name}=${value(name)}`).join(',')
    const requested = list((name) => formatAmount(delta.get(name) ?? amountOf('0')))
    throw admissionForbidden(
      request,
      `exceeded quota: ${quota.metadata.name}, requested: ${requested}, used: ${list((name) => used[name] ?? '0')}, limited: ${list((name) => hard[name] ?? '0')}`,
    )
  }
  if (names.length === 0) return undefined
  return { ...used, ...Object.fromEntries([...next].map(([name, amount]) => [name, formatAmount(amount)])) }
}

/** Requires every container to specify the CPU or memory that a quota constrains, unless the pod itself specifies it (KEP-2837). */
function requireRequests(request: AdmissionRequest, quota: ResourceQuota): void {
  if (resourceText(request.resource) !== 'pods') return
  const pod = request.object as unknown as Pod
  const missing = new Map<string, string[]>()
  const names = Object.keys(quota.status?.hard ?? {})
    .flatMap((name) => computeName(name) ?? [])
    .filter(({ side, name }) => pod.spec?.resources?.[side]?.[name] === undefined)
  for (const container of [...(pod.spec?.containers ?? []), ...(pod.spec?.initContainers ?? [])])
    for (const { full, side, name } of names)
      if (container.resources?.[side]?.[name] === undefined) missing.set(full, [...(missing.get(full) ?? []), container.name])
  if (missing.size === 0) return
  const text = [...missing].sort(([a], [b]) => (a < b ? -1 : 1)).map(([name, containers]) => `${name} for: ${containers.join(',')}`)
  throw admissionForbidden(request, `failed quota: ${quota.metadata.name}: must specify ${text.join('; ')}`)
}

function computeName(full: string): { full: string; side: 'requests' | 'limits'; name: string } | undefined {
  const [prefix, rest] = full.includes('.') ? [full.slice(0, full.indexOf('.')), full.slice(full.indexOf('.') + 1)] : ['requests', full]
  if ((prefix !== 'requests' && prefix !== 'limits') || !['cpu', 'memory'].includes(rest)) return undefined
  return { full, side: prefix, name: rest }
}
