/** Converts the parts of a kind configuration that apply to the control plane components. */
import { type Shape, validateShape } from '../../../api/codec/config-shape.js'
import { isIp, isSubdomain, isWildcardSubdomain } from '../../../api/validation/names.js'
import { isWithin } from '../../../base/is-within.js'
import { changesResult, type Impact } from '../../../component-base/ignored/ignored-settings.js'
import type { ControlPlaneComponentName } from '../../../manifests/control-plane.js'
import type { ComponentExtras, ExtraVolume } from '../../../manifests/static-pod.js'
import { type Arg, type ClusterSettings, dnsDomainOf } from '../layout/settings.js'
import type { KindConfig } from './config-file.js'
import { etcdArgs } from './etcd-flags.js'
import { acceptedArgs } from './flags.js'
import { asInKind } from './impacts.js'
import { kubeadmDocument } from './kubeadm-fields.js'
import { argsOf, type PatchedArg, type PatchField, replacingArg } from './patches.js'
import type { Review } from './review.js'

const sections = { apiServer: 'kube-apiserver', controllerManager: 'kube-controller-manager', scheduler: 'kube-scheduler' } as const
/** These fields become settings of their own, which clusters without `init` need too. */
const converted =
  /^(?:(?:apiServer|controllerManager|scheduler)\.extra(?:Args|Volumes)|etcd\.local\.extraArgs|apiServer\.certSANs|networking\.(?:dnsDomain|podSubnet|serviceSubnet)|kubernetesVersion)$/

const volumesShape: Shape = {
  list: { fields: { name: 'string', hostPath: 'string', mountPath: 'string', readOnly: 'boolean', pathType: 'string' } },
}

/** `fields` are those of the ClusterConfiguration patches. */
export async function controlPlaneSettings(
  config: KindConfig,
  fields: readonly PatchField[],
  review: Review,
): Promise<Pick<ClusterSettings, 'components' | 'certSans' | 'dnsDomain' | 'etcdArgs' | 'noKubeProxy' | 'kubeadm'>> {
  const others = fields.filter(({ path }) => !converted.test(path))
  const kubeadm = kubeadmDocument(others, review)
  const at = (path: string): PatchField[] => fields.filter((each) => each.path === path)
  for (const each of at('etcd.local.dataDir')) reviewEtcdDirectory(each, config, review)
  const ofEtcd = etcdArgs(argsOf(at('etcd.local.extraArgs'), review), review)
  const components: Partial<Record<ControlPlaneComponentName, ComponentExtras>> = {}
  for (const [section, component] of Object.entries(sections)) {
    const patched = argsOf(at(`${section}.extraArgs`), review)
    const args = await acceptedArgs(component, withPatchedArgs(switches(config, component, review), patched, review), review)
    const volumes = at(`${section}.extraVolumes`).flatMap((each) => volumesOf(each, component, args, review))
    if (args.length + volumes.length > 0) components[component] = { args, volumes }
  }
  const sans = at('apiServer.certSANs').flatMap((each) => sansOf(each, review))
  const certSans = [...new Set(sans)]
  return {
    ...(Object.keys(components).length > 0 ? { components } : {}),
    ...(certSans.length > 0 ? { certSans } : {}),
    ...(ofEtcd.length > 0 ? { etcdArgs: ofEtcd } : {}),
    ...(kubeadm ? { kubeadm } : {}),
    ...(kubeadm && at('proxy.disabled')[0]?.value === true ? { noKubeProxy: true } : {}),
    ...domainOf(at('networking.dnsDomain').at(-1), review),
  }
}

/** Another directory is only faster or slower, unless the user mounts it to keep or read the data. */
function reviewEtcdDirectory({ value: directory, field }: PatchField, { nodes = [] }: KindConfig, review: Review): void {
  if (typeof directory !== 'string' || directory === '/var/lib/etcd') return
  const mounts = nodes.flatMap(({ role, extraMounts = [] }) => (role === 'worker' ? [] : extraMounts))
  if (mounts.some(({ containerPath }) => containerPath && isWithin(directory, containerPath.replace(/\/$/, ''))))
    review.ignore(`${field} (in a mount)`, "etcd's data would not be in the mount. Mount /var/lib/etcd instead", changesResult)
}

/** Combines the flags for `featureGates` and `runtimeConfig` with those of the patches. */
function withPatchedArgs(generated: readonly PatchedArg[], patched: readonly PatchedArg[], review: Review): PatchedArg[] {
  const kept = generated.flatMap((arg) => {
    const replacing = replacingArg(patched, arg.name)
    if (!replacing) return arg
    return replacing.value.split(',').includes(arg.value)
      ? []
      : review.ignore(arg.field, `as in kind, ${replacing.field} replaces it`, asInKind)
  })
  return [...kept, ...patched.filter(({ name, value }) => value !== '' || (name !== 'feature-gates' && name !== 'runtime-config'))]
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

function volumesOf({ value, field }: PatchField, component: string, args: readonly Arg[], review: Review): ExtraVolume[] {
  const [error] = validateShape(volumesShape, value)
  if (error) return review.reject(`${field}${error.path}`, error.detail ?? 'is not valid')
  return (value as (ExtraVolume | null)[]).flatMap((volume, index) => {
    if (!volume?.name || !volume.hostPath || !volume.mountPath)
      return review.reject(`${field}[${index}]`, 'must have a name, a hostPath and a mountPath')
    const { hostPath, mountPath } = volume
    if (!review.capabilities.hosts && hostPath !== mountPath)
      review.ignore(
        `${field}[${index}].mountPath`,
        "the component reads the node's files directly, so its flags must use the hostPath",
        mountPathImpact(component, hostPath, mountPath, args),
      )
    return volume
  })
}

/** A volume that no flag names is for a file that another file names, or that every program reads, such as the system's CAs. */
function mountPathImpact(component: string, hostPath: string, mountPath: string, args: readonly Arg[]): Impact {
  // The controller manager's time zone decides when CronJobs run.
  if (mountPath === '/etc/localtime' && component !== 'kube-controller-manager')
    return { changesNoResult: 'only the times in the log depend on it' }
  const isNamed = (directory: string): boolean => args.some(({ value }) => isWithin(value, directory))
  return isNamed(hostPath) && !isNamed(mountPath) ? { changesNoResult: 'the flags already use the hostPath' } : changesResult
}

function sansOf({ value, field }: PatchField, review: Review): string[] {
  const isSan = (san: unknown): boolean => typeof san === 'string' && (isIp(san) || isSubdomain(san) || isWildcardSubdomain(san))
  return Array.isArray(value) && value.every(isSan) ? (value as string[]) : review.reject(field, 'must list DNS names and IP addresses')
}
