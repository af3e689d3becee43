/** Validates pod status updates (core/v1). */
import { lazily } from '../../../base/lazily.js'
import { groupBy } from '../../lists.js'
import { initAndRegularContainers } from '../../pods/containers.js'
import type { Container, ContainerStatus, Pod, PodExtendedResourceClaimStatus } from '../../types/core-v1.js'
import { isRestarted, mayRestartAll } from '../../pods/restart.js'
import { amountOf } from '../../resource-usage/amount.js'
import type { FieldErrors } from '../field-errors.js'
import { mustBeIp, mustBeLabel, mustBeQualified, mustBeSubdomain, mustDifferInFamily, utf8Length } from '../names.js'

const systemConditions = new Set(['Initialized', 'PodScheduled', 'Ready'])

export function validatePodStatus(errors: FieldErrors, pod: Pod, old: Pod): void {
  const { status = {}, spec } = pod
  const before = old.status ?? {}
  for (const [i, { type, observedGeneration }] of (status.conditions ?? []).entries()) {
    validateGeneration(errors, `status.conditions[${i}].observedGeneration`, observedGeneration)
    // Upstream capitalizes "Type" in this path.
    if (!systemConditions.has(type)) mustBeQualified(errors, `status.conditions[${i}].Type`, type)
  }
  validateGeneration(errors, 'status.observedGeneration', status.observedGeneration)
  validateNomination(errors, status.nominatedNodeName, old)
  if (before.qosClass && status.qosClass !== before.qosClass) errors.invalid('status.qosClass', status.qosClass, 'field is immutable')
  if (!spec || !mayRestartAll(spec))
    for (const [kind, containers] of [
      ['containerStatuses', spec?.containers],
      ['initContainerStatuses', spec?.initContainers],
    ] as const) {
      const byName = lazily(() => groupBy(containers, ({ name }) => name))
      transitions(errors, `status.${kind}`, status[kind], before[kind], (name, exitCode) => {
        const container = byName().get(name)?.[0]
        return container !== undefined && isRestarted(spec, container, exitCode)
      })
    }
  const [now, had] = [status.ephemeralContainerStatuses, before.ephemeralContainerStatuses]
  transitions(errors, 'status.ephemeralContainerStatuses', now, had, () => false)
  validateClaimStatus(errors, pod)
  validateExtendedClaim(errors, 'status.extendedResourceClaimStatus', pod)
  for (const [path, statuses, containers] of [
    ['status.containerStatuses', status.containerStatuses, spec?.containers],
    ['status.initContainerStatuses', status.initContainerStatuses, spec?.initContainers],
    ['status.ephemeralContainerStatuses', status.ephemeralContainerStatuses, 'none'],
  ] as const) {
    const requested = lazily(() => requestedNames(containers === 'none' ? [] : containers, status.extendedResourceClaimStatus))
    for (const [i, one] of (statuses ?? []).entries()) {
      validateUser(errors, `${path}[${i}].user.linux`, one, spec?.os?.name === 'windows')
      const at = `${path}[${i}].allocatedResourcesStatus`
      if (!one.allocatedResourcesStatus?.length) continue
      if (containers === 'none') errors.forbidden(at, 'must not be specified in container status')
      else validateDevice(errors, at, one, requested().get(one.name))
    }
  }
  validateAddresses(errors, 'status.podIPs', status.podIPs)
  if (status.podIPs?.length && !status.podIP)
    errors.invalid('status.podIPs', status.podIPs, 'podIP and podIPs must either both be set or both be unset')
  if (status.hostIPs?.length) {
    const [first] = status.hostIPs
    if ((first?.ip ?? '') !== (status.hostIP ?? '')) errors.invalid('status.hostIPs[0].ip', first?.ip, 'must be equal to `hostIP`')
    validateAddresses(errors, 'status.hostIPs', status.hostIPs)
  }
}

function validateGeneration(errors: FieldErrors, path: string, generation: number | undefined): void {
  if (generation !== undefined && generation < 0) errors.invalid(path, generation, 'must be a non-negative integer')
}

/** nominatedNodeName can be set only until the pod is bound (KEP-5278). */
function validateNomination(errors: FieldErrors, nominated: string | undefined, { spec, status }: Pod): void {
  if (!nominated || nominated === status?.nominatedNodeName) return
  mustBeSubdomain(errors, 'status.nominatedNodeName', nominated)
  if (spec?.nodeName) errors.forbidden('status.nominatedNodeName', 'may not be set on pods that are already bound to a node')
}

const uidMax = 2 ** 32 - 1
const gidMax = 2 ** 31 - 1

/** Validates the reported user of a container's first process (KEP-3619). */
function validateUser(errors: FieldErrors, path: string, { user }: ContainerStatus, isWindows: boolean): void {
  if (!user?.linux) return
  if (isWindows) return errors.forbidden(path, 'cannot be set for a windows pod')
  const { uid, gid, supplementalGroups = [] } = user.linux
  errors.between(`${path}.uid`, uid, 0, uidMax)
  errors.between(`${path}.gid`, gid, 0, gidMax)
  for (const [i, group] of supplementalGroups.entries()) errors.between(`${path}.supplementalGroups[${i}]`, group, 0, gidMax)
}

const messageBytesMax = 1024
const healths = new Set(['Healthy', 'Unhealthy', 'Unknown'])

