/** Containers of a pod: regular, init and ephemeral ones (core/v1). */
import { holdsEmptied } from '../../codec/emptied.js'
import type {
  Container,
  ContainerResizePolicy,
  EphemeralContainer,
  PodSpec,
  Volume,
  VolumeDevice,
  VolumeMount,
} from '../../types/core-v1.js'
import type { FieldErrors } from '../field-errors.js'
import { mustBeLabel, mustBeRelativePath, stepsBack } from '../names.js'
import { validateRequirements } from '../resources.js'
import { validateEnv, validateEnvFrom, validateLifecycle, validatePorts, validateProbe } from './container-parts.js'
import { validateContainerSecurity } from './security-context.js'
import { validateStopSignal } from './stop-signal.js'

export interface ContainersContext {
  readonly spec: PodSpec
  readonly volumes: ReadonlyMap<string, Volume>
  readonly claimNames: ReadonlySet<string>
  readonly hostUsers: boolean
}

const messagePolicies = new Set(['File', 'FallbackToLogsOnError'])
const pullPolicies = new Set(['Always', 'IfNotPresent', 'Never'])
const resizeResources = new Set(['cpu', 'memory'])
const resizePolicies = new Set(['NotRequired', 'RestartContainer'])
const propagations = new Set(['Bidirectional', 'HostToContainer', 'None'])
const recursions = new Set(['Disabled', 'Enabled', 'IfPossible'])
const restartPolicies = new Set(['Always', 'Never', 'OnFailure'])
const restartActions = new Set(['Restart', 'RestartAllContainers'])
const restartPolicyDetail = 'must specify restartPolicy when restart rules are used'
const exitOperators = new Set(['In', 'NotIn'])
const exitCodesMax = 255
const restartRulesMax = 20

type Common = Omit<Container, 'name'> & { readonly name?: string }

export function validateContainers(errors: FieldErrors, path: string, context: ContainersContext): void {
  const { spec } = context
  const containers = spec.containers ?? []
  if (containers.length === 0) return errors.required(path)
  const names = new Set<string>()
  for (let i = 0; i < containers.length; i++) {
    const container = containers[i] as Container
    const at = `${path}[${i}]`
    validateCommon(errors, at, container, context)
    validateRestartRules(errors, at, container)
    const name = container.name ?? ''
    if (names.has(name)) errors.duplicate(`${at}.name`, name)
    names.add(name)
    validateProbesAndLifecycle(errors, at, container, spec)
  }
  validateHostPort(errors, path, containers)
}

export function validateInitContainers(errors: FieldErrors, path: string, context: ContainersContext): void {
  const { spec } = context
  const { initContainers, containers } = spec
  if (!initContainers || initContainers.length === 0) return
  const names = new Set((containers ?? []).map(({ name }) => name))
  for (const [i, container] of initContainers.entries()) {
    const at = `${path}[${i}]`
    validateCommon(errors, at, container, context)
    if (container.restartPolicy !== undefined) validateRestartRules(errors, at, container)
    else if (container.restartPolicyRules?.length) errors.required(`${at}.restartPolicy`, restartPolicyDetail)
    if (names.has(container.name)) errors.duplicate(`${at}.name`, container.name)
    else if (container.name) names.add(container.name)
    validateHostPort(errors, path, [container])
    if (container.restartPolicy === 'Always') validateProbesAndLifecycle(errors, at, container, spec)
    else validateInitContainerFields(errors, at, container)
  }
}

/** A non-sidecar init container cannot have probes, lifecycle hooks or a resize policy that restarts it. */
function validateInitContainerFields(errors: FieldErrors, path: string, container: Container): void {
  for (const member of ['lifecycle', 'livenessProbe', 'readinessProbe', 'startupProbe'] as const)
    if (container[member]) errors.forbidden(`${path}.${member}`, 'may not be set for init containers without restartPolicy=Always')
  for (const [i, { restartPolicy }] of (container.resizePolicy ?? []).entries())
    if (restartPolicy === 'RestartContainer')
      errors.invalid(
        `${path}.resizePolicy[${i}].restartPolicy`,
        restartPolicy,
        "must not be set to 'RestartContainer' for non-sidecar initContainers",
      )
}

