/** Warnings for pods and pod templates that are valid but probably contain a mistake. */
import { warningsMax } from '../../error-limits.js'
import { append, repeatedIndexes } from '../../lists.js'
import type { Container, ContainerPort, EnvVar, Pod, PodSpec, PodTemplateSpec, Volume } from '../../types/core-v1.js'
import { sameJson } from '../../same-json.js'
import { appArmorContainerPrefix, seccompContainerPrefix, seccompPodAnnotation } from '../../well-known.js'
import { labelErrors } from '../name-errors.js'
import { isLabel } from '../names.js'
import { addressWarnings, fractionWarnings, isFraction, nodeTermWarnings, labelAdvice, oldLabelWarnings } from '../warnings.js'
import { claimWarnings } from './persistent-volume-claim-spec.js'
import { appArmorAdvice, appArmorProfileOf, namesProfiles } from './pod-annotations.js'
import { everyContainer } from './pod-spec.js'
import { overlapWarnings } from './volume-overlaps.js'

/** Volume types whose drivers have been removed. */
export const oldVolumes: Readonly<Record<string, string>> = {
  cephfs: 'deprecated in v1.28, non-functional in v1.31+',
  flocker: 'deprecated in v1.22, non-functional in v1.25+',
  gitRepo: 'deprecated in v1.11, and disabled by default in v1.33+',
  glusterfs: 'deprecated in v1.25, non-functional in v1.26+',
  photonPersistentDisk: 'deprecated in v1.11, non-functional in v1.16+',
  quobyte: 'deprecated in v1.22, non-functional in v1.25+',
  rbd: 'deprecated in v1.28, non-functional in v1.31+',
  scaleIO: 'deprecated in v1.16, non-functional in v1.22+',
  storageos: 'deprecated in v1.22, non-functional in v1.25+',
}

const bytes = ['memory', 'ephemeral-storage']

/** Annotations that no longer have an effect, and the fields that replaced them. */
const oldAnnotations = [
  { key: 'scheduler.alpha.kubernetes.io/critical-pod', since: 'v1.16', field: 'priorityClassName' },
  { key: 'security.alpha.kubernetes.io/sysctls', since: 'v1.11', field: 'sysctls' },
  { key: 'security.alpha.kubernetes.io/unsafe-sysctls', since: 'v1.11', field: 'sysctls' },
]

/** Warns if a workload's name, which its pods inherit, is not a DNS label. */
export const workloadNameWarnings = (name: string | undefined): string[] => dnsLabelWarnings('Pod names and hostnames', name)

function dnsLabelWarnings(use: string, name = ''): string[] {
  if (isLabel(name)) return []
  const why = labelErrors(name).join(' ')
  return [`metadata.name: this is used in ${use}, which can result in surprising behavior; a DNS label is recommended: [${why}]`]
}

/** Warns only on create, because little in a pod can change later. */
export function podWarnings({ metadata, spec }: Pod, old?: Pod): string[] {
  if (old) return []
  return [...dnsLabelWarnings("the Pod's hostname", metadata.name), ...specWarnings('', metadata.annotations, spec)]
}

export function templateWarnings(path: string, template: PodTemplateSpec | undefined): string[] {
  return specWarnings(`${path}.`, template?.metadata?.annotations, template?.spec)
}

type Annotations = Readonly<Record<string, string>>
type Containers = readonly (readonly [Container, string])[]

/** This runs for every new pod and rarely warns, so all checks share one list and skip unset fields. */
function specWarnings(path: string, annotations: Annotations | undefined, spec: PodSpec | undefined): string[] {
  if (!spec) return []
  const at = `${path}spec`
  const containers = everyContainer(at, spec) as Containers
  const warnings: string[] = []
  nodeChoiceWarnings(warnings, at, spec)
  spreadWarnings(warnings, `${at}.topologySpreadConstraints`, spec)
  if (annotations) annotationWarnings(warnings, `${path}metadata.annotations`, annotations)
  spec.volumes?.forEach((volume, i) => volumeWarnings(warnings, `${at}.volumes[${i}]`, volume))
  spec.volumes?.forEach((volume) => overlapWarnings(warnings, volume))
  if (spec.hostAliases || spec.imagePullSecrets) append(warnings, referenceWarnings(at, spec))
  if (spec.overhead) warnings.push(...fractionWarnings(`${at}.overhead`, spec.overhead, ...bytes))
  const hasProfiles = namesProfiles(annotations)
  if (hasProfiles) podProfileWarnings(warnings, `${path}metadata.annotations`, annotations, spec)
  for (const [container, place] of containers) {
    if (hasProfiles) profileWarnings(warnings, `${path}metadata.annotations`, annotations, spec, container)
    containerWarnings(warnings, place, container)
  }
  portWarnings(warnings, containers)
  portNameWarnings(warnings, containers)
  if ((spec.terminationGracePeriodSeconds ?? 0) < 0)
    warnings.push(`${at}.terminationGracePeriodSeconds: must be >= 0; negative values are invalid and will be treated as 1`)
  podAffinityWarnings(warnings, `${at}.affinity`, spec)
  spec.dnsConfig?.nameservers?.forEach((address, i) => warnings.push(...addressWarnings(`${at}.dnsConfig.nameservers[${i}]`, address)))
  spec.hostAliases?.forEach(({ ip }, i) => warnings.push(...addressWarnings(`${at}.hostAliases[${i}].ip`, ip)))
  return warnings
}

