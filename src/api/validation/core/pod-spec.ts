/** Validates the spec of a pod or pod template (core/v1). */
import { isNonNil, wasEmptied } from '../../codec/emptied.js'
import { groupBy, repeatedIndexes } from '../../lists.js'
import { type AnyContainer, allContainers } from '../../pods/containers.js'
import type { HostAlias, PodDNSConfig, PodResourceClaim, PodSpec } from '../../types/core-v1.js'
import { amountOf, formatAmount } from '../../resource-usage/amount.js'
import { containersUsage } from '../../resource-usage/pod.js'
import { FieldErrors } from '../field-errors.js'
import { mustBeIp, mustBeLabel, mustBeLabels, mustBeQualified, mustBeSearchDomain, mustBeSubdomain } from '../names.js'
import { isHugePages, validateRequirements } from '../resources.js'
import { validateContainers, validateEphemeralContainers, validateInitContainers } from './containers.js'
import { validateAffinity, validateSpread, validateTolerations } from './scheduling-rules.js'
import { validatePodSecurity } from './security-context.js'
import { validateVolumes } from './volumes.js'

export interface PodSpecOptions {
  /** True for a pod and false for a template. */
  readonly isPod?: boolean
  /** The pod's name, which prefixes the PVC names of its ephemeral volumes. */
  readonly podName?: string
  /** A mirror pod cannot have resource claims at all, so their other errors are not reported. */
  readonly isMirror?: boolean
  /** Each `any` option relaxes a check that the old object already violates (ratcheting). */
  readonly anySelectorValue?: boolean
  readonly anyNodeValue?: boolean
  readonly anySpreadSelector?: boolean
  readonly anyImageReference?: boolean
  readonly anyInitContainerLimit?: boolean
  readonly anyPodNetwork?: boolean
}

// Errors list the supported values in upstream's order.
const restartPolicies = new Set(['Always', 'OnFailure', 'Never'])
const dnsPolicies = new Set(['ClusterFirstWithHostNet', 'ClusterFirst', 'Default', 'None'])
const preemptionPolicies = new Set(['PreemptLowerPriority', 'Never'])
const podNetworks = new Set(['Default', 'Isolated'])
const systems = new Set(['linux', 'windows'])
const int32Max = 2 ** 31 - 1
const hostnameLengthMax = 64
const noNames: ReadonlySet<string> = new Set()

export function validatePodSpec(errors: FieldErrors, path: string, spec: PodSpec, options: PodSpecOptions = {}): void {
  if (spec.terminationGracePeriodSeconds === undefined) errors.required(`${path}.terminationGracePeriodSeconds`)
  const volumes = validateVolumes(errors, `${path}.volumes`, spec.volumes, options)
  const claimNames = validateResourceClaims(options.isMirror ? new FieldErrors() : errors, `${path}.resourceClaims`, spec.resourceClaims)
  const context = { spec, volumes, claimNames, hostUsers: spec.hostUsers !== false }
  validateContainers(errors, `${path}.containers`, context)
  validateInitContainers(errors, `${path}.initContainers`, context)
  validateEphemeralContainers(errors, `${path}.ephemeralContainers`, context)
  validatePodResources(errors, `${path}.resources`, spec, claimNames)
  if (spec.resources && spec.os?.name !== 'windows' && !options.anyInitContainerLimit)
    for (const { index, name, limit, podLimit } of limitsAbovePod(spec, 'initContainers'))
      errors.invalid(
        `${path}.initContainers[${index}].resources.limits[${name}]`,
        limit,
        `must be less than or equal to pod limits of ${podLimit}`,
      )
  validateHostNetwork(errors, `${path}.containers`, spec, options.isPod ?? false)
  errors.word(`${path}.restartPolicy`, spec.restartPolicy, restartPolicies)
  errors.word(`${path}.dnsPolicy`, spec.dnsPolicy, dnsPolicies)
  mustBeLabels(errors, `${path}.nodeSelector`, spec.nodeSelector)
  validatePodSecurity(errors, `${path}.securityContext`, spec.securityContext, spec)
  if (spec.shareProcessNamespace && spec.hostPID)
    errors.invalid(`${path}.shareProcessNamespace`, true, 'ShareProcessNamespace and HostPID cannot both be enabled')
  const anyNodeValue = options.anyNodeValue ? { anyValue: true } : {}
  validateAffinity(errors, `${path}.affinity`, spec.affinity, options.anySelectorValue ? { anyValue: true } : anyNodeValue)
  validateDnsConfig(errors, `${path}.dnsConfig`, spec.dnsConfig, spec.dnsPolicy)
  spec.readinessGates?.forEach((gate, i) => mustBeQualified(errors, `${path}.readinessGates[${i}].conditionType`, gate.conditionType ?? ''))
  validateGates(errors, `${path}.schedulingGates`, spec.schedulingGates)
  validateSpread(errors, `${path}.topologySpreadConstraints`, spec.topologySpreadConstraints, {
    anySelector: options.anySpreadSelector ?? false,
  })
  validateHostProcess(errors, path, spec)
  validateHostUsers(errors, path, spec)
  validateHostname(errors, path, spec)
  if (spec.podNetwork !== undefined) validatePodNetwork(errors, path, spec, options)
  validatePlace(errors, path, spec)
  validateTolerations(errors, `${path}.tolerations`, spec.tolerations)
  if (spec.hostAliases) validateHostAliases(errors, `${path}.hostAliases`, spec.hostAliases)
  if (spec.priorityClassName) mustBeSubdomain(errors, `${path}.priorityClassName`, spec.priorityClassName)
  if (spec.runtimeClassName !== undefined) mustBeSubdomain(errors, `${path}.runtimeClassName`, spec.runtimeClassName)
  if (spec.preemptionPolicy !== undefined) errors.word(`${path}.preemptionPolicy`, spec.preemptionPolicy, preemptionPolicies)
  if (spec.overhead) validateRequirements(errors, `${path}.overhead`, { limits: spec.overhead })
  validatePodOs(errors, path, spec)
  validateFileVolumes(errors, path, spec)
}

