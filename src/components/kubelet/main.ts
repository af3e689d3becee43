/**
 * Starts `quorate kubelet`. With a CRI runtime, all pods run in it, including those whose `quorate/NAME` images name Quorate's components.
 * The exception is a static pod without the annotation `quorate.dev/run-as`, as on a compact node, which runs in this process.
 * Without a CRI runtime, static pods of those components run in this process, and other pods run as host processes (the endpoint `process:`) or are simulated.
 */
import { mkdirSync } from 'node:fs'
import { hostname, uptime } from 'node:os'
import { certificateFiles } from '../../apiserver/http/certificate-files.js'
import type { Metrics } from '../../base/metrics.js'
import type { RunningComponent } from '../../base/component.js'
import type { Container, Pod } from '../../api/types/core-v1.js'
import type { Client } from '../../client/client.js'
import { ManifestDirectory } from '../../kubelet/files/manifest-directory.js'
import { nodeIpsOf } from '../../kubelet/host/node-ips.js'
import { type Kubelet, startKubelet } from '../../kubelet/kubelet.js'
import { runAsAnnotation } from '../../api/well-known.js'
import { KubeletMetrics } from '../../kubelet/metrics/kubelet-metrics.js'
import type { ProbeMetrics } from '../../kubelet/metrics/probe-metrics.js'
import { statusOfNode } from '../../kubelet/nodes/node-object.js'
import { simulatedResources } from '../../kubelet/nodes/simulated-resources.js'
import { isStaticPod } from '../../kubelet/pods/source.js'
import { containerProbe } from '../../kubelet/runtimes/cri/container-probe.js'
import { isNativePod, NativeRuntime } from '../../kubelet/runtimes/native/native-runtime.js'
import { networkProbe } from '../../kubelet/runtimes/native/network-probe.js'
import type { Program } from '../../kubelet/runtimes/native/program.js'
import { MixedRuntime } from '../../kubelet/runtimes/mixed-runtime.js'
import { namespacedSysctls, sysctlFailure } from '../../kubelet/pods/sysctls.js'
import { SimRuntime } from '../../kubelet/runtimes/sim/sim-runtime.js'
import type { KubeletServerOptions } from '../../kubelet/server/kubelet-server.js'
import { silentLogger } from '../../base/logger.js'
import { featuresOf } from '../../component-base/features/feature-gates.js'
import { FlagError, type Flags, parseFlags } from '../../component-base/flags/flags.js'
import { packageVersion, versionLine } from '../../api/version.js'
import type { HostedDeps } from '../../client/hosted.js'
import { type ComponentMain, running } from '../../component-base/components/component.js'
import { bootstrapKubelet } from '../../kubelet/certificates/bootstrap.js'
import { connectKubelet, type KubeletUser } from '../../kubelet/certificates/connect.js'
import { keyAlgorithmOf } from '../../kubelet/certificates/key-algorithm.js'
import { type KubeletCertificates, kubeletCertificates } from '../../kubelet/certificates/kubelet-certificates.js'
import { type KubeletConfig, readKubeletConfig } from './config.js'
import type { OtherRuntime } from '../../kubelet/host/other-runtime.js'
import { describeHost } from '../../kubelet/host/describe-host.js'
import { serveHealthz } from '../../kubelet/server/healthz.js'
import { selfSignedPair } from './self-signed.js'
import { serveKubelet } from './serving.js'
import type { ProcessNodeOptions } from '../../kubelet/host/process-node.js'
import { requestMetrics } from '../../client/client-metrics.js'
import { assertPortFree, type Serving } from '../../apiserver/component-server/serve.js'
import { labelsOf } from './node-labels.js'
import { sweepRegularly } from '../../kubelet/host/sweep.js'
import { guardProcess } from '../../kubelet/runtimes/native/guard-process.js'
import { prepareCodeCaches } from '../../component-base/code-caches.js'
import { containerComponents, programOf } from '../../component-base/components/programs.js'
import { permissivePodsFlag, compactNodeFlag } from '../../component-base/flags/own-flags.js'
import { switchedGates, table } from './flags.js'
import { componentMetrics } from '../../component-base/process-metrics.js'
import { readFlagPath } from '../../component-base/flags/flag-files.js'
import { usage } from '../../component-base/flags/usage.js'
import { changesResult, type IgnoredSetting, logTolerated } from '../../component-base/ignored/ignored-settings.js'
import { supportedTlsLimits, tlsLimits } from '../tls-limits.js'
import { flagDocuments } from './config-sources.js'
import { ignoredKubeletFlags } from './ignored-fields.js'
import { withoutEarlierGates } from './earlier-gate-flags.js'
import { withCurrentFlags } from './earlier-manifests.js'
import { unmetConditions } from './host-conditions.js'
import { type SettingsGuard, settingsGuard } from './settings-guard.js'
import { withPrefix } from './with-prefix.js'
import { SharedEvents } from '../../client/shared-events.js'
import type { ControlServer } from '../../base/node/control-socket.js'
import { compactControlSocket } from '../../manifests/host-paths.js'
import { deferredEtcd } from '../etcd/deferred.js'
import { renewAddonTokens } from './addon-tokens.js'
import { placeOnCompactNode } from './compact-placement.js'
import { serveCompactControl } from './compact-control.js'
import type { KubeletControl } from './control.js'
import { clientCaFiles } from '../../apiserver/http/client-ca-files.js'

