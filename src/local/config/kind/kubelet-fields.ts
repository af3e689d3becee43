/** Converts the KubeletConfiguration patches of a kind configuration, which apply to all kubelets. */
import { isRecord } from '../../../base/record.js'
import { changesResult } from '../../../component-base/ignored/ignored-settings.js'
import { ignoredKubeletFields } from '../../../components/kubelet/ignored-fields.js'
import { kubeletFields } from '../../../kubelet/configuration/kubelet-fields.js'
import { readFields } from '../../../kubelet/configuration/read.js'
import type { ClusterSettings } from '../layout/settings.js'
import type { KindConfig } from './config-file.js'
import { isDefaultValue, withoutContainers } from './container-fields.js'
import { gateImpact } from './gate-impact.js'
import { unknownToKubeadm } from './impacts.js'
import type { PatchField } from './patches.js'
import { plumbingImpact } from './plumbing.js'
import type { Review } from './review.js'

/** Quorate's other files depend on these fields. */
const reservedFields = new Set(['address', 'port', 'staticPodPath', 'cgroupsPerQOS'])

/** `given` has the fields of the KubeletConfiguration patches. */
export function kubeletSettings(
  config: KindConfig,
  given: readonly PatchField[],
  dnsDomain: string,
  review: Review,
): Pick<ClusterSettings, 'kubelet'> {
  const fields = given.flatMap((each) => {
    const { path, value, field } = each
    const impact = plumbingImpact(path, value, review)
    if (impact) return review.ignore(field, 'Quorate sets this field itself', impact)
    if (reservedFields.has(path))
      return isAsInKind(path, value) ? [] : review.ignore(field, 'Quorate sets this field itself', changesResult)
    if (path !== 'clusterDomain') return each
    return value === dnsDomain ? [] : review.ignore(field, 'set networking.dnsDomain in a patch of the ClusterConfiguration', changesResult)
  })
  if (review.isUpstream('kubelet')) return upstreamKubeletSettings(config, fields, review)
  const entries = fields.flatMap(({ path, value, field }) => {
    const [error] = readFields(kubeletFields, { [path]: value }).errors
    if (error !== undefined) return review.ignore(field, error, Object.hasOwn(kubeletFields, path) ? changesResult : unknownToKubeadm)
    reviewKubeletField({ path, value, field }, review)
    // The field has no effect, and is valid only with kind's cgroupRoot.
    if (path === 'systemCgroups' && !review.exists) return []
    return review.capabilities.hosts ? forHosts(path, value) : [[path, value] as const]
  })
  return entries.length > 0 ? { kubelet: Object.fromEntries(entries) } : {}
}

/** Returns whether kind's kubelets have this value of a reserved field anyway. */
function isAsInKind(path: string, value: unknown): boolean {
  return path === 'staticPodPath' ? value === '/etc/kubernetes/manifests' : isDefaultValue(path, value)
}

/** A kubelet on a host does not start with a setting that it cannot honor, so a lab leaves out those that the user has allowed. */
function forHosts(path: string, value: unknown): (readonly [path: string, value: unknown])[] {
  const isUsable = (given: unknown): boolean => ignoredKubeletFields({ [path]: given }).every(({ impact }) => impact !== changesResult)
  if (path !== 'featureGates' || !isRecord(value)) return isUsable(value) ? [[path, value]] : []
  return [[path, Object.fromEntries(Object.entries(value).filter(([gate, isOn]) => isUsable({ [gate]: isOn })))]]
}

function upstreamKubeletSettings(
  { featureGates = {} }: KindConfig,
  fields: readonly PatchField[],
  review: Review,
): Pick<ClusterSettings, 'kubelet'> {
  for (const { field } of fields) review.applied.add(field)
  const kubelet = Object.fromEntries(fields.map(({ path, value }) => [path, value]))
  if (Object.keys(featureGates).length > 0)
    kubelet.featureGates = { ...featureGates, ...(isRecord(kubelet.featureGates) ? kubelet.featureGates : {}) }
  return Object.keys(kubelet).length > 0 ? { kubelet } : {}
}

/** A field without effect still goes into the kubelet's file, so that /configz shows it. */
function reviewKubeletField({ path, value, field }: Omit<PatchField, 'kind'>, review: Review): void {
  const ignored = ignoredKubeletFields({ [path]: value })
  const needsContainers = withoutContainers(path, value, review)
  for (const { setting, reason, impact } of ignored) {
    const gate = setting.slice('featureGates.'.length)
    const actual = path === 'featureGates' && isRecord(value) ? gateImpact(`${gate}=${String(value[gate])}`) : needsContainers?.impact
    review.ignore(`${field}${setting.slice(path.length)}`, reason, actual ?? impact)
  }
  if (ignored.length > 0) return
  if (needsContainers) review.ignore(field, needsContainers.reason, needsContainers.impact)
  else review.applied.add(field)
}