function spreadWarnings(warnings: string[], path: string, { topologySpreadConstraints }: PodSpec): void {
  topologySpreadConstraints?.forEach(({ topologyKey, labelSelector }, i) => {
    warnings.push(...oldLabelWarnings(`${path}[${i}].topologyKey`, topologyKey))
    if (!labelSelector) warnings.push(`${path}[${i}].labelSelector: a null labelSelector results in matching no pod`)
  })
}

const required = 'requiredDuringSchedulingIgnoredDuringExecution'
const preferred = 'preferredDuringSchedulingIgnoredDuringExecution'

function nodeChoiceWarnings(warnings: string[], at: string, { nodeSelector, affinity }: PodSpec): void {
  for (const key in nodeSelector) warnings.push(...labelAdvice(`${at}.nodeSelector[${key}]`, key))
  const nodes = affinity?.nodeAffinity
  const path = `${at}.affinity.nodeAffinity`
  nodes?.[required]?.nodeSelectorTerms?.forEach((term, i) =>
    append(warnings, nodeTermWarnings(`${path}.${required}.nodeSelectorTerms[${i}]`, term)),
  )
  nodes?.[preferred]?.forEach(({ preference }, i) =>
    append(warnings, nodeTermWarnings(`${path}.${preferred}[${i}].preference`, preference, true)),
  )
}

function podAffinityWarnings(warnings: string[], path: string, { affinity }: PodSpec): void {
  if (!affinity) return
  const detail = 'labelSelector: a null labelSelector results in matching no pod'
  for (const side of ['podAffinity', 'podAntiAffinity'] as const) {
    affinity[side]?.[required]?.forEach((term, i) => {
      if (!term.labelSelector) warnings.push(`${path}.${side}.${required}[${i}].${detail}`)
    })
    affinity[side]?.[preferred]?.forEach(({ podAffinityTerm }, i) => {
      if (!podAffinityTerm?.labelSelector) warnings.push(`${path}.${side}.${preferred}[${i}].podAffinityTerm.${detail}`)
    })
  }
}

function annotationWarnings(warnings: string[], path: string, annotations: Annotations): void {
  for (const { key, since, field } of oldAnnotations)
    if (Object.hasOwn(annotations, key)) warnings.push(`${path}[${key}]: non-functional in ${since}+; use the "${field}" field instead`)
}

const seccompAdvice = 'non-functional in v1.27+; use the "seccompProfile" field instead'

/** Warns about a profile annotation only if the matching field is unset. */
function podProfileWarnings(warnings: string[], path: string, annotations: Annotations, { securityContext }: PodSpec): void {
  const name = seccompPodAnnotation
  if (Object.hasOwn(annotations, name) && !securityContext?.seccompProfile) warnings.push(`${path}[${name}]: ${seccompAdvice}`)
}

function profileWarnings(
  warnings: string[],
  path: string,
  annotations: Annotations,
  { securityContext }: PodSpec,
  { name, securityContext: own }: Container,
): void {
  const [seccomp, appArmor] = [seccompContainerPrefix + name, `${appArmorContainerPrefix}${name}`]
  if (Object.hasOwn(annotations, seccomp) && !own?.seccompProfile) warnings.push(`${path}[${seccomp}]: ${seccompAdvice}`)
  // For a pod, the API server has already copied the annotation to the field and warned about it.
  if (path === 'metadata.annotations' || !Object.hasOwn(annotations, appArmor) || own?.appArmorProfile) return
  const ofPod = securityContext?.appArmorProfile
  if (!ofPod || !sameJson(ofPod, appArmorProfileOf(annotations[appArmor]))) warnings.push(`${path}[${appArmor}]: ${appArmorAdvice}`)
}