/** The fields that an ephemeral container must not set (KEP-277). */
const notEphemeral = [
  'ports',
  'livenessProbe',
  'readinessProbe',
  'startupProbe',
  'lifecycle',
  'resources',
  'resizePolicy',
  'restartPolicy',
  'restartPolicyRules',
] as const

export function validateEphemeralContainers(errors: FieldErrors, path: string, context: ContainersContext): void {
  const { ephemeralContainers, containers, initContainers } = context.spec
  if (!ephemeralContainers || ephemeralContainers.length === 0) return
  const others = new Set([...(containers ?? []), ...(initContainers ?? [])].map(({ name }) => name))
  const all = new Set(others)
  for (const [i, container] of ephemeralContainers.entries()) {
    const at = `${path}[${i}]`
    validateCommon(errors, at, container as Common, context)
    validatePaddedImage(errors, at, container.image)
    if (all.has(container.name)) errors.duplicate(`${at}.name`, container.name)
    all.add(container.name)
    if (container.targetContainerName && !others.has(container.targetContainerName))
      errors.notFound(`${at}.targetContainerName`, container.targetContainerName)
    for (const member of notEphemeral)
      if (isSet(container, member)) errors.forbidden(`${at}.${member}`, 'cannot be set for an Ephemeral Container')
    for (const [j, { subPath, subPathExpr }] of (container.volumeMounts ?? []).entries()) {
      if (subPath) errors.forbidden(`${at}.volumeMounts[${j}].subPath`, 'cannot be set for an Ephemeral Container')
      if (subPathExpr) errors.forbidden(`${at}.volumeMounts[${j}].subPathExpr`, 'cannot be set for an Ephemeral Container')
    }
  }
}

/** `resources` is not a pointer in Go, so it counts as set only if it has a field, even an empty one. */
function isSet(container: object, member: string): boolean {
  const value = (container as Readonly<Record<string, unknown>>)[member]
  if (value === undefined || value === null) return false
  return member !== 'resources' || Object.keys(value).length > 0 || holdsEmptied(value)
}

/** Rejects whitespace around image names. This applies to pods but not to templates. */
export function validatePaddedImages(
  errors: FieldErrors,
  path: string,
  containers: readonly (Container | EphemeralContainer)[] | undefined,
): void {
  for (let i = 0; i < (containers?.length ?? 0); i++) validatePaddedImage(errors, `${path}[${i}]`, containers?.[i]?.image)
}

function validatePaddedImage(errors: FieldErrors, path: string, image: string | undefined): void {
  if (image && image !== image.trim()) errors.invalid(`${path}.image`, image, 'must not have leading or trailing whitespace')
}

function validateProbesAndLifecycle(
  errors: FieldErrors,
  path: string,
  container: Container,
  { terminationGracePeriodSeconds: grace, os }: PodSpec,
): void {
  validateLifecycle(errors, `${path}.lifecycle`, container.lifecycle, grace)
  const signal = container.lifecycle?.stopSignal
  if (signal !== undefined) validateStopSignal(errors, `${path}.lifecycle.stopSignal`, signal, os)
  validateProbe(errors, `${path}.livenessProbe`, container.livenessProbe, 'liveness', grace)
  validateProbe(errors, `${path}.readinessProbe`, container.readinessProbe, 'readiness', grace)
  validateProbe(errors, `${path}.startupProbe`, container.startupProbe, 'startup', grace)
}

