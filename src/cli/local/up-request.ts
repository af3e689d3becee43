/** Combines the flags of `quorate up` with the kind configuration that --config names. */
import type { ClusterIpFamily } from '../../api/ip-families.js'
import { messageOf, QuorateError } from '../../base/errors.js'
import { readStandardInput, readTextFile } from '../../base/node/text-file.js'
import { type Capabilities, type Runtime, capabilitiesOf } from '../../local/capabilities.js'
import type { LocalCluster } from '../../local/cluster.js'
import { findCluster } from '../../local/clusters.js'
import { type KindConfig, parseKindConfig } from '../../local/config/kind/config-file.js'
import { firstImage, imageWarning } from '../../local/config/kind/node-image.js'
import { type KindPlan, planKindCluster } from '../../local/config/kind/plan.js'
import { replanKindCluster } from '../../local/config/kind/replan.js'
import type { IgnoredField, ReviewOptions } from '../../local/config/kind/review.js'
import { ignoredStoredSettings } from '../../local/config/kind/stored-settings.js'
import { clusterDiffers, flagDifferences } from '../../local/config/layout/differences.js'
import type { ClusterSettings, RegistryMirror } from '../../local/config/layout/settings.js'
import type { ProviderOptions } from '../../local/config/options.js'
import { defaultClusterName, type LocalContext } from '../../local/context.js'
import { isEngine } from '../../local/engine/engine.js'
import type { StoreKind } from '../../local/home/cluster-state.js'
import { checkLabRelease, type LabMachine, labMachine, newestLabMinor } from '../../local/linux/upstream-needs.js'
import { binariesFor } from '../../local/upstream/binaries.js'
import {
  type DistributionFlags,
  needsOwnApiServer,
  releaseDifferences,
  requestedRelease,
  unusedVariables,
} from '../../local/upstream/choice.js'
import { type ObtainOptions, type ReleaseRequest, resolveRelease } from '../../local/upstream/obtain.js'
import type { UpstreamBinary } from '../../local/upstream/release.js'
import { chooseDriver, type DriverFlags } from './driver-choice.js'
import { checkKernelIpv6, chooseIpFamily, ipv6Obstacle } from './ip-family.js'

export interface UpFlags extends DistributionFlags, DriverFlags {
  /** The node image of `quorate kind create cluster`. */
  readonly image?: string
  readonly config?: string
  readonly from?: readonly string[]
  readonly controlPlanes?: number
  readonly controlPlane?: 'pods' | 'services' | 'compact'
  readonly workers?: number
  readonly zones?: string[]
  readonly etcd?: StoreKind
  /** Set by `quorate kind create cluster`. */
  readonly kindNames?: true
  readonly ipFamily?: ClusterIpFamily
  readonly permissive?: true
  readonly faults?: true
  readonly registry?: string
  readonly registryMirror?: RegistryMirror[]
  readonly offline?: true
  readonly init: boolean
  readonly podNetwork?: boolean
  readonly apiPort?: number
  readonly kubeconfig?: string
  readonly wait: number
  readonly output?: 'json'
}

export interface UpRequest {
  readonly options: Omit<ProviderOptions, 'progress' | 'signal'>
  readonly ignored: readonly IgnoredField[]
  readonly applied: readonly string[]
  /** The sources of mounts that must be created before the nodes start. */
  readonly missingDirectories: readonly string[]
  /** The binaries that the cluster needs if it runs an upstream release. */
  readonly binaries: readonly UpstreamBinary[]
}

export interface KindFile {
  readonly config: KindConfig
  readonly source: string
}

const configMaxBytes = 2 ** 20

/** `path` may be - for standard input. */
export function readKindFile(path: string): KindFile {
  const source = path === '-' ? 'standard input' : path
  try {
    return { source, config: parseKindConfig(path === '-' ? readStandardInput() : readTextFile(path, configMaxBytes), source) }
  } catch (error) {
    if (error instanceof QuorateError) throw error
    throw new QuorateError('FileUnreadable', `--config: cannot read ${source}: ${messageOf(error)}`, {
      remedy: 'Specify the path of a kind configuration file.',
    })
  }
}