function validatePlace(errors: FieldErrors, path: string, spec: PodSpec): void {
  if (spec.serviceAccountName) mustBeSubdomain(errors, `${path}.serviceAccountName`, spec.serviceAccountName)
  if (spec.nodeName) mustBeSubdomain(errors, `${path}.nodeName`, spec.nodeName)
  errors.between(`${path}.activeDeadlineSeconds`, spec.activeDeadlineSeconds, 1, int32Max)
  if (spec.hostname) mustBeLabel(errors, `${path}.hostname`, spec.hostname)
  if (spec.subdomain) mustBeLabel(errors, `${path}.subdomain`, spec.subdomain)
}

/** hostnameOverride sets the whole hostname, so it excludes other settings that determine one (KEP-4762). */
function validateHostname(errors: FieldErrors, path: string, spec: PodSpec): void {
  const { hostnameOverride } = spec
  if (hostnameOverride === undefined) return
  const at = `${path}.hostnameOverride`
  if (spec.setHostnameAsFQDN) errors.forbidden(at, 'may not be specified when setHostnameAsFQDN is true')
  if (spec.hostNetwork) errors.forbidden(at, 'may not be specified when hostNetwork is true')
  if (hostnameOverride.length > hostnameLengthMax) errors.tooLong(at, hostnameLengthMax)
  mustBeSubdomain(errors, at, hostnameOverride)
}

/** NetworkIsolatedPods is off. The registry drops the value `Default`, so this rejects the others. */
function validatePodNetwork(errors: FieldErrors, path: string, spec: PodSpec, { anyPodNetwork }: PodSpecOptions): void {
  const at = `${path}.podNetwork`
  if (!anyPodNetwork) errors.forbidden(at, 'the NetworkIsolatedPods feature gate is disabled')
  errors.optionalWord(at, spec.podNetwork, podNetworks)
  if (spec.podNetwork !== 'Isolated') return
  const detail = 'may not be set when podNetwork is "Isolated"'
  for (const [{ livenessProbe, readinessProbe, startupProbe, lifecycle, ports = [] }, place] of everyContainer(path, spec)) {
    const handlers = {
      livenessProbe,
      readinessProbe,
      startupProbe,
      'lifecycle.postStart': lifecycle?.postStart,
      'lifecycle.preStop': lifecycle?.preStop,
    }
    for (const [name, handler] of Object.entries(handlers))
      for (const action of ['httpGet', 'tcpSocket', 'grpc'])
        if (handler && action in handler) errors.forbidden(`${place}.${name}.${action}`, detail)
    for (const [i, { hostPort = 0 }] of ports.entries()) if (hostPort > 0) errors.forbidden(`${place}.ports[${i}].hostPort`, detail)
  }
}

