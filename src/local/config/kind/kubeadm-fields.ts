/**
 * Passes the patched fields of kubeadm's own documents on to a lab's `init` and `join`, whose schemas decide which fields exist. The rules
 * here name only the exceptions.
 */
import { defaultCluster } from '../../../adm/config/defaults.js'
import { fieldErrorText } from '../../../adm/config/documents.js'
import { compactNodesGate, timersGate } from '../../../adm/config/feature-gates.js'
import { type DocumentKind, schemas } from '../../../adm/config/schemas.js'
import { validateCluster } from '../../../adm/config/validation.js'
import { shaped } from '../../../api/codec/config-shape.js'
import { isRecord } from '../../../base/record.js'
import { changesResult, type Explanation, type Impact, tuning } from '../../../component-base/ignored/ignored-settings.js'
import type { Document } from '../../../kubelet/configuration/read.js'
import { onlySetup, unknownToKubeadm } from './impacts.js'
import { documentOf, type PatchField } from './patches.js'
import { runtimeSocketImpact } from './plumbing.js'
import type { Review } from './review.js'

/** Quorate's other files depend on these fields. */
const reserved: readonly (readonly [RegExp, Impact])[] = [
  [/(^|\.)imageRepository$|^nodeRegistration\.(ignorePreflightErrors|imagePullPolicy|imagePullSerial)$/, onlySetup],
  [/^etcd\.local\.dataDir$/, tuning],
  [/\.imageTag$|^(controlPlaneEndpoint|certificatesDir|etcd\.external)$/, changesResult],
  [
    /^discovery\.|^(nodeRegistration\.name|localAPIEndpoint|controlPlane|certificateKey|caCertPath|patches|skipPhases|dryRun)$/,
    changesResult,
  ],
]

/** The timeouts of v1beta3, which v1beta4 has in `timeouts`. */
const movedTimeouts = new Set(['apiServer.timeoutForControlPlane', 'discovery.timeout'])

/** A cluster without one of these phases is the same as one with this field of the ClusterConfiguration. */
const addOnPhases = new Map([
  ['addon/kube-proxy', 'proxy.disabled'],
  ['addon/coredns', 'dns.disabled'],
])

/** Returns the document of the fields that `init` or `join` gets, if there are any, and reports the others. */
export function kubeadmDocument(fields: readonly PatchField[], review: Review): Document | undefined {
  const passed = fields.filter((each) => {
    if (asksForNothing(each)) return false
    const obstacle = obstacleOf(each, review)
    if (obstacle) review.ignore(each.field, obstacle.reason, obstacle.impact)
    else review.applied.add(each.field)
    return !obstacle
  })
  return passed.length > 0 ? documentOf(passed) : undefined
}

/** Returns a field of the ClusterConfiguration for each add-on that the InitConfiguration skips. */
export function skippedAddOns(initFields: readonly PatchField[]): PatchField[] {
  const { value: phases, field } = initFields.findLast(({ path }) => path === 'skipPhases') ?? {}
  return [...addOnPhases].flatMap(([phase, path]) =>
    Array.isArray(phases) && phases.includes(phase)
      ? { kind: 'ClusterConfiguration', path, value: true, field: `${field} (${phase})` }
      : [],
  )
}

/** kind's own documents skip the preflight checks, and `skippedAddOns` takes care of the add-ons. */
function asksForNothing({ kind, path, value }: PatchField): boolean {
  if (path !== 'skipPhases') return value === '' || (typeof value === 'object' && Object.keys(value ?? {}).length === 0)
  return Array.isArray(value) && value.every((phase) => phase === 'preflight' || (kind === 'InitConfiguration' && addOnPhases.has(phase)))
}

function obstacleOf(patch: PatchField, review: Review): Explanation | undefined {
  const { kind, path } = patch
  if (movedTimeouts.has(path)) return { reason: 'v1beta4 has this setting in the field timeouts', impact: onlySetup }
  const document = documentOf([patch])
  const { errors, unknown, value: known } = shaped(schemas[kind as DocumentKind], document)
  if (unknown.some((each) => `${path}.`.startsWith(`${each.path}.`)))
    return { reason: `the ${kind} has no such field`, impact: unknownToKubeadm }
  if (errors[0]) return { reason: fieldErrorText(errors[0]), impact: changesResult }
  const impact = reservedImpact(patch)
  if (impact) return { reason: 'Quorate sets this field itself', impact }
  if (!review.capabilities.kubeadm)
    return { reason: 'only a lab (--driver docker) runs init and join', impact: path.startsWith('timeouts.') ? onlySetup : changesResult }
  if (path.startsWith('etcd.') && review.hasExternalEtcd) return { reason: 'the lab has an external etcd', impact: changesResult }
  for (const each of unknown) review.ignore(`${patch.field} (${each.path})`, `the ${kind} has no such field`, unknownToKubeadm)
  return kind === 'ClusterConfiguration' ? clusterObstacle(path, known as Document, review) : undefined
}

function reservedImpact({ path, value }: PatchField): Impact | undefined {
  if (path === 'nodeRegistration.criSocket') return runtimeSocketImpact(value)
  if (path === 'featureGates' && isRecord(value) && (compactNodesGate in value || timersGate in value)) return changesResult
  return reserved.find(([pattern]) => pattern.test(path))?.[1]
}

function clusterObstacle(path: string, document: Document, review: Review): Explanation | undefined {
  const isUpstream = review.isUpstream('kubeadm')
  if (path.endsWith('.extraEnvs') && !isUpstream)
    return { reason: 'only the upstream distribution passes on environment variables. Use extraArgs', impact: changesResult }
  // Each release of kubeadm has its own feature gates.
  const [error] = path === 'featureGates' && isUpstream ? [] : validateCluster(defaultCluster(document))
  return error && { reason: fieldErrorText(error), impact: changesResult }
}
