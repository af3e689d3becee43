/** Ports, environment, probes and hooks of a container (core/v1). */
import type {
  ContainerPort,
  EnvFromSource,
  EnvVar,
  EnvVarSource,
  ExecAction,
  FileKeySelector,
  GRPCAction,
  HTTPGetAction,
  Lifecycle,
  ObjectFieldSelector,
  Probe,
  ResourceFieldSelector,
  SleepAction,
  TCPSocketAction,
} from '../../types/core-v1.js'
import type { FieldErrors } from '../field-errors.js'
import { headerNameDetail } from '../name-errors.js'
import {
  isHeaderName,
  isEnvName,
  isPortName,
  mustBeConfigKey,
  mustBeEnvName,
  mustBeLabel,
  mustBePort,
  mustBePortName,
  mustBePortOrName,
  mustBeQualified,
  mustBeSubdomain,
  mustNotStepBack,
} from '../names.js'

export const protocols: ReadonlySet<string> = new Set(['SCTP', 'TCP', 'UDP'])
const schemes = new Set(['HTTP', 'HTTPS'])
const httpProtocols = new Set(['HTTP1', 'HTTP2'])
const grpcModes = new Set(['Plaintext', 'TLS'])
const envFields = new Set([
  'metadata.name',
  'metadata.namespace',
  'metadata.uid',
  'spec.nodeName',
  'spec.serviceAccountName',
  'status.hostIP',
  'status.hostIPs',
  'status.podIP',
  'status.podIPs',
])
const containerAmounts = new Set(['cpu', 'memory', 'ephemeral-storage'].flatMap((name) => [`limits.${name}`, `requests.${name}`]))
/** All downward API fields, except for single labels and annotations. */
const knownFields = new Set([
  ...envFields,
  'metadata.annotations',
  'metadata.labels',
  'spec.restartPolicy',
  'spec.schedulerName',
  'status.phase',
])
/** Field names from before v1 that are still accepted. */
const formerFields: ReadonlyMap<string, string> = new Map([['spec.host', 'spec.nodeName']])
const sizeDivisors = new Set(['1', ...['k', 'M', 'G', 'T', 'P', 'E', 'Ki', 'Mi', 'Gi', 'Ti', 'Pi', 'Ei'].map((unit) => `1${unit}`)])
const cpuDivisors = new Set(['1m', '1'])
const divided: Readonly<Record<string, string>> = { cpu: 'cpu', memory: 'memory', 'ephemeral-storage': 'local ephemeral storage' }

export function validatePorts(errors: FieldErrors, path: string, ports: readonly ContainerPort[] | undefined): void {
  if (!ports) return
  const names = new Set<string>()
  for (let i = 0; i < ports.length; i++) {
    const { name, containerPort = 0, hostPort = 0, protocol } = ports[i] as ContainerPort
    const at = `${path}[${i}]`
    if (name) {
      if (!isPortName(name)) mustBePortName(errors, `${at}.name`, name)
      else if (names.has(name)) errors.duplicate(`${at}.name`, name)
      names.add(name)
    }
    if (containerPort === 0) errors.required(`${at}.containerPort`)
    else mustBePort(errors, `${at}.containerPort`, containerPort)
    if (hostPort !== 0) mustBePort(errors, `${at}.hostPort`, hostPort)
    errors.word(`${at}.protocol`, protocol, protocols)
  }
}

export function validateEnv(errors: FieldErrors, path: string, variables: readonly EnvVar[] | undefined): void {
  if (!variables) return
  for (let i = 0; i < variables.length; i++) {
    const { name, value, valueFrom } = variables[i] as EnvVar
    if (!name) errors.required(`${path}[${i}].name`)
    else if (!isEnvName(name)) mustBeEnvName(errors, `${path}[${i}].name`, name)
    if (valueFrom) validateValueFrom(errors, `${path}[${i}].valueFrom`, valueFrom, value)
  }
}

function validateValueFrom(errors: FieldErrors, path: string, source: EnvVarSource, value: string | undefined): void {
  const { fieldRef, resourceFieldRef, configMapKeyRef, secretKeyRef, fileKeyRef } = source
  if (fieldRef) validateFieldRef(errors, `${path}.fieldRef`, fieldRef, envFields)
  if (resourceFieldRef) validateResourceRef(errors, `${path}.resourceFieldRef`, resourceFieldRef, false)
  if (configMapKeyRef) validateKeyRef(errors, `${path}.configMapKeyRef`, configMapKeyRef)
  if (secretKeyRef) validateKeyRef(errors, `${path}.secretKeyRef`, secretKeyRef)
  if (fileKeyRef) validateFileRef(errors, `${path}.fileKeyRef`, fileKeyRef)
  const sources = [fieldRef, resourceFieldRef, configMapKeyRef, secretKeyRef, fileKeyRef].filter((source) => source !== undefined).length
  if (sources === 0)
    errors.invalid(path, '', 'must specify one of: `fieldRef`, `resourceFieldRef`, `configMapKeyRef`, `secretKeyRef` or `fileKeyRef`')
  else if (value) errors.invalid(path, '', 'may not be specified when `value` is not empty')
  else if (sources > 1) errors.invalid(path, '', 'may not have more than one field specified at a time')
}

