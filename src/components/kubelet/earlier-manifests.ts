/**
 * Reads the static pods that earlier releases wrote. Releases up to 0.6.0 ignored some settings that the components now reject, and
 * Kubernetes has since removed or locked some gates. A control plane whose manifests have such a setting must still start.
 */
import type { Container, Pod } from '../../api/types/core-v1.js'
import { currentFlagsAnnotation } from '../../api/well-known.js'
import type { Logger } from '../../base/logger.js'
import { parseBool } from '../../base/parse-bool.js'
import { isEarlierGate } from '../../component-base/features/earlier-gates.js'
import { permissiveConfigFlag } from '../../component-base/flags/own-flags.js'
import { changesResult, logTolerated } from '../../component-base/ignored/ignored-settings.js'
import { needsPermissiveConfig } from '../../component-base/ignored/permissive-config.js'

const earlierKubernetes = /^quorate\/(kube-[a-z-]+):v1\.3[67]\.\d+_quorate\./
const lenientRelease = /_quorate\.0\.[1-6]\.0\b/

const ignoredGates: ReadonlySet<string> = new Set([
  'AllBeta=false',
  'AllowUnsafeMalformedObjectDeletion=false',
  'ClusterTrustBundle=false',
  'ClusterTrustBundleProjection=false',
  'ComponentSLIs=true',
  'CPUCFSQuotaPeriod=true',
  'DeclarativeValidationTakeover=true',
  'DRADeviceTaintRules=false',
  'HPAScaleToZero=false',
  'KubeletInUserNamespace=false',
  'ManifestBasedAdmissionControlConfig=false',
  'MaxUnavailableStatefulSet=false',
  'MemoryQoS=false',
  'NativeHistograms=false',
  'PersistentVolumeClaimUnusedSinceTime=false',
  'PodCertificateRequest=false',
  'PodsAPI=false',
  'RuntimeClassInImageCriAPI=false',
  'SELinuxMount=false',
  'StorageCapacityScoring=false',
  'StorageVersionMigrator=false',
  'VolumeLimitScaling=false',
  'WatchCacheInitializationPostStartHook=false',
])
const ignoredFlag = /^--(concurrent-service-syncs=1$|logging-format=(?!(text|json)$))/
const gatesFlag = '--feature-gates='

/** Returns the pod with a command that behaves as it did in its release. Any other pod is returned unchanged. */
export function withCurrentFlags(pod: Pod, logger: Logger): Pod {
  if (!pod.spec?.containers.some(({ image = '' }) => earlierKubernetes.test(image))) return pod
  const wasChecked = pod.metadata.annotations?.[currentFlagsAnnotation] === 'true'
  const containers = pod.spec.containers.map((container) => withCurrentCommand(container, wasChecked, logger))
  return { ...pod, spec: { ...pod.spec, containers } }
}

function withCurrentCommand(container: Container, wasChecked: boolean, logger: Logger): Container {
  const { image = '', command } = container
  const [, component] = earlierKubernetes.exec(image) ?? []
  if (component === undefined || !command) return container
  if (!wasChecked && lenientRelease.test(image)) return { ...container, command: currentFlags(component, command, logger) }
  return { ...container, command: command.flatMap((word) => withoutGates(word, isEarlierGate, logger)) }
}

/** Adapts the words of a command line that an earlier release may have stored. */
export function currentFlags(component: string, words: readonly string[], logger: Logger): string[] {
  const isDropped: GateTest = (name, value) => ignoredGates.has(`${name}=${value}`) || isEarlierGate(name, value)
  const command = words.flatMap((word) => (ignoredFlag.test(word) ? [] : withoutGates(word, isDropped, logger)))
  const hasSchedulerFile = component === 'kube-scheduler' && command.some((word) => /^--config(=|$)/.test(word))
  if (hasSchedulerFile || (component === 'kube-apiserver' && command.some(needsPermissiveConfig)))
    command.push(`--${permissiveConfigFlag.name}=true`)
  return command
}

type GateTest = (name: string, value: boolean | undefined) => boolean

function withoutGates(word: string, isDropped: GateTest, logger: Logger): string[] {
  if (!word.startsWith(gatesFlag)) return [word]
  const isIgnored = (item: string): boolean => isDropped(...parseGate(item))
  const items = word.slice(gatesFlag.length).split(',')
  const reason = 'the component no longer accepts it. Remove it from the manifest'
  logTolerated(
    logger,
    items.filter(isIgnored).map((item) => ({ setting: `${gatesFlag}${item}`, reason, impact: changesResult })),
  )
  const others = items.filter((item) => !isIgnored(item))
  return others.length > 0 ? [`${gatesFlag}${others.join(',')}`] : []
}

function parseGate(item: string): Parameters<GateTest> {
  const [name = '', value = ''] = item
    .trim()
    .replace(/^kube:/, '')
    .split('=')
  return [name, parseBool(value)]
}