/** A running kubelet, with operations for the process that hosts it. */
export type KubeletComponent = RunningComponent & KubeletControl & StagedStop

export const kubelet: ComponentMain = {
  name: 'kubelet',
  version: versionLine,
  flags: table,
  flagChecks: [
    (flags) => featuresOf(flags, { component: 'kubelet', switched: switchedGates, logger: silentLogger }),
    labelsOf,
    tlsLimits,
    (flags) => flagDocuments(flags, table.definitions),
  ],
  ignoredFlags: ignoredKubeletFlags,
  help: () => usage(table),
  start: startKubeletComponent,
}

function staticPodsOf(kubelet: Kubelet | undefined): Pod[] {
  const records = [...(kubelet?.workers.records() ?? [])].filter(({ isStatic }) => isStatic)
  return records.map(({ pod, apiPod, status }) => {
    const known = status ?? apiPod?.status
    return { metadata: pod.metadata, ...(known ? { status: known } : {}) }
  })
}

interface Parts {
  readonly kubelet: Kubelet
  readonly runtime: NativeRuntime
  readonly manifests: ManifestDirectory
}

interface StagedStop {
  /** Does the first part of a graceful stop, so that the API servers of other nodes still have their quorum. */
  stopExceptEtcd(): Promise<void>
}

/** The settings that only the process of a local cluster's node provides. */
export interface KubeletDeps extends HostedDeps {
  /** The version that the node reports instead of Quorate's. */
  readonly kubeletVersion?: string | undefined
  /** True for a node without a host of its own. `up` checked its settings when it created the cluster. */
  readonly isLocalNode?: boolean
  /** Returns the client for the Jobs and Helm releases that decide how a simulated pod ends. A kubelet may not read those. */
  readonly simulationClient?: () => Client
  /** Returns the program of a native image that is not one of Quorate's components. */
  readonly otherProgram?: ((name: string, container: Container) => Program | undefined) | undefined
}

