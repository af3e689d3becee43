/**
 * Sets up a node whose pods run in a CRI runtime. It waits until the runtime responds, because the kubelet cannot report on any pod
 * before it knows which containers exist.
 */
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { aggregateText, messageOf, QuorateError } from '../../base/errors.js'
import { quantityValue } from '../../api/quantity.js'
import type { Pod } from '../../api/types/core-v1.js'
import type { RuntimeClass } from '../../api/types/node-v1.js'
import { readTextFile } from '../../base/node/text-file.js'
import { scaled } from '../../base/timeout-scale.js'
import { retried, warning } from '../../base/warning.js'
import type { Client } from '../../client/client.js'
import { resources } from '../../client/resources.js'
import { NodeMetrics } from '../metrics/node-metrics.js'
import { nodeImages } from '../nodes/node-images.js'
import type { NodeState } from '../nodes/node-object.js'
import type { RuntimeHealth } from '../runtime.js'
import { CriClient } from '../runtimes/cri/api/client.js'
import { killDns } from '../runtimes/cri/components/kill-dns.js'
import { cdiWarning } from '../runtimes/cri/cdi-support.js'
import { chooseDriver, reportedDriver } from '../runtimes/cri/cgroup-driver.js'
import type { ComponentOptions } from '../runtimes/cri/components/component-container.js'
import { sharedImport } from '../runtimes/cri/components/sandbox-image.js'
import { CriRuntime } from '../runtimes/cri/cri-runtime.js'
import { parseResolvConf, withoutResolvConf } from '../runtimes/cri/dns-config.js'
import { imageFiles } from '../runtimes/cri/image-files.js'
import { criImageStore } from '../runtimes/cri/image-store.js'
import { routeLoadBalancers } from '../runtimes/cri/load-balancer-route.js'
import { credentialFiles, nodeCredentials } from '../runtimes/cri/node-credentials.js'
import { PullRecords } from '../runtimes/cri/pull-records/pull-records.js'
import { recordFiles } from '../runtimes/cri/pull-records/record-files.js'
import { idsOfPods } from '../runtimes/cri/user-namespaces/id-ranges.js'
import { UserNamespaces } from '../runtimes/cri/user-namespaces/user-namespaces.js'
import type { HostedDeps } from '../../client/hosted.js'
import { openNodeFeatures } from './node-features.js'
import { leaveOtherDriver } from './driver-change.js'
import { CgroupTree } from '../machine/cgroup-tree.js'
import { createIptablesChains } from './iptables-chains.js'
import { defaultNodeIps } from './node-ips.js'
import type { OtherRuntime, OtherRuntimeOptions } from './other-runtime.js'
import { pullSecrets } from '../runtimes/cri/pull-secrets.js'
import { kubeletFields } from '../configuration/kubelet-fields.js'

export interface CriNodeOptions extends OtherRuntimeOptions {
  readonly endpoint: string
  readonly components: ComponentOptions
}

const connectTimeoutMs = 60_000
const retryMs = 1_000
/** How long a graceful shutdown waits for containers that are starting. An image pull can take much longer. */
const settleMs = 5_000

