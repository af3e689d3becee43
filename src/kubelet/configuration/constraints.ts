/**
 * The rules of upstream's ValidateKubeletConfiguration that this kubelet could run without, mostly for fields that it ignores. A
 * configuration that breaks one stops the kubelet of Kubernetes, so it must not work here.
 */
import { isQuantity } from '../../api/quantity.js'
import { isQualifiedName, isLabelValue } from '../../api/validation/names.js'
import { kubernetesVersion } from '../../api/version.js'
import { isRecord } from '../../base/record.js'
import { sysctlName, sysctlNamespace } from '../pods/sysctls.js'
import type { KubeletConfiguration } from './kubelet-fields.js'
import type { Document } from './read.js'

export interface Violation {
  readonly field: string
  /** The rule, as a clause that starts with "must". */
  readonly rule: string
}

type Constraint = readonly [field: keyof KubeletConfiguration, holds: boolean, rule: string]

/** `given` is the document before its defaults. */
export function violationsOf(config: KubeletConfiguration, given: Document): Violation[] {
  return [...ranges(config), ...choices(config), ...dependencies(config, given), ...enforcements(config)].flatMap(([field, holds, rule]) =>
    holds ? [] : { field, rule },
  )
}

const nonNegativeFields = [
  'eventBurst',
  'eventRecordQPS',
  'imageMaximumGCAge',
  'imageMinimumGCAge',
  'kubeAPIBurst',
  'kubeAPIQPS',
  'maxOpenFiles',
  'podsPerCore',
  'registryBurst',
  'registryPullQPS',
] as const

const idBlock = 2 ** 16

function ranges(config: KubeletConfiguration): Constraint[] {
  const { cpuCFSQuotaPeriod, maxParallelImagePulls } = config
  const { idsPerPod } = config.userNamespaces
  return [
    ...nonNegativeFields.map((field): Constraint => [field, config[field] >= 0, 'must not be negative']),
    ...(['iptablesDropBit', 'iptablesMasqueradeBit'] as const).map(
      (field): Constraint => [field, config[field] >= 0 && config[field] <= 31, 'must be between 0 and 31'],
    ),
    ...(['shutdownGracePeriod', 'shutdownGracePeriodCriticalPods'] as const).map(
      (field): Constraint => [field, config[field] === 0 || config[field] >= 1_000, 'must be zero or at least 1s'],
    ),
    ['cpuCFSQuotaPeriod', cpuCFSQuotaPeriod >= 1 && cpuCFSQuotaPeriod <= 1_000, 'must be between 1ms and 1s'],
    ['nodeStatusMaxImages', config.nodeStatusMaxImages >= -1, 'must be at least -1'],
    ['maxParallelImagePulls', (maxParallelImagePulls ?? 1) >= 1, 'must be at least 1'],
    ['containerLogMaxWorkers', config.containerLogMaxWorkers >= 1, 'must be at least 1'],
    ['containerLogMonitorInterval', config.containerLogMonitorInterval >= 3_000, 'must be at least 3s'],
    [
      'userNamespaces',
      idsPerPod > 0 && idsPerPod < 2 ** 32 && idsPerPod % idBlock === 0,
      'must have an idsPerPod that is a multiple of 65536 below 2^32',
    ],
  ]
}

/** Only the metrics that the previous minor version deprecated can be shown again. */
const previousMinor = `1.${Number(kubernetesVersion.split('.')[1]) - 1}`

function choices(config: KubeletConfiguration): Constraint[] {
  const oneOf = (field: 'hairpinMode' | 'topologyManagerScope', ...values: string[]): Constraint => [
    field,
    values.includes(config[field]),
    `must be one of ${values.join(', ')}`,
  ]
  return [
    oneOf('hairpinMode', 'promiscuous-bridge', 'hairpin-veth', 'none'),
    oneOf('topologyManagerScope', 'container', 'pod'),
    ['showHiddenMetricsForVersion', ['', previousMinor].includes(config.showHiddenMetricsForVersion), `must be empty or ${previousMinor}`],
    ['defaultPodSysctls', areDefaultSysctls(Object.keys(config.defaultPodSysctls)), 'must name valid namespaced sysctls, each only once'],
    ['podLogsDir', isNormalPath(config.podLogsDir), 'must be a normalized absolute path in ASCII'],
    ['registerWithTaints', isListOf(config.registerWithTaints, isTaint), 'must list valid taints without timeAdded'],
    [
      'reservedMemory',
      isMemoryReservation(config.reservedMemory),
      'must reserve a nonzero amount of memory or huge pages, once for each NUMA node',
    ],
  ]
}

function dependencies(config: KubeletConfiguration, given: Document): Constraint[] {
  const { imageMaximumGCAge: maximumAge } = config
  return [
    ['imageMaximumGCAge', maximumAge <= 0 || maximumAge > config.imageMinimumGCAge, 'must be greater than imageMinimumGCAge'],
    ['systemCgroups', config.systemCgroups === '' || config.cgroupRoot !== '', 'must be set together with cgroupRoot'],
    // Parallel pulls change the default of serializeImagePulls.
    [
      'maxParallelImagePulls',
      given.serializeImagePulls !== true || (config.maxParallelImagePulls ?? 1) <= 1,
      'must be 1 if serializeImagePulls is true',
    ],
  ]
}

function enforcements({ enforceNodeAllocatable: items, cgroupsPerQOS }: KubeletConfiguration): Constraint[] {
  const field = 'enforceNodeAllocatable'
  return [
    [field, new Set(items).size === items.length, 'must not repeat an item'],
    [field, !items.includes('none') || items.length === 1, 'must not combine none with other items'],
    [field, cgroupsPerQOS || items.every((item) => item === 'none'), 'must be empty or none if cgroupsPerQOS is false'],
  ]
}

function isNormalPath(path: string): boolean {
  if (path === '/') return true
  const [root, ...names] = path.split('/')
  return root === '' && /^\p{ASCII}*$/u.test(path) && names.every((name) => !['', '.', '..'].includes(name))
}

function areDefaultSysctls(given: readonly string[]): boolean {
  const names = given.map(sysctlName)
  return new Set(names).size === names.length && names.every((name) => isSysctlName(name) && sysctlNamespace(name) !== 'none')
}

function isSysctlName(name: string): boolean {
  return name.length <= 253 && name.split(/[./]/).every((part) => /^[a-z0-9]([-_a-z0-9]*[a-z0-9])?$/.test(part))
}

function isListOf(list: unknown, isValid: (item: Document) => boolean): boolean {
  return Array.isArray(list) && list.every((item: unknown) => isRecord(item) && isValid(item))
}

function isTaint({ key, value, effect, timeAdded }: Document): boolean {
  const hasEffect = !effect || ['NoSchedule', 'PreferNoSchedule', 'NoExecute'].includes(String(effect))
  return hasEffect && !timeAdded && isQualifiedName(String(key ?? '')) && isLabelValue(String(value ?? ''))
}

function isMemoryReservation(list: unknown): boolean {
  const seen = new Set<string>()
  return isListOf(list, ({ numaNode = 0, limits }) =>
    Object.entries(limits ?? {}).every(([resource, amount]) => {
      const key = `${numaNode} ${resource}`
      const isRepeated = seen.has(key)
      seen.add(key)
      const isMemory = resource === 'memory' || resource.startsWith('hugepages-')
      return isMemory && !isRepeated && isQuantity(String(amount)) && Number.parseFloat(String(amount)) !== 0
    }),
  )
}