function validateGates(errors: FieldErrors, path: string, gates: PodSpec['schedulingGates']): void {
  if (!gates) return
  const repeated = repeatedIndexes(gates.map(({ name = '' }) => name))
  for (const [i, { name = '' }] of gates.entries()) {
    mustBeQualified(errors, `${path}[${i}]`, name)
    if (repeated.has(i)) errors.duplicate(`${path}[${i}]`, name)
  }
}

function validateResourceClaims(errors: FieldErrors, path: string, claims: readonly PodResourceClaim[] | undefined): ReadonlySet<string> {
  if (!claims || claims.length === 0) return noNames
  const names = new Set<string>()
  for (const [i, claim] of claims.entries()) {
    const { name = '', resourceClaimName, resourceClaimTemplateName } = claim
    const at = `${path}[${i}]`
    if (name === '') errors.required(`${at}.name`)
    else if (names.has(name)) errors.duplicate(`${at}.name`, name)
    else {
      mustBeLabel(errors, `${at}.name`, name)
      names.add(name)
    }
    if (resourceClaimName !== undefined && resourceClaimTemplateName !== undefined)
      errors.invalid(at, claim, 'at most one of `resourceClaimName` or `resourceClaimTemplateName` may be specified')
    if (resourceClaimName === undefined && resourceClaimTemplateName === undefined)
      errors.invalid(at, claim, 'must specify one of: `resourceClaimName`, `resourceClaimTemplateName`')
    if (resourceClaimName !== undefined) mustBeSubdomain(errors, `${at}.resourceClaimName`, resourceClaimName)
    if (resourceClaimTemplateName !== undefined) mustBeSubdomain(errors, `${at}.resourceClaimTemplateName`, resourceClaimTemplateName)
  }
  return names
}

/** Pod-level resources must cover the containers' resources (KEP-2837). */
function validatePodResources(errors: FieldErrors, path: string, spec: PodSpec, claimNames: ReadonlySet<string>): void {
  const { resources } = spec
  if (!resources) return
  if (spec.os?.name === 'windows') return errors.forbidden(path, 'may not be set for a windows pod')
  if (isNonNil(resources, 'claims')) errors.forbidden(`${path}.claims`, 'claims may not be set for Resources at pod-level')
  validateRequirements(errors, path, resources, { podLevel: true, claimNames })
  for (const [name, sum] of containersUsage(spec, 'requests')) {
    // A resource without a pod-level request does not constrain the containers.
    const asked = resources.requests?.[name]
    if (asked !== undefined && amountOf(asked).nanos < sum.nanos)
      errors.invalid(
        `${path}.requests[${name}]`,
        asked,
        `must be greater than or equal to aggregate container requests of ${formatAmount(sum)}`,
      )
  }
  for (const [name, sum] of containersUsage(spec, 'limits')) {
    // Huge pages cannot be overcommitted, so the pod's limit must cover the sum of the containers' limits.
    const most = isHugePages(name) ? resources.limits?.[name] : undefined
    if (most !== undefined && amountOf(most).nanos < sum.nanos)
      errors.invalid(`${path}.limits[${name}]`, most, `must be greater than or equal to aggregate container limits of ${formatAmount(sum)}`)
  }
  for (const { index, name, limit, podLimit } of limitsAbovePod(spec, 'containers'))
    errors.invalid(`${path}.containers[${index}][${name}].limits`, limit, `must be less than or equal to pod limits of ${podLimit}`)
}

interface ExcessiveLimit {
  /** The position of the container in its list. */
  readonly index: number
  readonly name: string
  readonly limit: string
  readonly podLimit: string
}

/** Returns the containers' limits that exceed the pod-level limit of the same resource. */
export function limitsAbovePod(spec: PodSpec, list: 'containers' | 'initContainers'): ExcessiveLimit[] {
  const found: ExcessiveLimit[] = []
  for (const [index, { resources }] of (spec[list] ?? []).entries())
    for (const [name, limit] of Object.entries(resources?.limits ?? {})) {
      const podLimit = spec.resources?.limits?.[name]
      if (podLimit !== undefined && amountOf(limit).nanos > amountOf(podLimit).nanos) found.push({ index, name, limit, podLimit })
    }
  return found
}