export function startKubeletComponent(argv: readonly string[], deps: KubeletDeps): KubeletComponent {
  const { words, earlierGates } = withoutEarlierGates(argv)
  const flags = withPrefix('failed to parse kubelet flag', () => parseFlags(table, words))
  if (flags.string('kubeconfig') === '')
    throw new FlagError(
      '--kubeconfig is required: standalone mode is not implemented',
      'Specify a kubeconfig file, for example --kubeconfig=/etc/kubernetes/kubelet.conf.',
    )
  const hosted = flags.bool(compactNodeFlag.name) ? { ...deps, sharedEvents: new SharedEvents() } : deps
  let parts: (Parts & StagedStop) | undefined
  const component = running(async (fail, signal) => {
    const started = await start(flags, earlierGates, hosted, { fail, signal })
    parts = started
    return started
  })
  return { ...component, ...controlOf(() => parts), stopExceptEtcd: async () => parts?.stopExceptEtcd() }
}

/** `started` returns undefined until the kubelet has started. */
function controlOf(started: () => Parts | undefined): KubeletControl {
  return {
    crashComponent(name) {
      const runtime = started()?.runtime
      const found = [...(runtime?.pods() ?? [])].find(({ containers }) => containers.some((container) => container.name === name))
      return found !== undefined && (runtime?.crash(found.namespace, found.name, name) ?? false)
    },
    manifestErrors: () => started()?.manifests.errors ?? new Map(),
    staticPods: () => staticPodsOf(started()?.kubelet),
  }
}

/** Starts TLS bootstrapping. Returns undefined if it is not configured or the kubelet already has credentials. */
function bootstrap(flags: Flags, { configuration }: KubeletConfig, deps: HostedDeps, signal: AbortSignal): Promise<void> | undefined {
  const bootstrapKubeconfig = flags.string('bootstrap-kubeconfig')
  const algorithm = configuration.rotateCertificates ? keyAlgorithmOf(configuration.clientCertificateKeyAlgorithm) : undefined
  return bootstrapKubeconfig === '' ? undefined : bootstrapKubelet({ ...userOf(flags, deps), bootstrapKubeconfig, algorithm }, deps, signal)
}

function userOf(flags: Flags, deps: HostedDeps): KubeletUser {
  return { kubeconfig: flags.string('kubeconfig'), certDir: flags.string('cert-dir'), nodeName: nodeNameOf(flags, deps) }
}

function nodeNameOf(flags: Flags, deps: HostedDeps): string {
  return flags.string('hostname-override') || (deps.hostname ?? hostname()).toLowerCase()
}

interface Life {
  /** Stops the kubelet with a fatal error after it has started. */
  fail(error: Error): void
  readonly signal: AbortSignal
}

