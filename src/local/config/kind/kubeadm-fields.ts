/** Decides whether the absence of a field of kubeadm's configuration that Quorate does not implement changes a result. */
import { isRecord } from '../../../base/record.js'
import { changesResult, debugging, type Impact, tuning } from '../../../component-base/ignored/ignored-settings.js'
import { onlyMetrics, onlySetup, unknownToKubeadm } from './impacts.js'
import type { PatchField } from './patches.js'
import type { Review } from './review.js'

const ofNodes = ['dryRun', 'nodeRegistration', 'patches', 'skipPhases', 'timeouts']

/** The top-level fields of kubeadm's v1beta3 and v1beta4. */
const knownFields: Readonly<Record<string, readonly string[]>> = {
  ClusterConfiguration: [
    'apiServer',
    'caCertificateValidityPeriod',
    'certificatesDir',
    'certificateValidityPeriod',
    'clusterName',
    'controllerManager',
    'controlPlaneEndpoint',
    'dns',
    'encryptionAlgorithm',
    'etcd',
    'featureGates',
    'imageRepository',
    'kubernetesVersion',
    'networking',
    'proxy',
    'scheduler',
  ],
  InitConfiguration: [...ofNodes, 'bootstrapTokens', 'certificateKey', 'localAPIEndpoint'],
  JoinConfiguration: [...ofNodes, 'caCertPath', 'controlPlane', 'discovery'],
}

/** Each pattern matches the dotted path of a single value. A flag of etcd counts as a field of `extraArgs`. */
const harmless: readonly (readonly [RegExp, Impact])[] = [
  [/^(timeouts\.|apiServer\.timeoutForControlPlane$|discovery\.timeout$)/, onlySetup],
  [/(^|\.)imageRepository$/, onlySetup],
  [/^nodeRegistration\.(criSocket|ignorePreflightErrors|imagePullPolicy|imagePullSerial)$/, onlySetup],
  [/^etcd\.local\.dataDir$/, tuning],
  [/^etcd\.local\.extraArgs\.(unsafe-no-fsync|heartbeat-interval|election-timeout|snapshot-count|auto-compaction-.*)$/, tuning],
  [/^etcd\.local\.extraArgs\.(log-level|enable-pprof)$/, debugging],
  [/^etcd\.local\.extraArgs\.(listen-metrics-urls|metrics)$/, onlyMetrics],
]

/** Reports each value in a field of a patch that has no effect. */
export function reviewUnsupportedField({ kind, path, value, field }: PatchField, review: Review): void {
  const [top = ''] = path.split('.')
  if (!knownFields[kind]?.includes(top)) review.ignore(field, `the ${kind} has no such field`, unknownToKubeadm)
  else if (!skipsOnlyPreflight(path, value))
    for (const suffix of valuePaths(value)) {
      const [, impact = changesResult] = harmless.find(([pattern]) => pattern.test(path + suffix)) ?? []
      review.ignore(field + suffix, `Quorate does not implement this field of the ${kind}`, impact)
    }
}

/** kind's own documents skip that phase. */
function skipsOnlyPreflight(path: string, value: unknown): boolean {
  return path === 'skipPhases' && Array.isArray(value) && value.every((phase) => phase === 'preflight')
}

/** Returns the paths of the values in an object, each with a dot at its start. A list of flags has a path for each name. */
function valuePaths(value: unknown): string[] {
  if (isRecord(value)) return Object.entries(value).flatMap(([key, member]) => valuePaths(member).map((rest) => `.${key}${rest}`))
  if (!Array.isArray(value)) return ['']
  return value.map((item: unknown) => (isRecord(item) && typeof item.name === 'string' ? `.${item.name}` : ''))
}