/** With hostNetwork, hostPort must equal containerPort. A template may leave it unset for pod defaulting. */
function validateHostNetwork(errors: FieldErrors, path: string, spec: PodSpec, isPod: boolean): void {
  if (!spec.hostNetwork) return
  for (const [i, { ports = [] }] of (spec.containers ?? []).entries())
    for (const [j, { hostPort = 0, containerPort = 0 }] of ports.entries())
      if ((isPod || hostPort !== 0) && hostPort !== containerPort)
        errors.invalid(`${path}[${i}].ports[${j}].hostPort`, hostPort, 'must match `containerPort` when `hostNetwork` is true')
}

const nameserversMax = 3
const searchesMax = 32
const searchCharactersMax = 2048

function validateDnsConfig(errors: FieldErrors, path: string, config: PodDNSConfig | undefined, policy: string | undefined): void {
  if (policy === 'None') {
    if (!config) return errors.required(path, 'must provide `dnsConfig` when `dnsPolicy` is None')
    if (!config.nameservers?.length)
      return errors.required(`${path}.nameservers`, 'must provide at least one DNS nameserver when `dnsPolicy` is None')
  }
  if (!config) return
  const { nameservers = [], searches = [], options = [] } = config
  if (nameservers.length > nameserversMax)
    errors.invalid(`${path}.nameservers`, nameservers, `must not have more than ${nameserversMax} nameservers`)
  for (const [i, server] of nameservers.entries()) mustBeIp(errors, `${path}.nameservers[${i}]`, server)
  if (searches.length > searchesMax) errors.invalid(`${path}.searches`, searches, `must not have more than ${searchesMax} search paths`)
  if (searches.join(' ').length > searchCharactersMax)
    errors.invalid(
      `${path}.searches`,
      searches,
      `must not have more than ${searchCharactersMax} characters (including spaces) in the search list`,
    )
  for (const [i, search] of searches.entries()) mustBeSearchDomain(errors, `${path}.searches[${i}]`, search)
  for (const [i, { name }] of options.entries()) if (!name) errors.required(`${path}.options[${i}]`, 'must not be empty')
}

function validateHostAliases(errors: FieldErrors, path: string, aliases: readonly HostAlias[]): void {
  for (const [i, { ip = '', hostnames = [] }] of aliases.entries()) {
    mustBeIp(errors, `${path}[${i}].ip`, ip)
    for (const [j, name] of hostnames.entries()) mustBeSubdomain(errors, `${path}[${i}].hostnames[${j}]`, name)
  }
}

/** A pod with a user namespace cannot share other host namespaces (KEP-127). The capitalized paths match upstream. */
function validateHostUsers(errors: FieldErrors, path: string, spec: PodSpec): void {
  if (spec.hostUsers !== false) return
  const detail = 'when `hostUsers` is false'
  if (spec.hostNetwork) errors.forbidden(`${path}.hostNetwork`, detail)
  if (spec.hostPID) errors.forbidden(`${path}.HostPID`, detail)
  if (spec.hostIPC) errors.forbidden(`${path}.HostIPC`, detail)
  // The ownership of block devices cannot be mapped into a user namespace.
  for (const [{ volumeDevices }, at] of everyContainer(path, spec))
    if (volumeDevices?.length) errors.forbidden(`${at}.volumeDevices`, detail)
}

/** A fileKeyRef must refer to an emptyDir volume (KEP-3721). */
function validateFileVolumes(errors: FieldErrors, path: string, spec: PodSpec): void {
  if (!allContainers(spec).some(({ env }) => env?.some(({ valueFrom }) => valueFrom?.fileKeyRef))) return
  const volumes = groupBy(spec.volumes, ({ name }) => name)
  for (const [{ env = [] }, at] of everyContainer(path, spec))
    for (const [i, variable] of env.entries()) {
      const file = variable.valueFrom?.fileKeyRef
      if (!file) continue
      const name = file.volumeName ?? ''
      const volume = volumes.get(name)?.at(-1)
      const place = `${at}.env[${i}].valueFrom.fileKeyRef.volumeName`
      if (!volume) errors.notFound(place, name)
      else if (!volume.emptyDir) errors.invalid(place, name, 'referenced volume must be of type emptyDir')
    }
}