async function start(
  flags: Flags,
  earlierGates: readonly IgnoredSetting[],
  deps: KubeletDeps,
  { fail, signal }: Life,
): Promise<Parts & StagedStop & { stop(how?: { crash?: boolean }): Promise<void> }> {
  const { clock, random, logger, resolvePath } = deps
  // Unlike the fields of a file, the flags must name only supported TLS settings.
  tlsLimits(flags)
  const config = readKubeletConfig(flags, deps)
  const gates = featuresOf(flags, { component: 'kubelet', switched: switchedGates, logger, configured: config.configuration.featureGates })
  const rootDir = resolvePath(flags.string('root-dir'))
  const guard: SettingsGuard = deps.isLocalNode
    ? (ignored) => logTolerated(logger, ignored)
    : settingsGuard({ rootDir, certDir: resolvePath(flags.string('cert-dir')), logger })
  guard([...config.ignored, ...earlierGates, ...(deps.isLocalNode ? [] : unmetConditions(config.hostConditions))])
  const hasServer = config.configuration.enableServer && config.port > 0
  // Check the port first, because another kubelet may be running this node's pods.
  if (hasServer) await assertPortFree({ component: 'kubelet', host: config.address, port: config.port })
  const granted = bootstrap(flags, config, deps, signal)
  // As upstream, static pods do not wait for the certificate if rotation is on, because one of them may be its signer.
  if (config.configuration.rotateCertificates) granted?.catch(fail)
  else await granted
  const metrics = componentMetrics()
  const hasMachine = config.runtimeEndpoint !== undefined && config.runtimeEndpoint !== 'process:'
  const counted = new KubeletMetrics(metrics, clock, hasMachine ? clock.now() - uptime() * 1_000 : undefined)
  const { client, credentials } = connectKubelet({ ...userOf(flags, deps), observe: requestMetrics(metrics, clock) }, deps, granted)
  const isCompact = flags.bool(compactNodeFlag.name)
  const runtime = new NativeRuntime({
    clock,
    random,
    logger,
    version: packageVersion,
    logsDir: resolvePath('/var/log/pods'),
    localPorts: deps.localPorts,
    program(name, { container }) {
      const other = isCompact && name === 'etcd-host' ? deferredEtcd(deps) : deps.otherProgram?.(name, container)
      return other ? Promise.resolve(other) : programOf(name, deps)
    },
  })
  const release = guardProcess(runtime, deps)
  const host = describeHost({
    name: flags.string('hostname-override'),
    ips: nodeIpsOf(flags.list('node-ip')),
    labels: labelsOf(flags),
    taints: config.taints,
    maxPods: config.maxPods,
    port: config.port,
    providerId: config.providerId,
    runtimeVersion: `${runtime.name}://${packageVersion}`,
    kubeletVersion: deps.kubeletVersion,
  })
  const description = hasMachine ? host : { ...host, ...simulatedResources(host.capacity, config.reservations) }
  const probes = networkProbe({ route: deps.route, hosted: deps.hostedHealth?.find })
  // Until the kubeconfig exists, use the bootstrap kubeconfig, which names the same server.
  const kubeconfig = resolvePath(flags.string(granted ? 'bootstrap-kubeconfig' : 'kubeconfig'))
  if (hasMachine && !isCompact) prepareCodeCaches(containerComponents())
  const real = await otherRuntime(config.runtimeEndpoint, {
    configuration: config.configuration,
    rootDir,
    description,
    client,
    deps,
    kubeconfig,
    metrics,
    starts: counted.starts,
    cannotHonor: (setting, reason) => guard([{ setting, reason, impact: changesResult }]),
  })
  const node = { ...(real?.node ?? description), gatedFeatures: switchedGates.filter(gates.isEnabled) }
  const features = real?.features
  const { clusterDomain } = config.configuration
  const permissive = flags.bool(permissivePodsFlag.name)
  const simulation = real
    ? undefined
    : new SimRuntime({ clock, version: packageVersion, clusterDomain, permissive, connect: deps.simulationClient })
  const inProcess = hasMachine ? isUnmarkedControlPlane : real ? isNativeOnHost : isStaticComponent
  const allowedSysctls = permissive ? namespacedSysctls : config.configuration.allowedUnsafeSysctls
  const mixed = new MixedRuntime(runtime, real?.runtime ?? (simulation as SimRuntime), inProcess)
  const probe = containerProbe({ clock, runtime: mixed, network: (target) => probes.probe(target) })
  const kubelet = startKubelet({
    clock,
    random,
    logger,
    client,
    runtime: mixed,
    node,
    probe,
    metrics: counted,
    registerNode: config.registerNode,
    leaseSeconds: config.configuration.nodeLeaseDurationSeconds,
    reportMs: config.reportMs,
    restartMsMax: config.configuration.crashLoopBackOff.maxContainerRestartPeriod,
    ...(simulation ? { simulation: { isSimulated: (pod: Pod) => !inProcess(pod), permissive } } : {}),
    admissionCheck: (pod: Pod) => (features ? features.admissionCheck(pod) : simulation && sysctlFailure(pod, allowedSysctls)),
    ...(features
      ? {
          claims: features.claims,
          csiNode: features.csiNode,
          devices: (pod: Pod, container: Container) => [
            ...features.devices.healthOf(pod.metadata.uid ?? '', container.name),
            ...features.claims.healthOf(pod, container),
          ],
        }
      : {}),
  })
  real?.start(kubelet, mixed)
  // Start the static pods first, because the servers below may depend on one of them.
  const manifests = followManifests(config, { nodeName: node.name, isCompact }, kubelet, deps)
  const stopSweeping = real ? sweepRegularly(real, kubelet, deps) : () => undefined
  const certificates = kubeletCertificates({
    deps,
    client,
    configuration: config.configuration,
    ...credentials,
    nodeName: node.name,
    addresses: () => kubelet.node.node?.status?.addresses ?? statusOfNode(node, undefined, clock.now()).addresses ?? [],
  })
  const nodeUid = () => kubelet.node.node?.metadata.uid
  const addonTokens = isCompact ? renewAddonTokens({ client, clock, logger, resolvePath, nodeName: node.name, nodeUid }) : undefined
  const servers: { close(how?: { crash?: boolean }): Promise<void> }[] = []
  const stopKubelet = async (how?: { crash?: boolean }): Promise<void> => {
    manifests.stop()
    certificates.stop()
    addonTokens?.stop()
    for (const server of servers) await server.close(how)
    stopSweeping()
    await kubelet.stop()
    probes.close()
  }
  let stopped: Promise<void> | undefined
  const stopExceptEtcd = async (): Promise<void> => {
    stopped ??= stopKubelet()
    await stopped
    await runtime.stopAll({ except: 'etcd' })
  }
  const prepareShutdown = async (): Promise<void> => {
    await stopExceptEtcd()
    await real?.killDns?.()
  }
  let control: ControlServer | undefined
  const stop = async (how?: { crash?: boolean }) => {
    await control?.close()
    stopped ??= stopKubelet(how)
    await stopped
    await runtime.stopAll(how)
    simulation?.stop()
    await real?.stop(how)
    await client.close()
    release()
  }
  try {
    const measured = features?.measured
    gates.measure(metrics)
    certificates.measure(metrics)
    metrics.gauge('kubelet_node_name', 'Name of the node, in the "node" label. The value is always 1.', ['node']).set([node.name], 1)
    const { certDir } = credentials
    const served = { kubelet, runtime: mixed, client, deps, measured, certificates, certDir, metrics, probes: counted.probes }
    const api = hasServer ? await serveApi(flags, config, served) : undefined
    if (api) servers.push(api)
    certificates.start(api)
    if (hasMachine) servers.push(await (await import('../../kubelet/host/pods-api.js')).servePodsApi(rootDir, kubelet))
    if (addonTokens) {
      const socket = resolvePath(compactControlSocket)
      control = await serveCompactControl({
        socket,
        kubelet: controlOf(() => ({ kubelet, runtime, manifests })),
        clock,
        renewTokens: addonTokens.renew,
        prepareShutdown,
        fail,
      })
    }
    if (config.healthzPort > 0) servers.push(await serveHealthz(config.healthzBindAddress, config.healthzPort))
  } catch (error) {
    await stop()
    throw error
  }
  return { kubelet, runtime, manifests, stop, stopExceptEtcd }
}