/** Validates a variable that is read from a file written by an init container (KEP-3721). */
function validateFileRef(errors: FieldErrors, path: string, { volumeName, path: file, key }: FileKeySelector): void {
  if (!key) errors.required(`${path}.key`)
  else mustBeEnvName(errors, `${path}.key`, key)
  if (!volumeName) errors.required(`${path}.volumeName`)
  else mustBeLabel(errors, `${path}.volumeName`, volumeName)
  if (!file) errors.required(`${path}.path`)
  else mustNotStepBack(errors, `${path}.path`, file)
}

function validateKeyRef(errors: FieldErrors, path: string, { name = '', key }: { name?: string; key?: string }): void {
  mustBeSubdomain(errors, `${path}.name`, name)
  if (!key) errors.required(`${path}.key`)
  else mustBeConfigKey(errors, `${path}.key`, key)
}

export function validateFieldRef(errors: FieldErrors, path: string, ref: ObjectFieldSelector, allowed: ReadonlySet<string>): void {
  const { apiVersion = '', fieldPath = '' } = ref
  if (apiVersion === '') return errors.required(`${path}.apiVersion`)
  if (fieldPath === '') return errors.required(`${path}.fieldPath`)
  const [, of = formerFields.get(fieldPath) ?? fieldPath, key] = /^(.+?)\['(.*)'\]$/.exec(fieldPath) ?? []
  const hasKeys = of === 'metadata.annotations' || of === 'metadata.labels'
  if (apiVersion !== 'v1' || (key === undefined ? !knownFields.has(of) : !hasKeys))
    errors.invalid(`${path}.fieldPath`, fieldPath, `field label not supported: ${fieldPath}`)
  else if (key !== undefined) mustBeQualified(errors, path, of === 'metadata.annotations' ? key.toLowerCase() : key)
  else if (!allowed.has(of)) errors.notSupported(`${path}.fieldPath`, fieldPath, allowed)
}

export function validateResourceRef(errors: FieldErrors, path: string, ref: ResourceFieldSelector, inVolume: boolean): void {
  const { containerName, resource = '', divisor = '0' } = ref
  const isHugePages = resource.startsWith('limits.hugepages-') || resource.startsWith('requests.hugepages-')
  if (inVolume && !containerName) errors.required(`${path}.containerName`)
  else if (resource === '') errors.required(`${path}.resource`)
  else if (!containerAmounts.has(resource) && !isHugePages) errors.notSupported(`${path}.resource`, resource, containerAmounts)
  if (divisor === '0') return
  const kind = isHugePages ? 'hugepages' : divided[resource.slice(resource.indexOf('.') + 1)]
  const divisors = kind === 'cpu' ? cpuDivisors : sizeDivisors
  if (!kind || (!isHugePages && !containerAmounts.has(resource)) || divisors.has(divisor)) return
  const known = kind === 'cpu' ? '1m and 1' : [...divisors].join(', ')
  errors.invalid(`${path}.divisor`, resource, `only divisor's values ${known} are supported with the ${kind} resource`)
}

export function validateEnvFrom(errors: FieldErrors, path: string, sources: readonly EnvFromSource[] | undefined): void {
  if (!sources) return
  for (const [i, { prefix, configMapRef, secretRef }] of sources.entries()) {
    if (prefix) mustBeEnvName(errors, `${path}[${i}].prefix`, prefix)
    if (configMapRef) validateEnvSource(errors, `${path}[${i}].configMapRef`, configMapRef)
    if (secretRef) validateEnvSource(errors, `${path}[${i}].secretRef`, secretRef)
    if (!configMapRef && !secretRef) errors.invalid(path, '', 'must specify one of: `configMapRef` or `secretRef`')
    else if (configMapRef && secretRef) errors.invalid(path, '', 'may not have more than one field specified at a time')
  }
}

function validateEnvSource(errors: FieldErrors, path: string, { name }: { name?: string }): void {
  if (!name) errors.required(`${path}.name`)
  // This is validated as a name prefix, so a final dash and the character before it are not checked.
  else mustBeSubdomain(errors, `${path}.name`, name.length > 1 && name.endsWith('-') ? `${name.slice(0, -2)}a` : name)
}