function referenceWarnings(at: string, { hostAliases = [], imagePullSecrets = [] }: PodSpec): string[] {
  const [addresses, names] = [hostAliases.map(({ ip }) => ip), imagePullSecrets.map(({ name = '' }) => name)]
  return [
    ...[...repeatedIndexes(addresses)].map((i) => `${at}.hostAliases[${i}].ip: duplicate ip "${addresses[i]}"`),
    ...[...repeatedIndexes(names)].map((i) => `${at}.imagePullSecrets[${i}].name: duplicate name "${names[i]}"`),
    ...names.flatMap((name, i) => (name === '' ? [`${at}.imagePullSecrets[${i}].name: invalid empty name ""`] : [])),
  ]
}

function volumeWarnings(warnings: string[], at: string, volume: Volume): void {
  for (const kind in volume)
    if (Object.hasOwn(oldVolumes, kind)) warnings.push(`${at}.${kind === 'storageos' ? 'storageOS' : kind}: ${oldVolumes[kind]}`)
  if (volume.ephemeral)
    warnings.push(...claimWarnings(`${at}.ephemeral.volumeClaimTemplate.spec`, volume.ephemeral.volumeClaimTemplate?.spec))
}

function containerWarnings(warnings: string[], at: string, { env, resources }: Container): void {
  const { limits, requests } = resources ?? {}
  for (const name of bytes) {
    if (isFraction(limits?.[name])) warnings.push(...fractionWarnings(`${at}.resources.limits`, limits, name))
    if (isFraction(requests?.[name])) warnings.push(...fractionWarnings(`${at}.resources.requests`, requests, name))
  }
  if (!env) return
  const names = new Set<string>()
  for (let i = 0; i < env.length; i++) {
    const { name, value = '', valueFrom } = env[i] as EnvVar
    // A value may be built on the one before it: PATH="$(PATH):/more".
    if (names.has(name) && (valueFrom || value === `$(${name})` || !value.includes(`$(${name})`)))
      warnings.push(`${at}.env[${i}]: hides previous definition of "${name}", which may be dropped when using apply`)
    names.add(name)
  }
}

/** A port is compared with at most this many earlier ports of the same number. */
const comparedPortsMax = 100

/** All containers of a pod share its IP, so their ports are compared with each other. */
function portWarnings(warnings: string[], containers: Containers): void {
  const byNumber = new Map<number, { readonly port: ContainerPort; readonly at: string }[]>()
  for (const [{ ports = [] }, place] of containers)
    for (const [i, port] of ports.entries()) {
      const at = `${place}.ports[${i}]`
      const { name = '', containerPort, protocol = 'TCP', hostIP = '', hostPort = 0 } = port
      if (hostIP && !hostPort)
        warnings.push(
          `${at}: hostIP set without hostPort: {Name:${name} HostPort:0 ContainerPort:${containerPort} Protocol:${protocol} HostIP:${hostIP}}`,
        )
      if (warnings.length >= warningsMax) return
      const before = byNumber.get(containerPort) ?? []
      byNumber.set(containerPort, before)
      for (const other of before) {
        const clash = portClash(port, other.port)
        if (clash) warnings.push(`${at}: ${clash} port definition with ${other.at}`)
      }
      if (before.length < comparedPortsMax) before.push({ port, at })
    }
}

function portClash(a: ContainerPort, b: ContainerPort): string | undefined {
  if (a.containerPort !== b.containerPort || (a.protocol ?? 'TCP') !== (b.protocol ?? 'TCP')) return undefined
  const [ip, port, otherIp, otherPort] = [a.hostIP ?? '', a.hostPort ?? 0, b.hostIP ?? '', b.hostPort ?? 0]
  if (ip === otherIp && port === otherPort) return 'duplicate'
  if (!port || !otherPort) return 'overlapping'
  return port === otherPort && !ip !== !otherIp ? 'dangerously ambiguous' : undefined
}

function portNameWarnings(warnings: string[], containers: Containers): void {
  const first = new Map<string, string>()
  for (const [{ ports }, at] of containers)
    ports?.forEach(({ name }, i) => {
      if (!name) return
      const place = `${at}.ports[${i}]`
      const other = first.get(name)
      if (!other) first.set(name, place)
      else
        warnings.push(
          `${place}: duplicate port name "${name}" with ${other}, services and probes that select ports by name will use ${other}`,
        )
    })
}