function validateCommon(errors: FieldErrors, path: string, container: Common, context: ContainersContext): void {
  const { spec, volumes, claimNames, hostUsers } = context
  if (!container.name) errors.required(`${path}.name`)
  else mustBeLabel(errors, `${path}.name`, container.name)
  if (!container.image) errors.required(`${path}.image`)
  errors.word(`${path}.terminationMessagePolicy`, container.terminationMessagePolicy, messagePolicies)
  validatePorts(errors, `${path}.ports`, container.ports)
  validateEnv(errors, `${path}.env`, container.env)
  validateEnvFrom(errors, `${path}.envFrom`, container.envFrom)
  validateMounts(errors, `${path}.volumeMounts`, container, volumes)
  validateDevices(errors, `${path}.volumeDevices`, container, volumes)
  errors.word(`${path}.imagePullPolicy`, container.imagePullPolicy, pullPolicies)
  validateRequirements(errors, `${path}.resources`, container.resources, { claimNames })
  validateResizePolicy(errors, `${path}.resizePolicy`, container.resizePolicy, spec.restartPolicy)
  validateContainerSecurity(errors, `${path}.securityContext`, container.securityContext, hostUsers)
}

function validateResizePolicy(
  errors: FieldErrors,
  path: string,
  policies: readonly ContainerResizePolicy[] | undefined,
  podPolicy: string | undefined,
): void {
  if (!policies) return
  const seen = new Set<string>()
  for (const [i, { resourceName = '', restartPolicy = '' }] of policies.entries()) {
    if (seen.has(resourceName)) errors.duplicate(`${path}[${i}]`, resourceName)
    seen.add(resourceName)
    errors.word(path, resourceName, resizeResources)
    errors.word(path, restartPolicy, resizePolicies)
    if (podPolicy === 'Never' && restartPolicy !== 'NotRequired')
      errors.invalid(path, restartPolicy, "must be 'NotRequired' when pod `restartPolicy` is 'Never'")
  }
}

/** KEP-5307, KEP-5532: containers may have a restart policy of their own, with rules by exit code. */
function validateRestartRules(errors: FieldErrors, path: string, container: Container): void {
  const { restartPolicy, restartPolicyRules: rules = [] } = container
  if (restartPolicy !== undefined) errors.optionalWord(`${path}.restartPolicy`, restartPolicy, restartPolicies)
  else if (rules.length > 0) errors.required(`${path}.restartPolicy`, restartPolicyDetail)
  if (rules.length === 0) return
  if (rules.length > restartRulesMax) errors.tooMany(`${path}.restartPolicyRules`, rules.length, restartRulesMax)
  for (const [i, { action, exitCodes }] of rules.entries()) {
    const at = `${path}.restartPolicyRules[${i}]`
    errors.optionalWord(`${at}.action`, action ?? '', restartActions)
    if (!exitCodes) {
      errors.required(`${at}.exitCodes`, 'must be specified')
      continue
    }
    errors.optionalWord(`${at}.exitCodes.operator`, exitCodes.operator ?? '', exitOperators)
    const count = exitCodes.values?.length ?? 0
    if (count > exitCodesMax) errors.tooMany(`${at}.exitCodes.values`, count, exitCodesMax)
  }
}

/** Rejects duplicate host ports. */
function validateHostPort(errors: FieldErrors, path: string, containers: readonly Container[]): void {
  let taken: Set<string> | undefined
  for (let i = 0; i < containers.length; i++) {
    const ports = containers[i]?.ports
    for (let j = 0; j < (ports?.length ?? 0); j++) {
      const { protocol = '', hostIP = '', hostPort = 0 } = ports?.[j] ?? {}
      if (hostPort === 0) continue
      const key = `${protocol}/${hostIP}/${hostPort}`
      taken ??= new Set()
      if (taken.has(key)) errors.duplicate(`${path}[${i}].ports[${j}].hostPort`, key)
      taken.add(key)
    }
  }
}

interface VolumeUses {
  readonly names: ReadonlySet<string>
  readonly paths: ReadonlySet<string>
}

/** If a volume is used at several paths, upstream checks only the last one for a conflict between mounts and devices. */
function volumeUses(uses: readonly (readonly [name: string, path: string])[]): VolumeUses {
  const pathsByName = new Map(uses)
  return { names: new Set(pathsByName.keys()), paths: new Set(pathsByName.values()) }
}