/** The runtimes are loaded on demand, so that a simulated node holds neither. */
async function otherRuntime(endpoint: string | undefined, options: ProcessNodeOptions): Promise<OtherRuntime | undefined> {
  if (endpoint === undefined) return undefined
  if (endpoint === 'process:') return (await import('../../kubelet/host/process-node.js')).openProcessNode(options)
  const components = containerComponents()
  return (await import('../../kubelet/host/cri-node.js')).openCriNode({ ...options, endpoint, components })
}

/** A component in this process has the kubelet's files and credentials, so a pod from the API never runs there. */
function isStaticComponent(pod: Pod): boolean {
  return isStaticPod(pod) && isNativePod(pod)
}

/**
 * Matches the control plane: hostNetwork static pods, which start before the API exists. Other pods need volumes and environment variables
 * from the API, so they use the node's runtime.
 */
function isNativeOnHost(pod: Pod): boolean {
  return isStaticComponent(pod) && pod.spec?.hostNetwork === true
}

/** The manifests of compact nodes have no annotation. Nor do those of earlier releases, which may lack the mounts for a container. */
function isUnmarkedControlPlane(pod: Pod): boolean {
  return isNativeOnHost(pod) && pod.metadata.annotations?.[runAsAnnotation] !== 'container'
}

interface Served {
  readonly kubelet: Kubelet
  readonly runtime: MixedRuntime
  readonly client: Client
  readonly deps: HostedDeps
  readonly measured: KubeletServerOptions['measured']
  readonly certificates: KubeletCertificates
  readonly certDir: string
  readonly metrics: Metrics
  readonly probes: ProbeMetrics
}

