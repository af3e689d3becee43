/** Decides whether the absence of a field of kubeadm's configuration that Quorate does not implement changes a result. */
import { parseDurationMs } from '../../../base/duration.js'
import { isRecord } from '../../../base/record.js'
import { changesResult, debugging, type Impact, tuning } from '../../../component-base/ignored/ignored-settings.js'
import { onlySetup, onPrograms, unknownToKubeadm } from './impacts.js'
import type { PatchField } from './patches.js'
import { runtimeSocketImpact } from './plumbing.js'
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
  [/(^|\.)imageRepository$/, onlySetup],
  [/^nodeRegistration\.(ignorePreflightErrors|imagePullPolicy|imagePullSerial)$/, onlySetup],
  [/^etcd\.local\.dataDir$/, tuning],
  [/^etcd\.local\.extraArgs\.(unsafe-no-fsync|heartbeat-interval|election-timeout|snapshot-count|auto-compaction-mode)$/, tuning],
  [/^etcd\.local\.extraArgs\.(log-level|enable-pprof)$/, debugging],
]

const timeouts = /^(timeouts\.|apiServer\.timeoutForControlPlane$|discovery\.timeout$)/
const etcdMetrics = /^etcd\.local\.extraArgs\.(listen-metrics-urls|metrics)$/
const compaction = 'etcd.local.extraArgs.auto-compaction'

/** Reports each value in a field of a patch that has no effect. `honored` has the dotted paths of the values that do have one. */
export function reviewUnsupportedField({ kind, path, value, field }: PatchField, review: Review, honored: readonly string[] = []): void {
  const [top = ''] = path.split('.')
  if (!knownFields[kind]?.includes(top)) review.ignore(field, `the ${kind} has no such field`, unknownToKubeadm)
  else if (!skipsOnlyPreflight(path, value)) {
    const values = new Map(valuesIn(path, value))
    const reason = `Quorate does not implement this field of the ${kind}`
    for (const each of values.keys())
      if (!honored.includes(each)) review.ignore(field + each.slice(path.length), reason, impactOf(each, values, review))
  }
}

function impactOf(path: string, values: ReadonlyMap<string, unknown>, review: Review): Impact {
  const value = values.get(path)
  if (timeouts.test(path)) return parseDurationMs(String(value)) === undefined ? changesResult : onlySetup
  if (etcdMetrics.test(path)) return onPrograms(review)
  if (path === 'nodeRegistration.criSocket') return runtimeSocketImpact(value)
  if (path === `${compaction}-retention`) {
    // The API server compacts every five minutes, so a retention of hours expires no resource version.
    const keepsHours = values.get(`${compaction}-mode`) !== 'revision' && /^\d+h?$/.test(String(value))
    return keepsHours ? tuning : changesResult
  }
  return harmless.find(([pattern]) => pattern.test(path))?.[1] ?? changesResult
}

/** kind's own documents skip that phase. */
function skipsOnlyPreflight(path: string, value: unknown): boolean {
  return path === 'skipPhases' && Array.isArray(value) && value.every((phase) => phase === 'preflight')
}

/** Returns the single values in a field, each with its dotted path. A list of flags has a path for each name. */
export function valuesIn(path: string, value: unknown): [path: string, value: unknown][] {
  if (isRecord(value)) return Object.entries(value).flatMap(([key, member]) => valuesIn(`${path}.${key}`, member))
  if (!Array.isArray(value)) return [[path, value]]
  return value.map((item: unknown) =>
    isRecord(item) && typeof item.name === 'string' ? [`${path}.${item.name}`, item.value] : [path, item],
  )
}