/** A name that is given takes precedence over the one in the file, as in kind. */
export async function upRequest(
  context: LocalContext,
  given: string | undefined,
  flags: UpFlags,
  file: KindFile | undefined,
  work: ObtainOptions,
): Promise<UpRequest> {
  const name = given ?? (file?.config.name || defaultClusterName)
  const existing = findCluster(context, name)
  const driver = await chooseDriver(context, flags, existing, work.progress)
  const wantedRuntime = driver ? 'hosts' : flags.runtime
  // A lab's flags are checked against its own runtime, so that another --runtime is reported as ClusterDiffers.
  const runtime = existing?.capabilities.hosts ? existing.runtime : (wantedRuntime ?? existing?.runtime ?? 'sim')
  checkCombination(flags, capabilitiesOf[runtime])
  const stored = existing?.state.settings ?? {}
  const image = flags.image || (file && firstImage(file.config))
  if (existing) checkUnchanged(name, flags, stored, image)
  const family = chooseIpFamily(flags.ipFamily, file?.config ?? {}, existing && stored, ipv6Obstacle(capabilitiesOf[runtime]))
  const hasEngine = isEngine(driver ?? existing?.driver)
  if (!hasEngine) checkKernelIpv6(family.settings, capabilitiesOf[runtime])
  const request = existing ? undefined : requestedRelease(flags, process.env, image)
  if (request || stored.upstream) checkUpstream(flags)
  const isLab = capabilitiesOf[existing?.runtime ?? runtime].hosts
  const binaries = isLab ? binariesFor.lab : binariesFor.processes
  const machine = request && isLab ? await labMachine(context.clock, driver) : undefined
  const upstream = request
    ? await resolveRelease(context, machine ? labRequest(request, machine, work) : request, binaries, work)
    : stored.upstream
  if (machine && upstream) checkLabRelease(upstream.version, machine)
  const hasStackedEtcd = flags.etcd ? flags.etcd === 'stacked' : upstream !== undefined
  const plan =
    file && (await planFile({ ...file, config: family.config }, runtime, { hasEngine, hasStackedEtcd }, upstream?.version, existing))
  const { noPodNetwork, ...planned } = plan?.layout.settings ?? {}
  // Earlier releases ignored disableDefaultCNI, and their labs must still start with the same file.
  const keepsNetwork = noPodNetwork && existing?.capabilities.kubeadm && !stored.noPodNetwork
  const settings = {
    ...planned,
    ...family.settings,
    upstream,
    controlPlaneServices: flags.controlPlane === 'services' ? (true as const) : undefined,
    compact: flags.controlPlane === 'compact' ? (true as const) : undefined,
    kernelModules: flags.allowKernelModules,
    zones: flags.zones,
    permissive: flags.permissive,
    faults: flags.faults,
    registry: flags.registry,
    mirrors: flags.registryMirror,
    ...(flags.podNetwork === false || (noPodNetwork && !keepsNetwork) ? { noPodNetwork: true as const } : {}),
  }
  const options = {
    name,
    controlPlanes: plan?.controlPlanes ?? flags.controlPlanes,
    workers: plan?.workers ?? flags.workers,
    store: flags.etcd,
    runtime: wantedRuntime,
    driver,
    engineInfo: machine?.engineInfo,
    nodeImage: flags.nodeImage,
    subnet: flags.subnet,
    kindNames: isEngine(driver) ? flags.kindNames : undefined,
    offline: flags.offline ?? false,
    init: flags.init,
    hostRoot: flags.hostRoot,
    apiPort: flags.apiPort ?? plan?.apiPort,
    kubeconfig: flags.kubeconfig,
    waitMs: flags.wait,
    layout: { ...plan?.layout, settings },
  }
  const kept = { field: 'networking.disableDefaultCNI', reason: 'the cluster already has the built-in pod network' }
  const unused = plan?.ignored ?? (await ignoredStoredSettings(stored, existing?.nodes ?? [], runtime))
  const imageReason = flags.image && imageWarning(flags.image, upstream?.version)
  const variables = existing ? unusedVariables(flags, process.env, upstream) : []
  const running = upstream ? `upstream Kubernetes ${upstream.version}` : "Quorate's own components"
  const ignored = [
    ...(imageReason ? [{ field: '--image', reason: imageReason }] : []),
    ...variables.map((field) => ({ field, reason: `it applies only to new clusters, and "${name}" runs ${running}` })),
    ...family.ignored,
    ...unused,
    ...(keepsNetwork ? [kept] : []),
  ]
  return { options, ignored, applied: plan?.applied ?? [], missingDirectories: plan?.missingDirectories ?? [], binaries }
}

