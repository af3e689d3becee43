/** Sets the defaults of pods and pod templates in place. */
import { allContainers, initAndRegularContainers } from '../pods/containers.js'
import { defaultHttpProtocol, httpActions } from '../pods/http-protocols.js'
import { isLimitOnly } from '../resource-usage/pod.js'
import type { Container, PodSpec, Probe, Volume } from '../types/core-v1.js'
import { roundAmounts, roundRequirements } from './amounts.js'
import { pullPolicyOf } from './image-policy.js'

export function defaultPodSpec(spec: PodSpec, isPod = false): void {
  spec.dnsPolicy ??= 'ClusterFirst'
  spec.restartPolicy ??= 'Always'
  spec.terminationGracePeriodSeconds ??= 30
  spec.schedulerName ??= 'default-scheduler'
  spec.securityContext ??= {}
  if (isPod) spec.enableServiceLinks ??= true
  // serviceAccount is an older alias. serviceAccountName wins if both are set.
  if (spec.serviceAccountName) spec.serviceAccount = spec.serviceAccountName
  else if (spec.serviceAccount) spec.serviceAccountName = spec.serviceAccount
  for (const container of allContainers(spec)) defaultContainer(container)
  for (const volume of spec.volumes ?? []) defaultVolume(volume)
  roundAmounts(spec.overhead)
  roundRequirements(spec.resources)
  if (isPod) defaultOwnFields(spec)
}

/** Defaults requests, host ports and HTTP protocols. These defaults apply to pods but not to templates. */
function defaultOwnFields(spec: PodSpec): void {
  for (const container of allContainers(spec))
    for (const action of httpActions(container)) if (action) action.protocol ??= defaultHttpProtocol
  for (const { resources, ports } of initAndRegularContainers(spec)) {
    if (resources?.limits) {
      const requestable = Object.entries(resources.limits).filter(([name]) => !isLimitOnly(name))
      resources.requests = { ...Object.fromEntries(requestable), ...resources.requests }
    }
    if (spec.hostNetwork) for (const port of ports ?? []) if (port.containerPort) port.hostPort ??= port.containerPort
  }
}

function defaultContainer(container: Omit<Container, 'name'>): void {
  if (!container.imagePullPolicy) container.imagePullPolicy = pullPolicyOf(container.image)
  container.terminationMessagePath ??= '/dev/termination-log'
  container.terminationMessagePolicy ??= 'File'
  container.resources ??= {}
  roundRequirements(container.resources)
  for (const port of container.ports ?? []) port.protocol ??= 'TCP'
  for (const variable of container.env ?? []) {
    if (variable.valueFrom?.fieldRef) variable.valueFrom.fieldRef.apiVersion ??= 'v1'
    if (variable.valueFrom?.fileKeyRef) variable.valueFrom.fileKeyRef.optional ??= false
  }
  for (const probe of [container.livenessProbe, container.readinessProbe, container.startupProbe]) if (probe) defaultProbe(probe)
  for (const handler of [container.lifecycle?.postStart, container.lifecycle?.preStop]) {
    if (handler?.httpGet) defaultHttpGet(handler.httpGet)
  }
}

function defaultProbe(probe: Probe): void {
  probe.timeoutSeconds ??= 1
  probe.periodSeconds ??= 10
  probe.successThreshold ??= 1
  probe.failureThreshold ??= 3
  if (probe.httpGet) defaultHttpGet(probe.httpGet)
  if (probe.grpc) probe.grpc.service ??= ''
}

function defaultHttpGet(action: { path?: string; scheme?: string }): void {
  action.path ??= '/'
  action.scheme ??= 'HTTP'
}

const readable = 0o644

export function defaultVolume(volume: Volume): void {
  const { secret, configMap, downwardAPI, projected, ephemeral, image } = volume
  const sources = Object.keys(volume).filter((key) => key !== 'name' && (volume as unknown as Record<string, unknown>)[key] !== undefined)
  if (sources.length === 0) volume.emptyDir = {}
  if (secret) secret.defaultMode ??= readable
  if (configMap) configMap.defaultMode ??= readable
  if (downwardAPI) {
    downwardAPI.defaultMode ??= readable
    for (const item of downwardAPI.items ?? []) if (item.fieldRef) item.fieldRef.apiVersion ??= 'v1'
  }
  if (projected) {
    projected.defaultMode ??= readable
    for (const source of projected.sources ?? []) {
      if (source.serviceAccountToken) source.serviceAccountToken.expirationSeconds ??= 3600
      for (const item of source.downwardAPI?.items ?? []) if (item.fieldRef) item.fieldRef.apiVersion ??= 'v1'
    }
  }
  defaultDisk(volume)
  if (image) image.pullPolicy ??= pullPolicyOf(image.reference)
  if (ephemeral?.volumeClaimTemplate?.spec) ephemeral.volumeClaimTemplate.spec.volumeMode ??= 'Filesystem'
  roundRequirements(ephemeral?.volumeClaimTemplate?.spec?.resources)
}

type Disk = Pick<Volume, 'hostPath' | 'azureDisk'> & {
  readonly iscsi?: { iscsiInterface?: string }
  readonly rbd?: { pool?: string; user?: string; keyring?: string }
  readonly scaleIO?: { storageMode?: string; fsType?: string }
}

/** Defaults the volume sources that pods and PersistentVolumes share. */
export function defaultDisk({ hostPath, iscsi, rbd, azureDisk, scaleIO }: Disk): void {
  if (hostPath) hostPath.type ??= ''
  if (iscsi) iscsi.iscsiInterface ??= 'default'
  if (rbd) {
    rbd.pool ??= 'rbd'
    rbd.user ??= 'admin'
    rbd.keyring ??= '/etc/ceph/keyring'
  }
  if (azureDisk) {
    azureDisk.cachingMode ??= 'ReadWrite'
    azureDisk.kind ??= 'Shared'
    azureDisk.fsType ??= 'ext4'
    azureDisk.readOnly ??= false
  }
  if (scaleIO) {
    scaleIO.storageMode ??= 'ThinProvisioned'
    scaleIO.fsType ??= 'xfs'
  }
}