/** Returns the names of the resources and claims that each container requests, by container name. */
function requestedNames(
  containers: readonly Container[] = [],
  extended?: PodExtendedResourceClaimStatus,
): Map<string, ReadonlySet<string>> {
  const mappings = groupBy(extended?.requestMappings ?? [], ({ containerName }) => containerName)
  return new Map(
    containers.map(({ name, resources }) => {
      const claims = (resources?.claims ?? []).map((claim) => `claim:${claim.name}${claim.request ? `/${claim.request}` : ''}`)
      const extendedClaims = (mappings.get(name) ?? [])
        .filter(({ resourceName }) => amountOf(resources?.requests?.[resourceName]).nanos !== 0n)
        .map(({ requestName }) => `claim:${extended?.resourceClaimName}/${requestName}`)
      return [name, new Set([...Object.keys(resources?.requests ?? {}), ...claims, ...extendedClaims])]
    }),
  )
}

/** Validates device health, which must refer to resources that the container requests (KEP-4680). */
function validateDevice(
  errors: FieldErrors,
  path: string,
  { allocatedResourcesStatus = [] }: ContainerStatus,
  names: ReadonlySet<string> | undefined,
): void {
  for (const [i, { name: resource, resources = [] }] of allocatedResourcesStatus.entries()) {
    if (names && !names.has(resource)) errors.invalid(`${path}[${i}].name`, resource, "must match one of the container's resource requests")
    const seen = new Set<string>()
    for (const [j, { resourceID, health = '', message }] of resources.entries()) {
      const at = `${path}[${i}].resources[${j}]`
      if (!healths.has(health)) errors.notSupported(`${at}.health`, health, healths)
      if (message === '') errors.required(`${at}.message`, 'must be non-empty if specified')
      else if (message && utf8Length(message) > messageBytesMax) errors.tooLong(`${at}.message`, messageBytesMax)
      if (seen.has(resourceID)) errors.duplicate(`${at}.resourceID`, resourceID)
      seen.add(resourceID)
    }
  }
}

/** A terminated container must stay terminated unless it may restart. */
function transitions(
  errors: FieldErrors,
  path: string,
  now: readonly ContainerStatus[] | undefined,
  before: readonly ContainerStatus[] | undefined,
  mayRestart: (name: string, exitCode: number) => boolean,
): void {
  const unterminated = lazily(() => new Set(now?.filter(({ state }) => !state?.terminated).map(({ name }) => name)))
  for (const [i, { name, state }] of (before ?? []).entries()) {
    if (!state?.terminated || mayRestart(name, state.terminated.exitCode ?? 0)) continue
    if (unterminated().has(name)) errors.forbidden(`${path}[${i}].state`, 'may not be transitioned to non-terminated state')
  }
}

function validateClaimStatus(errors: FieldErrors, { status, spec }: Pod): void {
  const known = new Set((spec?.resourceClaims ?? []).map(({ name }) => name))
  const seen = new Set<string>()
  for (const [i, { name, resourceClaimName }] of (status?.resourceClaimStatuses ?? []).entries()) {
    const path = `status.resourceClaimStatuses[${i}]`
    const at = `${path}.name`
    if (!known.has(name)) errors.invalid(at, name, 'must match the name of an entry in `spec.resourceClaims`')
    if (seen.has(name)) errors.duplicate(at, name)
    seen.add(name)
    if (resourceClaimName !== undefined) mustBeSubdomain(errors, `${path}.resourceClaimName`, resourceClaimName)
  }
}

/** Validates the mapping from containers' extended resources to ResourceClaim requests (KEP-5004). */
function validateExtendedClaim(errors: FieldErrors, path: string, { status, spec }: Pod): void {
  const claim = status?.extendedResourceClaimStatus
  if (!claim) return
  const { resourceClaimName } = claim
  // A list without omitempty is null when it is empty.
  const requestMappings = claim.requestMappings ?? []
  if (requestMappings.length === 0) errors.required(`${path}.requestMappings`, 'at least one request mapping is required')
  const containers = groupBy(initAndRegularContainers(spec), ({ name }) => name)
  const seen = new Set<string>()
  for (const [i, { containerName = '', resourceName = '', requestName = '' }] of requestMappings.entries()) {
    const at = `${path}.requestMappings[${i}]`
    const container = containers.get(containerName)?.at(-1)
    if (!container)
      errors.invalid(
        `${at}.containerName`,
        containerName,
        'must match the name of an entry in spec.initContainers.name or spec.containers.name',
      )
    else if (container.resources?.requests?.[resourceName] === undefined)
      errors.invalid(
        `${at}.resourceName`,
        resourceName,
        'must match the extended resource name of an entry in spec.initContainers.resources.requests or spec.containers.resources.requests',
      )
    mustBeLabel(errors, `${path}.requestName`, requestName)
    const key = JSON.stringify([containerName, resourceName, requestName])
    if (seen.has(key))
      for (const [name, value] of Object.entries({ containerName, resourceName, requestName })) errors.duplicate(`${at}.${name}`, value)
    seen.add(key)
  }
  if (resourceClaimName) mustBeSubdomain(errors, `${path}.resourceClaimName`, resourceClaimName)
  else errors.required(`${path}.resourceClaimName`)
}

/** Allows at most one address of each IP family. */
function validateAddresses(errors: FieldErrors, path: string, addresses: readonly { readonly ip?: string }[] | undefined): void {
  if (!addresses) return
  const texts = addresses.map(({ ip = '' }) => ip)
  for (const [i, ip] of texts.entries()) mustBeIp(errors, `${path}[${i}]`, ip)
  mustDifferInFamily(errors, path, 'IP', addresses, texts)
}