function planFile(
  { config, source }: KindFile,
  runtime: Runtime,
  options: ReviewOptions,
  upstreamVersion?: string,
  existing?: LocalCluster,
): Promise<KindPlan> {
  if (!existing) return planKindCluster(config, runtime, source, upstreamVersion, { ...options, isNew: true })
  const [controlPlanes, workers] = [new Set(existing.controlPlanes), new Set(existing.workers)]
  return replanKindCluster((rules) => planKindCluster(config, runtime, source, upstreamVersion, { ...options, rules }), {
    settings: existing.state.settings,
    controlPlanes: existing.nodes.filter(({ name }) => controlPlanes.has(name)),
    workers: existing.nodes.filter(({ name }) => workers.has(name)),
    realNode: existing.nodes.find(({ name }) => !controlPlanes.has(name) && !workers.has(name)),
  })
}

/** The providers compare the other flags. These have values that a cluster stores in another form, or not at all. */
function checkUnchanged(name: string, flags: UpFlags, stored: ClusterSettings, image: string | undefined): void {
  const differences = [
    ...releaseDifferences(flags, stored.upstream, image),
    ...flagDifferences({
      'control-plane': [flags.controlPlane, controlPlaneOf(stored)],
      'ip-family': [flags.ipFamily, stored.ipFamily ?? 'ipv4'],
    }),
  ]
  if (differences.length > 0) throw clusterDiffers(name, differences)
}

function controlPlaneOf({ compact, controlPlaneServices }: ClusterSettings): UpFlags['controlPlane'] {
  if (compact) return 'compact'
  return controlPlaneServices ? 'services' : 'pods'
}

/** Returns the request for the binaries of the lab's machine. The default is a version whose kubelet runs there. */
function labRequest(request: ReleaseRequest, machine: LabMachine, { progress }: ObtainOptions): ReleaseRequest {
  const { name, target } = machine
  const version = newestLabMinor(machine)
  if (version === undefined || request.version !== undefined || request.directory !== undefined) return { ...request, target }
  progress.done(`Using Kubernetes ${version}, because later kubelets need cgroup v2 and ${name} has v1`)
  return { version, target }
}

function checkUpstream({ faults, permissive, etcd, controlPlane }: UpFlags): void {
  if (controlPlane === 'compact') throw needsOwnApiServer('--control-plane compact')
  const flag = (faults && '--faults') || (permissive && '--permissive') || (etcd === 'embedded' && '--etcd embedded')
  if (flag) throw needsOwnApiServer(flag)
}

function checkCombination(flags: UpFlags, { kubeadm, simulatedWorkers, faultRules, containers, ipv6 }: Capabilities): void {
  const firstOf = (given: Readonly<Record<string, unknown>>): string | undefined =>
    Object.keys(given).find((flag) => given[flag] !== undefined)
  const reject = (flag: string | undefined, problem: string, remedy: string): void => {
    if (flag) throw new QuorateError('BadUsage', `${flag} ${problem}`, { remedy: `${remedy}, or omit ${flag}.` })
  }
  const registries = { '--registry': flags.registry, '--registry-mirror': flags.registryMirror }
  const ofInit = { '--no-pod-network': flags.podNetwork === false ? true : undefined, '--control-plane': flags.controlPlane }
  const ofHosts = { ...ofInit, '--offline': flags.offline, '--no-init': flags.init ? undefined : true, '--host-root': flags.hostRoot }
  const counts = { '--control-planes': flags.controlPlanes, '--workers': flags.workers }
  if (!kubeadm) reject(firstOf(ofHosts), 'works only in a lab', 'Create one with --driver docker')
  if (!simulatedWorkers)
    reject(flags.permissive && '--permissive', 'has no effect in a lab, which simulates no pods', 'Create a simulated cluster')
  if (!faultRules) reject(flags.faults && '--faults', 'is not available in a lab', 'Create a simulated cluster')
  const ipFamily = flags.ipFamily && flags.ipFamily !== 'ipv4' ? `--ip-family ${flags.ipFamily}` : undefined
  if (!ipv6) reject(ipFamily, "is not available with --runtime process, whose pods use this machine's network", 'Use --runtime cri')
  if (!containers) reject(firstOf(registries), 'needs nodes that pull images', 'Add --runtime cri')
  if (flags.config !== undefined) reject(firstOf(counts), 'conflicts with --config, which lists the nodes', 'Change the nodes in the file')
  if (!flags.init)
    reject(
      firstOf({ '--config': flags.config, '--zones': flags.zones, '--ip-family': flags.ipFamily, ...ofInit }),
      'has no effect if you run init and join yourself',
      'Omit --no-init',
    )
  if (flags.hostRoot !== undefined) reject(firstOf(registries), 'has no effect on hosts that you prepare yourself', 'Omit --host-root')
}
