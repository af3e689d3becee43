/** Passes the settings of a kind configuration on to kube-proxy, whose reader decides which fields exist and work. */
import { shaped } from '../../../api/codec/config-shape.js'
import { rejections } from '../../../component-base/components/check-args.js'
import { changesResult, type Explanation, tuning } from '../../../component-base/ignored/ignored-settings.js'
import { ignoredProxyFields } from '../../../components/kube-proxy/ignored-fields.js'
import { configOf } from '../../../proxy/config.js'
import { kubeProxyConfigShape } from '../../../proxy/config-shape.js'
import type { ClusterSettings } from '../layout/settings.js'
import type { KindNetworking } from './config-file.js'
import { asInKind, onPrograms, unknownToKubeadm } from './impacts.js'
import { documentOf, type PatchField } from './patches.js'
import type { Review } from './review.js'

type Field = Pick<PatchField, 'path' | 'value' | 'field'>

/** Without these fields, a runtime that has no kube-proxy routes the same connections. */
const tuningFields = /^(clientConnection\.|oomScoreAdj$|enableProfiling$|logging$)|[sS]yncPeriod$/

/** `patches` are the fields of the KubeProxyConfiguration patches. */
export function proxySettings(
  patches: readonly PatchField[],
  { kubeProxyMode }: KindNetworking,
  review: Review,
): Pick<ClusterSettings, 'kubeProxy'> {
  if (kubeProxyMode === 'none') {
    for (const { field } of patches) review.ignore(field, 'kind writes no KubeProxyConfiguration with kubeProxyMode none', asInKind)
    return {}
  }
  const mode = { path: 'mode', value: kubeProxyMode, field: 'networking.kubeProxyMode' }
  const given = patches.some(({ path }) => path === 'mode') ? patches : [mode, ...patches]
  const readable = given.filter((each) => isReadable(each, review))
  for (const error of rejections(() => configOf(documentOf(readable), ''))) review.reject('the KubeProxyConfiguration patches', error)
  // Only a lab runs upstream's kube-proxy, as it does upstream's kubelet.
  const ignored = review.capabilities.containers && !review.isUpstream('kubelet') ? ignoredProxyFields(documentOf(readable)) : []
  const passed = readable.filter((each) => {
    const { path, field } = each
    const found = ignored.filter(({ setting }) => `${setting}.`.startsWith(`${path}.`))
    for (const { setting, reason, impact } of found) review.ignore(field + setting.slice(path.length), reason, impact)
    const obstacle = found.length > 0 ? undefined : obstacleOf(each, review)
    if (obstacle) review.ignore(field, obstacle.reason, obstacle.impact)
    else if (found.length === 0) review.applied.add(field)
    return review.capabilities.containers && !obstacle && found.every(({ impact }) => impact !== changesResult)
  })
  return passed.length > 0 ? { kubeProxy: documentOf(passed) } : {}
}

/** Returns whether the field exists and sets a value. Reports any other field that is not just the default. */
function isReadable(each: Field, review: Review): boolean {
  const { path, value, field } = each
  if (value === undefined || value === '' || (path === 'mode' && value === 'iptables')) return false
  const { errors, unknown } = shaped(kubeProxyConfigShape, documentOf([each]))
  if (errors[0]) review.reject(field, errors[0].detail ?? 'is not valid')
  else if (unknown[0]) review.ignore(field, `kube-proxy has no field ${unknown[0].path}`, unknownToKubeadm)
  else if (path !== 'mode' || value === 'nftables') return true
  else if (value === 'ipvs') review.ignore(field, 'the modes of kube-proxy are iptables and nftables', onPrograms(review))
  else review.reject(field, 'must be iptables, nftables or ipvs')
  return false
}

function obstacleOf({ path, value }: Field, review: Review): Explanation | undefined {
  if (!review.capabilities.containers) {
    const isTuning = tuningFields.test(path) || sizesTable(path) || (path.startsWith('conntrack.') && (!value || value === '0s'))
    return { reason: 'this runtime has no kube-proxy', impact: isTuning ? tuning : onPrograms(review) }
  }
  if (sizesTable(path) && value !== 0) return { reason: 'the connection tracking table belongs to the machine', impact: tuning }
  const isOtherKubeconfig = path === 'clientConnection.kubeconfig' && value !== '/var/lib/kube-proxy/kubeconfig.conf'
  return isOtherKubeconfig ? { reason: 'Quorate sets this field itself', impact: changesResult } : undefined
}

function sizesTable(path: string): boolean {
  return path === 'conntrack.maxPerCore' || path === 'conntrack.min'
}
