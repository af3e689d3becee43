/** Converts the parts of a kind configuration that apply to the control plane components and to all kubelets. */
import { type Shape, validateShape } from '../../../api/codec/config-shape.js'
import { isIp, isSubdomain, isWildcardSubdomain } from '../../../api/validation/names.js'
import { isRecord } from '../../../base/record.js'
import { checkArgs } from '../../../component-base/components/check-args.js'
import { withFlagValues } from '../../../components/kubelet/config-sources.js'
import { ignoredKubeletFields } from '../../../components/kubelet/ignored-fields.js'
import { kubeletFields } from '../../../kubelet/configuration/kubelet-fields.js'
import { readFields } from '../../../kubelet/configuration/read.js'
import type { ControlPlaneComponentName } from '../../../manifests/control-plane.js'
import type { ComponentExtras, ExtraVolume } from '../../../manifests/static-pod.js'
import { type ClusterSettings, dnsDomainOf } from '../layout/settings.js'
import type { KindConfig } from './config-file.js'
import { acceptedArgs, needsContainers, noRuntime } from './flags.js'
import { argsOf, type PatchedArg, type PatchField } from './patches.js'
import type { Review } from './review.js'

const sections = { apiServer: 'kube-apiserver', controllerManager: 'kube-controller-manager', scheduler: 'kube-scheduler' } as const
const supported = /^(?:(?:apiServer|controllerManager|scheduler)\.extra(?:Args|Volumes)|apiServer\.certSANs|networking\.dnsDomain)$/

const volumesShape: Shape = {
  list: { fields: { name: 'string', hostPath: 'string', mountPath: 'string', readOnly: 'boolean', pathType: 'string' } },
}

/** `fields` are those of the ClusterConfiguration patches. */
export async function controlPlaneSettings(
  config: KindConfig,
  fields: readonly PatchField[],
  review: Review,
): Promise<Pick<ClusterSettings, 'components' | 'certSans' | 'dnsDomain'>> {
  for (const { path, field } of fields)
    if (!supported.test(path))
      review.ignore(field, 'only extraArgs, extraVolumes, certSANs and dnsDomain of a ClusterConfiguration are supported')
  const at = (path: string): PatchField[] => fields.filter((each) => each.path === path)
  const components: Partial<Record<ControlPlaneComponentName, ComponentExtras>> = {}
  for (const [section, component] of Object.entries(sections)) {
    const given = [...switches(config, component, review), ...argsOf(at(`${section}.extraArgs`), review)]
    const args = await acceptedArgs(component, given, review)
    const volumes = at(`${section}.extraVolumes`).flatMap((each) => volumesOf(each, review))
    if (args.length + volumes.length > 0) components[component] = { args, volumes }
  }
  const sans = at('apiServer.certSANs').flatMap((each) => sansOf(each, review))
  const certSans = [...new Set(sans)]
  return {
    ...(Object.keys(components).length > 0 ? { components } : {}),
    ...(certSans.length > 0 ? { certSans } : {}),
    ...domainOf(at('networking.dnsDomain').at(-1), review),
  }
}

function domainOf(patch: PatchField | undefined, review: Review): Pick<ClusterSettings, 'dnsDomain'> {
  if (!patch || patch.value === '' || patch.value === dnsDomainOf()) return {}
  const { value, field } = patch
  if (typeof value === 'string' && isSubdomain(value)) return { dnsDomain: value }
  review.reject(field, 'must be a domain name in lowercase, such as cluster.local')
  return {}
}

/** As in kind, all of upstream's components get the feature gates. Of Quorate's, only the API server has gates to switch. */
function switches({ featureGates = {}, runtimeConfig = {} }: KindConfig, component: string, review: Review): PatchedArg[] {
  const isApiServer = component === 'kube-apiserver'
  return [
    ...Object.entries(isApiServer || review.isUpstream(component) ? featureGates : {}).map(([gate, isOn]) => ({
      name: 'feature-gates',
      value: `${gate}=${isOn}`,
      field: `featureGates.${gate}`,
    })),
    ...Object.entries(isApiServer ? runtimeConfig : {}).map(([api, value]) => ({
      name: 'runtime-config',
      value: `${api}=${value}`,
      field: `runtimeConfig.${api}`,
    })),
  ]
}

function volumesOf({ value, field }: PatchField, review: Review): ExtraVolume[] {
  const [error] = validateShape(volumesShape, value)
  if (error) return review.reject(`${field}${error.path}`, error.detail ?? 'is not valid')
  return (value as (ExtraVolume | null)[]).flatMap((volume, index) => {
    if (!volume?.name || !volume.hostPath || !volume.mountPath)
      return review.reject(`${field}[${index}]`, 'must have a name, a hostPath and a mountPath')
    if (!review.capabilities.hosts && volume.hostPath !== volume.mountPath)
      review.ignore(`${field}[${index}].mountPath`, "the component reads the node's files directly, so its flags must use the hostPath")
    return volume
  })
}

function sansOf({ value, field }: PatchField, review: Review): string[] {
  const isSan = (san: unknown): boolean => typeof san === 'string' && (isIp(san) || isSubdomain(san) || isWildcardSubdomain(san))
  return Array.isArray(value) && value.every(isSan) ? (value as string[]) : review.reject(field, 'must list DNS names and IP addresses')
}

/** Quorate's other files depend on these fields. */
const reservedKubeletFields = new Set([
  'address',
  'port',
  'healthzBindAddress',
  'healthzPort',
  'staticPodPath',
  'containerRuntimeEndpoint',
  'cgroupRoot',
  'cgroupDriver',
  'cgroupsPerQOS',
])

/** `given` has the fields of the KubeletConfiguration patches. */
export async function kubeletSettings(
  config: KindConfig,
  given: readonly PatchField[],
  dnsDomain: string,
  review: Review,
): Promise<Pick<ClusterSettings, 'kubelet'>> {
  const fields = given.flatMap((each) => {
    if (each.path !== 'clusterDomain')
      return reservedKubeletFields.has(each.path) ? review.ignore(each.field, 'Quorate sets this field itself') : each
    return each.value === dnsDomain ? [] : review.ignore(each.field, 'set networking.dnsDomain in a patch of the ClusterConfiguration')
  })
  if (review.isUpstream('kubelet')) return upstreamKubeletSettings(config, fields, review)
  const entries = fields.flatMap(({ path, value, field }) => {
    const [error] = readFields(kubeletFields, { [path]: value }).errors
    if (error !== undefined) return review.ignore(field, error)
    reviewKubeletField({ path, value, field }, review)
    return [[path, value] as const]
  })
  if (entries.length === 0) return {}
  const kubelet = Object.fromEntries(entries)
  const { flags, definitions } = await checkArgs('kubelet', [])
  for (const error of withFlagValues(kubelet, flags, definitions).errors) review.reject('the KubeletConfiguration patches', error)
  return { kubelet }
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
  for (const { setting, reason } of ignored) review.ignore(`${field}${setting.slice(path.length)}`, reason)
  if (ignored.length > 0) return
  if (needsContainers(path, review)) review.ignore(field, noRuntime)
  else review.applied.add(field)
}