/** Returns the init, regular and ephemeral containers with their paths, in upstream's order. */
export function everyContainer(path: string, spec: PodSpec): readonly (readonly [AnyContainer, string])[] {
  const found: (readonly [AnyContainer, string])[] = []
  for (const kind of ['initContainers', 'containers', 'ephemeralContainers'] as const)
    spec[kind]?.forEach((container, i) => found.push([container, `${path}.${kind}[${i}]`]))
  return found
}

/** If one container is a HostProcess container, all must be, and the pod must use hostNetwork (KEP-1981). */
function validateHostProcess(errors: FieldErrors, path: string, spec: PodSpec): void {
  const own = spec.securityContext?.windowsOptions?.hostProcess
  const uses = ({ securityContext }: AnyContainer) => securityContext?.windowsOptions?.hostProcess
  if (own === undefined && !allContainers(spec).some(uses)) return
  let all = 0
  let inHost = 0
  for (const [container, at] of everyContainer(path, spec)) {
    const value = uses(container)
    all++
    if (own !== undefined && value !== undefined && own !== value)
      errors.invalid(
        `${at}.securityContext.windowsOptions.hostProcess`,
        value,
        `pod hostProcess value must be identical if both are specified, was ${own}`,
      )
    if (value ?? own) inHost++
  }
  if (inHost === 0) return
  if (inHost !== all)
    errors.invalid(path, '', 'If pod contains any hostProcess containers then all containers must be HostProcess containers')
  if (!spec.hostNetwork) errors.invalid(`${path}.hostNetwork`, false, 'hostNetwork must be true if pod contains any hostProcess containers')
}

const notOnWindows = [
  'appArmorProfile',
  'seLinuxOptions',
  'seccompProfile',
  'fsGroup',
  'fsGroupChangePolicy',
  'sysctls',
  'runAsUser',
  'runAsGroup',
  'supplementalGroups',
  'supplementalGroupsPolicy',
  'seLinuxChangePolicy',
]
const notInWindowsContainer = [
  'appArmorProfile',
  'seLinuxOptions',
  'seccompProfile',
  'capabilities',
  'readOnlyRootFilesystem',
  'privileged',
  'allowPrivilegeEscalation',
  'procMount',
  'runAsUser',
  'runAsGroup',
]

/** A pod that sets spec.os cannot use the fields of the other operating system (KEP-2802). */
function validatePodOs(errors: FieldErrors, path: string, spec: PodSpec): void {
  if (!spec.os) return
  const { name } = spec.os
  if (!name) return errors.required(`${path}.os.name`)
  if (!systems.has(name)) return errors.notSupported(`${path}.os`, name, systems)
  if (name === 'linux') {
    const detail = 'windows options cannot be set for a linux pod'
    if (spec.securityContext?.windowsOptions) errors.forbidden(`${path}.securityContext.windowsOptions`, detail)
    for (const [{ securityContext }, at] of everyContainer(path, spec))
      if (securityContext?.windowsOptions) errors.forbidden(`${at}.securityContext.windowsOptions`, detail)
    return
  }
  const detail = 'cannot be set for a windows pod'
  const own = (spec.securityContext ?? {}) as Readonly<Record<string, unknown>>
  for (const member of notOnWindows) if (own[member] !== undefined) errors.forbidden(`${path}.securityContext.${member}`, detail)
  // Unlike `sysctls`, this list is forbidden even if it is empty.
  if (wasEmptied(own, 'supplementalGroups')) errors.forbidden(`${path}.securityContext.supplementalGroups`, detail)
  for (const member of ['hostUsers', 'shareProcessNamespace'] as const)
    if (spec[member] !== undefined) errors.forbidden(`${path}.${member}`, detail)
  for (const member of ['hostPID', 'hostIPC'] as const) if (spec[member]) errors.forbidden(`${path}.${member}`, detail)
  for (const [{ securityContext = {}, resources }, at] of everyContainer(path, spec)) {
    if (resources?.limits?.['swap'] !== undefined) errors.forbidden(`${at}.resources.limits[swap]`, detail)
    for (const member of notInWindowsContainer)
      if ((securityContext as Readonly<Record<string, unknown>>)[member] !== undefined)
        errors.forbidden(`${at}.securityContext.${member}`, detail)
  }
}
