/**
 * Reads the static pods that releases up to 0.6.0 wrote. Those releases ignored some settings that the components now reject, and a control
 * plane whose manifests have one must still start. The list is closed, because later releases never accept such a setting.
 */
import type { Container, Pod } from '../../api/types/core-v1.js'
import { currentFlagsAnnotation } from '../../api/well-known.js'
import type { Logger } from '../../base/logger.js'
import { parseBool } from '../../base/parse-bool.js'
import { permissiveConfigFlag } from '../../component-base/flags/own-flags.js'
import { changesResult, logTolerated } from '../../component-base/ignored/ignored-settings.js'
import { needsPermissiveConfig } from '../../component-base/ignored/permissive-config.js'

const earlierImage = /^quorate\/(kube-[a-z-]+):v1\.3[67]\.\d+_quorate\.0\.[1-6]\.0\b/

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
  if (pod.metadata.annotations?.[currentFlagsAnnotation] === 'true') return pod
  if (!pod.spec?.containers.some(({ image = '' }) => earlierImage.test(image))) return pod
  return { ...pod, spec: { ...pod.spec, containers: pod.spec.containers.map((container) => withCurrentCommand(container, logger)) } }
}

function withCurrentCommand(container: Container, logger: Logger): Container {
  const [, component] = earlierImage.exec(container.image ?? '') ?? []
  if (component === undefined || !container.command) return container
  return { ...container, command: currentFlags(component, container.command, logger) }
}

/** Adapts the words of a command line that an earlier release may have stored. */
export function currentFlags(component: string, words: readonly string[], logger: Logger): string[] {
  const command = words.flatMap((word) => {
    if (ignoredFlag.test(word)) return []
    return word.startsWith(gatesFlag) ? withoutIgnoredGates(word, logger) : word
  })
  const hasSchedulerFile = component === 'kube-scheduler' && command.some((word) => /^--config(=|$)/.test(word))
  if (hasSchedulerFile || (component === 'kube-apiserver' && command.some(needsPermissiveConfig)))
    command.push(`--${permissiveConfigFlag.name}=true`)
  return command
}

function withoutIgnoredGates(word: string, logger: Logger): string[] {
  const items = word.slice(gatesFlag.length).split(',')
  const reason = 'the component no longer accepts it. Remove it from the manifest'
  logTolerated(
    logger,
    items.filter(isIgnored).map((item) => ({ setting: `${gatesFlag}${item}`, reason, impact: changesResult })),
  )
  const others = items.filter((item) => !isIgnored(item))
  return others.length > 0 ? [`${gatesFlag}${others.join(',')}`] : []
}

function isIgnored(item: string): boolean {
  const [name, value = ''] = item
    .trim()
    .replace(/^kube:/, '')
    .split('=')
  return ignoredGates.has(`${name}=${parseBool(value)}`)
}