export type ProbeKind = 'liveness' | 'readiness' | 'startup'

export function validateProbe(
  errors: FieldErrors,
  path: string,
  probe: Probe | undefined,
  kind: ProbeKind,
  graceSeconds: number | undefined,
): void {
  if (!probe) return
  validateHandler(errors, path, probe, graceSeconds)
  errors.nonNegative(`${path}.initialDelaySeconds`, probe.initialDelaySeconds)
  errors.nonNegative(`${path}.timeoutSeconds`, probe.timeoutSeconds)
  errors.nonNegative(`${path}.periodSeconds`, probe.periodSeconds)
  errors.nonNegative(`${path}.successThreshold`, probe.successThreshold)
  errors.nonNegative(`${path}.failureThreshold`, probe.failureThreshold)
  const { terminationGracePeriodSeconds: grace, successThreshold } = probe
  if (grace !== undefined && grace <= 0) errors.invalid(`${path}.terminationGracePeriodSeconds`, grace, 'must be greater than 0')
  if (kind === 'readiness') {
    if (grace !== undefined) errors.invalid(`${path}.terminationGracePeriodSeconds`, grace, 'must not be set for readinessProbes')
  } else if (successThreshold !== 1) errors.invalid(`${path}.successThreshold`, successThreshold, 'must be 1')
}

export function validateLifecycle(
  errors: FieldErrors,
  path: string,
  lifecycle: Lifecycle | undefined,
  graceSeconds: number | undefined,
): void {
  if (lifecycle?.postStart) validateHandler(errors, `${path}.postStart`, lifecycle.postStart, graceSeconds)
  if (lifecycle?.preStop) validateHandler(errors, `${path}.preStop`, lifecycle.preStop, graceSeconds)
}

interface Handler {
  readonly exec?: ExecAction
  readonly httpGet?: HTTPGetAction
  readonly tcpSocket?: TCPSocketAction
  readonly grpc?: GRPCAction
  readonly sleep?: SleepAction
}

/** Requires exactly one handler. If there are several, it validates the first and rejects the others. */
function validateHandler(errors: FieldErrors, path: string, handler: Handler, graceSeconds: number | undefined): void {
  const { exec, httpGet, tcpSocket, grpc, sleep } = handler
  let found = false
  const isFirst = (name: keyof Handler) => {
    if (found) errors.forbidden(`${path}.${name}`, 'may not specify more than 1 handler type')
    const first = !found
    found = true
    return first
  }
  if (exec && isFirst('exec') && !exec.command?.length) errors.required(`${path}.exec.command`)
  if (httpGet && isFirst('httpGet')) validateHttpGet(errors, `${path}.httpGet`, httpGet)
  if (tcpSocket && isFirst('tcpSocket')) mustBePortOrName(errors, `${path}.tcpSocket.port`, tcpSocket.port)
  if (grpc && isFirst('grpc')) validateGrpc(errors, `${path}.grpc`, grpc)
  if (sleep && isFirst('sleep') && graceSeconds !== undefined) {
    const seconds = sleep.seconds ?? 0
    if (seconds < 0 || seconds > graceSeconds)
      errors.invalid(`${path}.sleep`, seconds, `must be non-negative and less than terminationGracePeriodSeconds (${graceSeconds})`)
  }
  if (!found) errors.required(path, 'must specify a handler type')
}

function validateGrpc(errors: FieldErrors, path: string, { port = 0, mode }: GRPCAction): void {
  mustBePort(errors, `${path}.port`, port)
  errors.optionalWord(`${path}.mode`, mode, grpcModes)
}

function validateHttpGet(errors: FieldErrors, path: string, action: HTTPGetAction): void {
  const { path: url, host, port, scheme, protocol, httpHeaders = [] } = action
  if (!url) errors.required(`${path}.path`)
  mustBePortOrName(errors, `${path}.port`, port)
  if (!schemes.has(scheme ?? '')) errors.notSupported(`${path}.scheme`, scheme, schemes)
  for (const { name = '' } of httpHeaders) if (!isHeaderName(name)) errors.invalid(`${path}.httpHeaders`, name, headerNameDetail)
  errors.optionalWord(`${path}.protocol`, protocol, httpProtocols)
  if (protocol !== 'HTTP2') return
  if (scheme !== 'HTTP') errors.invalid(`${path}.protocol`, protocol, 'is only supported with HTTP (H2C)')
  else if (host) errors.invalid(`${path}.host`, host, 'must be empty when `protocol` is "HTTP2"')
}