async function serveApi(
  flags: Flags,
  config: KubeletConfig,
  { kubelet, runtime, client, deps, measured, certificates, certDir, metrics, probes }: Served,
): Promise<Serving> {
  const read = (flag: string, file: string) => (file === '' ? undefined : readFlagPath(flag, deps.resolvePath(file)))
  const [cert, key] = [read('tls-cert-file', config.tlsCertFile), read('tls-private-key-file', config.tlsPrivateKeyFile)]
  const clientCa = withPrefix(`unable to load client CA file ${config.clientCaFile}`, () => read('client-ca-file', config.clientCaFile))
  const { tlsMinVersion, tlsCipherSuites, enableDebuggingHandlers } = config.configuration
  const { name: nodeName, ips: ipAddresses } = kubelet.node.description
  const algorithm = keyAlgorithmOf(config.configuration.serverCertificateKeyAlgorithm)
  // With serverTLSBootstrap, a self-signed certificate is used only until the cluster issues one, so it is not stored.
  const ownPair = () =>
    config.configuration.serverTLSBootstrap ? certificates.serving : selfSignedPair({ certDir, nodeName, ipAddresses, algorithm }, deps)
  return serveKubelet({
    component: 'kubelet',
    host: config.address,
    port: config.port,
    ipAddresses,
    access: config,
    ...(cert && key ? { cert, key } : await ownPair()),
    certificateFiles: certificateFiles(config.tlsCertFile, config.tlsPrivateKeyFile, deps.resolvePath),
    flags: flags.printed(),
    metrics,
    probes,
    ...(clientCa ? { clientCa } : {}),
    clientCaFiles: clientCaFiles({ users: config.clientCaFile }, deps.resolvePath),
    client,
    deps,
    runtime,
    clock: deps.clock,
    workers: kubelet.workers,
    nodes: () => [kubelet.node],
    ...(measured ? { measured } : {}),
    ...(measured && config.configuration.enableSystemLogHandler ? { systemLogs: '/var/log' } : {}),
    tls: supportedTlsLimits(tlsMinVersion, tlsCipherSuites),
    ...(enableDebuggingHandlers ? { configz: () => ({ kubeletconfig: config.document }) } : { withoutDebugging: true }),
  })
}

function followManifests(
  { staticPodPath, fileCheckMs }: KubeletConfig,
  { nodeName, isCompact }: { nodeName: string; isCompact: boolean },
  kubelet: Kubelet,
  deps: HostedDeps,
): ManifestDirectory {
  const { clock, logger, resolvePath } = deps
  const directory = resolvePath(staticPodPath || '/etc/kubernetes/manifests')
  // A worker gets its first manifests after the kubelet has started, and a missing directory cannot be watched.
  if (isCompact) mkdirSync(directory, { recursive: true, mode: 0o700 })
  const manifests = new ManifestDirectory({
    clock,
    logger,
    nodeName,
    directory,
    rescanMs: fileCheckMs,
    adapt: (pod, file) => withCurrentFlags(isCompact ? placeOnCompactNode(pod, file, logger) : pod, logger),
    onPods: (pods) => kubelet.setStaticPods(pods),
  })
  if (staticPodPath !== '') manifests.start()
  return manifests
}