export async function openCriNode(options: CriNodeOptions): Promise<OtherRuntime> {
  const { configuration, endpoint, client, deps, rootDir } = options
  const { clock, logger, resolvePath, importPauseImage } = deps
  const { metrics, starts } = options
  setOomScore(configuration.oomScoreAdj, deps)
  const counted = new NodeMetrics(metrics, clock)
  const socket = resolvePath(socketOf(endpoint))
  const cri = new CriClient({
    clock,
    runtimeSocket: socket,
    timeoutMs: configuration.runtimeRequestTimeout,
    called: (method, answer) => counted.called(method, answer),
    ...(configuration.imageServiceEndpoint ? { imageSocket: resolvePath(socketOf(configuration.imageServiceEndpoint)) } : {}),
  })
  const { runtimeName, runtimeVersion, reported } = await connected(cri, endpoint, deps)
  const cgroupDriver = chooseDriver(reported, configuration.cgroupDriver === 'systemd' ? 'systemd' : 'cgroupfs', logger)
  if (reported) await leaveOtherDriver({ cri, tree: await CgroupTree.open(), driver: cgroupDriver, root: configuration.cgroupRoot, logger })
  // A network add-on looks for the chains as soon as its pod starts. The kubelet itself does not need them.
  if (configuration.makeIPTablesUtilChains)
    await createIptablesChains().catch((error: unknown) => logger.info('Cannot create the iptables chains', { error: messageOf(error) }))
  const imagesDir = await imagesDirectory(cri)
  const { description } = options
  const own = defaultNodeIps()
  const ips = description.ips.length === 1 && description.ips[0] === '127.0.0.1' && own.length > 0 ? own : description.ips
  const features = await openNodeFeatures({
    counted,
    metrics,
    cannotHonor: options.cannotHonor,
    sandboxImage: () => cri.sandboxImage(),
    deps,
    client,
    configuration,
    cgroupDriver,
    rootDir,
    nodeName: description.name,
    hostIps: () => ips,
    imagesDir: () => imagesDir,
    ready: () => readiness(runtime.health()),
    abilities: () => runtime.abilities(),
    runtimeHandler: (pod) => runtimeHandler(client, pod),
    imageFiles: imageFiles(socket, () => runtime),
  })
  const { capacity, allocatable } = features.resources
  const { HOME: home } = deps.env ?? process.env
  const dockerConfigs = credentialFiles({
    rootDir,
    workingDir: resolvePath(process.cwd()),
    homeDir: home && resolvePath(home),
    fileSystemRoot: resolvePath('/'),
  })
  const runtime = new CriRuntime({
    clock,
    logger,
    client: cri,
    name: runtimeName,
    version: runtimeVersion,
    resources: features.volumes,
    rootDir,
    components: options.components,
    ...(importPauseImage ? { importPauseImage: sharedImport((name) => importPauseImage({ name: runtimeName, socket }, name)) } : {}),
    sandbox: {
      logsDir: resolvePath(configuration.podLogsDir),
      cgroupParent: (pod) => features.cgroupParent(pod),
      defaultSysctls: configuration.defaultPodSysctls,
      dns: {
        servers: configuration.clusterDNS,
        domain: configuration.clusterDomain,
        host: configuration.resolvConf === '' ? withoutResolvConf : parseResolvConf(resolvConfText(options)),
      },
    },
    node: {
      memoryBytes: quantityValue(capacity.memory),
      cgroupVersion: features.cgroupVersion,
      swapBytes: features.swap.forContainers,
      killsSingleProcess: configuration.singleProcessOOMKill === true,
      enforcesQuota: configuration.cpuCFSQuota,
      cpuPeriodUs: configuration.cpuCFSQuotaPeriod * 1_000,
    },
    security: { seccompDefault: configuration.seccompDefault, seccompDir: `${rootDir}/seccomp` },
    userNamespaces: new UserNamespaces({
      podsDir: join(rootDir, 'pods'),
      ids: idsOfPods(textOf('/etc/subuid'), textOf('/proc/self/uid_map')),
      idsPerPod: configuration.userNamespaces.idsPerPod,
    }),
    logLinksDir: resolvePath('/var/log/containers'),
    rotation: { sizeMax: quantityValue(configuration.containerLogMaxSize), filesMax: configuration.containerLogMaxFiles },
    pullsMax: configuration.serializeImagePulls ? 1 : parallelPulls(configuration.maxParallelImagePulls),
    hostIps: () => ips,
    pullSecrets: (pod) => pullSecrets(client, pod),
    nodeCredentials: () => nodeCredentials(dockerConfigs, logger),
    pullRecords: new PullRecords({
      clock,
      logger,
      store: recordFiles(join(rootDir, 'image_manager')),
      verification: {
        policy: configuration.imagePullCredentialsVerificationPolicy,
        allowlist: configuration.preloadedImagesVerificationAllowlist,
      },
    }),
    runtimeHandler: (pod) => runtimeHandler(client, pod),
    prepare: (pod) => features.prepare(pod),
    release: (uid) => features.release(uid),
    routeLoadBalancers: (sandboxId) => routeLoadBalancers(cri, sandboxId),
    claim: (pod) => features.claims.prepare(pod),
    async grantsOf(pod, container) {
      const cdiDevices = features.claims.devicesOf(pod, container)
      const ofClaims = cdiDevices.length > 0 ? [{ envs: {}, mounts: [], devices: [], annotations: {}, cdiDevices }] : []
      const grants = [...(await features.devices.grantsOf(pod, container)), ...ofClaims]
      const warning = await cdiWarning(
        { name: runtimeName, version: runtimeVersion },
        grants.flatMap((grant) => grant.cdiDevices),
        cri,
      )
      if (warning) features.warn(pod, 'CDIUnsupported', warning)
      return grants
    },
    widen: (before, after) => features.widen(before, after),
    relisted: (list) => counted.relisted(list),
    onPulled(uid, { sizeBytes, fromMs, toMs }) {
      counted.pulled(sizeBytes, (toMs - fromMs) / 1000)
      starts.pulled(uid, fromMs, toMs)
    },
  })
  await runtime.open()
  const images = criImageStore({ client: cri, fileSystem: async () => (imagesDir ? features.machine.fileSystem(imagesDir) : undefined) })
  let swept = false
  return {
    runtime,
    features,
    node: {
      ...description,
      ips,
      capacity,
      allocatable,
      conditions: () => features.conditions(),
      volumesInUse: () => features.volumes.volumesInUse(),
      extended: () => features.devices.extended(),
      images: () => nodeImages(runtime.images(), configuration.nodeStatusMaxImages),
      abilities: () => runtime.abilities(),
      info: {
        ...description.info,
        containerRuntimeVersion: `${runtimeName}://${runtimeVersion}`,
        ...(features.swap.capacity > 0 ? { swap: { capacity: features.swap.capacity } } : {}),
      },
    },
    start: (kubelet, mixed) => features.start(kubelet, mixed, images),
    async sweep(known) {
      for (const { uid } of [...runtime.pods()]) if (!known.has(uid)) await runtime.removePod(uid)
      // Files left by earlier kubelet processes need only one sweep.
      if (!swept) await features.sweep(known)
      swept = true
    },
    killDns: () => killDns(cri),
    async stop(how) {
      if (!how?.crash) await startsSettled(runtime, clock)
      runtime.stop()
      await features.stop()
      cri.close()
    },
  }
}