function validateMounts(errors: FieldErrors, path: string, container: Common, volumes: ReadonlyMap<string, Volume>): void {
  const mounts = container.volumeMounts
  if (!mounts) return
  const points = new Set<string>()
  const devices = container.volumeDevices && volumeUses(container.volumeDevices.map(({ name, devicePath }) => [name, devicePath]))
  for (let i = 0; i < mounts.length; i++) {
    const mount = mounts[i] as VolumeMount
    const { name = '', mountPath = '', subPath, subPathExpr } = mount
    const at = `${path}[${i}]`
    if (name === '') errors.required(`${at}.name`)
    if (!volumes.has(name)) errors.notFound(`${at}.name`, name)
    if (mountPath === '') errors.required(`${at}.mountPath`)
    if (points.has(mountPath)) errors.invalid(`${at}.mountPath`, mountPath, 'must be unique')
    points.add(mountPath)
    if (devices?.names.has(name)) errors.invalid(`${at}.name`, name, 'must not already exist in volumeDevices')
    if (devices?.paths.has(mountPath)) errors.invalid(`${at}.mountPath`, mountPath, 'must not already exist as a path in volumeDevices')
    // Upstream reports these without the index of the mount.
    if (subPath) mustBeRelativePath(errors, `${path}.subPath`, subPath)
    if (subPathExpr) {
      if (subPath) errors.invalid(`${at}.subPathExpr`, subPathExpr, 'subPathExpr and subPath are mutually exclusive')
      mustBeRelativePath(errors, `${path}.subPathExpr`, subPathExpr)
    }
    validatePropagation(errors, path, mount, container)
  }
}

function validatePropagation(errors: FieldErrors, path: string, mount: VolumeMount, container: Common): void {
  const { mountPropagation: propagation, recursiveReadOnly: recursion } = mount
  if (propagation !== undefined) {
    if (!propagations.has(propagation)) errors.notSupported(`${path}.mountPropagation`, propagation, propagations)
    if (propagation === 'Bidirectional' && container.securityContext?.privileged !== true)
      errors.forbidden(`${path}.mountPropagation`, 'Bidirectional mount propagation is available only to privileged containers')
  }
  if (recursion === undefined || recursion === 'Disabled') return
  const at = `${path}.recursiveReadOnly`
  if (!recursions.has(recursion)) return errors.notSupported(at, recursion, recursions)
  if (!mount.readOnly) errors.forbidden(at, 'may only be specified when readOnly is true')
  if (propagation !== undefined && propagation !== 'None')
    errors.forbidden(at, 'may only be specified when mountPropagation is None or not specified')
}

function validateDevices(errors: FieldErrors, path: string, container: Common, volumes: ReadonlyMap<string, Volume>): void {
  const devices = container.volumeDevices
  if (!devices) return
  const mounts = volumeUses((container.volumeMounts ?? []).map(({ name, mountPath }) => [name, mountPath]))
  const paths = new Set<string>()
  const names = new Set<string>()
  for (let i = 0; i < devices.length; i++) {
    const { name = '', devicePath = '' } = devices[i] as VolumeDevice
    const at = `${path}[${i}]`
    const volume = volumes.get(name)
    if (name === '') errors.required(`${at}.name`)
    if (names.has(name)) errors.invalid(`${at}.name`, name, 'must be unique')
    if (!volume) errors.notFound(`${at}.name`, name)
    else if (!volume.persistentVolumeClaim && !volume.ephemeral)
      errors.invalid(`${at}.name`, name, 'can only use volume source type of PersistentVolumeClaim or Ephemeral for block mode')
    if (devicePath === '') errors.required(`${at}.devicePath`)
    if (paths.has(devicePath)) errors.invalid(`${at}.devicePath`, devicePath, 'must be unique')
    if (stepsBack(devicePath)) errors.invalid(`${at}.devicePath`, devicePath, "can not contain backsteps ('..')")
    else paths.add(devicePath)
    if (mounts.names.has(name)) errors.invalid(`${at}.name`, name, 'must not already exist in volumeMounts')
    if (mounts.paths.has(devicePath)) errors.invalid(`${at}.devicePath`, devicePath, 'must not already exist as a path in volumeMounts')
    if (name) names.add(name)
  }
}