/** Lowering the score needs CAP_SYS_RESOURCE, which a host that is itself a container may lack. */
function setOomScore(score: number, { logger }: HostedDeps): void {
  try {
    writeFileSync('/proc/self/oom_score_adj', String(score))
  } catch (error) {
    logger.info("Cannot set the kubelet's OOM score", { score, error: messageOf(error) })
  }
}

function startsSettled(runtime: CriRuntime, clock: HostedDeps['clock']): Promise<void> {
  return new Promise((resolve) => {
    const cancel = clock.timer(settleMs, resolve)
    void runtime.startsSettled().then(cancel).then(resolve)
  })
}

/** Returns the mount point of the image file system, or undefined if the runtime does not report it. */
async function imagesDirectory(cri: CriClient): Promise<string | undefined> {
  const usage = await cri.imageFsInfo().catch(() => [])
  return usage[0]?.fsId?.mountpoint
}

/** Accepts a URL such as "unix:///run/containerd/containerd.sock", or a path. */
function socketOf(endpoint: string): string {
  if (endpoint.startsWith('unix://')) return endpoint.slice('unix://'.length)
  if (endpoint.startsWith('/')) return endpoint
  throw new QuorateError('BadEndpoint', `invalid CRI endpoint "${endpoint}": it must be a Unix socket`, {
    remedy: 'Set --container-runtime-endpoint and --image-service-endpoint to URLs such as unix:///run/containerd/containerd.sock.',
  })
}

async function connected(cri: CriClient, endpoint: string, { clock, logger }: HostedDeps) {
  const endMs = clock.monotonic() + scaled(connectTimeoutMs)
  for (let hasLogged = false; ; hasLogged = true) {
    try {
      return { ...(await cri.version()), reported: await reportedDriver(cri) }
    } catch (error) {
      const message = `validate service connection: validate CRI v1 runtime API for endpoint "${endpoint}": ${messageOf(error)}`
      if (clock.monotonic() > endMs) {
        cri.close()
        throw new QuorateError('RuntimeUnavailable', message, { cause: error })
      }
      if (!hasLogged) logger.warn(warning('Waiting for the container runtime to respond', retried), { error: message })
      await clock.sleep(retryMs)
    }
  }
}

/** Returns a false Ready condition if there are errors. As upstream, several errors are listed in brackets. */
function readiness({ runtime, network }: RuntimeHealth): NodeState | undefined {
  const errors = [...runtime, ...(network === undefined ? [] : [network])]
  if (errors.length === 0) return undefined
  const message = aggregateText(errors)
  return { type: 'Ready', status: 'False', reason: 'KubeletNotReady', message }
}

function resolvConfText({ configuration: { resolvConf }, deps, cannotHonor }: CriNodeOptions): string {
  try {
    return readTextFile(deps.resolvePath(resolvConf))
  } catch (error) {
    if (resolvConf === kubeletFields.resolvConf.default)
      deps.logger.warn(warning('Could not read resolv.conf', { changesNoResult: 'the host itself has no name servers to pass on' }), {
        path: resolvConf,
        error: messageOf(error),
      })
    else cannotHonor('resolvConf', `the kubelet cannot read ${resolvConf}: ${messageOf(error)}`)
    return ''
  }
}

function textOf(path: string): string {
  try {
    return readFileSync(path, 'utf8')
  } catch {
    return ''
  }
}

async function runtimeHandler(client: Client, { spec }: Pod): Promise<string> {
  if (!spec?.runtimeClassName) return ''
  return (await client.resource<RuntimeClass>(resources.runtimeClasses).get('', spec.runtimeClassName)).handler
}

/** Only an existing node starts with a limit below 1, which it ignores. */
function parallelPulls(limit: number | undefined): number {
  return limit !== undefined && limit >= 1 ? limit : Number.POSITIVE_INFINITY
}
