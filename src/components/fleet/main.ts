/** `quorate fleet` simulates thousands of kubelets in one process. The nodes come from --nodes and from a file that it reloads. */
import { watchFile, unwatchFile } from 'node:fs'
import type { IpFamily } from '../../api/ip.js'
import { messageOf } from '../../base/errors.js'
import { untilAborted } from '../../base/until-aborted.js'
import type { Client } from '../../client/client.js'
import { type Fleet, leaseWritesMax, startFleet } from '../../kubelet/fleet/fleet.js'
import type { FleetNode } from '../../kubelet/fleet/fleet-node.js'
import {
  type FlagDefinition,
  FlagError,
  type Flags,
  loggingFormatFlag,
  parseFlags,
  verbosityFlag,
} from '../../component-base/flags/flags.js'
import { gitVersion, packageVersion, platformName } from '../../api/version.js'
import type { HostedDeps } from '../../client/hosted.js'
import { type ComponentMain, running } from '../../component-base/components/component.js'
import { connectKubeconfig } from '../../client/kubeconfig/connect.js'
import { permissivePodsFlag } from '../../component-base/flags/own-flags.js'
import { serveKubelet } from '../kubelet/serving.js'
import { tlsLimits } from '../tls-limits.js'
import type { Serving } from '../../apiserver/component-server/serve.js'
import { componentMetrics } from '../../component-base/process-metrics.js'
import { type NodesFile, parseFleetNodes } from '../../kubelet/fleet/nodes-file.js'
import { parseFlagPath, readFlagFile } from '../../component-base/flags/flag-files.js'
import { type DocumentedFlags, usage } from '../../component-base/flags/usage.js'
import { clientCaFiles } from '../../apiserver/http/client-ca-files.js'

const definitions: readonly FlagDefinition[] = [
  { name: 'kubeconfig', type: 'string', help: 'Path to a kubeconfig file. Its user acts for all of the nodes. Required.' },
  { name: 'nodes', type: 'strings', help: 'Comma-separated nodes to simulate, each as NAME or NAME=IP.' },
  {
    name: 'config',
    type: 'string',
    help: 'Path to a YAML or JSON file with a "nodes" list of additional nodes to simulate. The file is reloaded when it changes.',
  },
  { name: 'address', type: 'ip', default: '0.0.0.0', help: 'IP address of the kubelet API, which all of the nodes share.' },
  { name: 'port', type: 'int', default: '10250', help: 'Port of the kubelet API. 0 disables the API.' },
  { name: 'tls-cert-file', type: 'string', help: 'Path to the PEM serving certificate. If not set, one is generated at startup.' },
  { name: 'tls-private-key-file', type: 'string', help: 'Path to the private key for --tls-cert-file.' },
  { name: 'client-ca-file', type: 'string', help: 'Path to the CA certificate that verifies clients of the kubelet API.' },
  { name: 'tls-min-version', type: 'string', help: 'Minimum TLS version of the kubelet API: VersionTLS12 or VersionTLS13.' },
  { name: 'tls-cipher-suites', type: 'strings', help: "Comma-separated TLS 1.2 cipher suites of the kubelet API, by Go's names." },
  { name: 'enable-debugging-handlers', type: 'bool', default: 'true', help: 'Serve logs, exec, attach and port forwarding.' },
  { name: 'start-delay', type: 'duration', default: '100ms', help: 'Time that a simulated container takes to start.' },
  {
    name: 'pod-cidr-wait',
    type: 'duration',
    default: '5s',
    help: "Maximum time that pods on a new node wait for the node's podCIDR. After that, they get addresses from a shared range.",
  },
  {
    name: 'ip-families',
    type: 'strings',
    help: 'Comma-separated IP families (IPv4, IPv6) of the addresses for nodes that have none, with the primary family first. Defaults to IPv4.',
  },
  {
    name: 'kubelet-version',
    type: 'string',
    help: "Version that the nodes report, such as v1.34.0. It must not be newer than the API server's. Defaults to Quorate's version.",
  },
  {
    name: 'allowed-unsafe-sysctls',
    type: 'strings',
    help: 'Comma-separated unsafe sysctls, or patterns that end in *, that pods may set. A node in --config can have its own "allowedUnsafeSysctls".',
  },
  {
    name: 'max-container-restart-period',
    type: 'duration',
    default: '5m',
    help: 'Maximum time that a crashed container waits for its restart, from 1s to 5m.',
  },
  { name: 'node-lease-duration-seconds', type: 'int', default: '40', help: "Duration of each node's Lease, in seconds." },
  { name: 'node-status-report-frequency', type: 'duration', default: '5m', help: 'Time between the reports of an unchanged node status.' },
  { name: 'cluster-domain', type: 'string', default: 'cluster.local', help: "Domain in a pod's fully qualified name." },
  {
    name: 'copy',
    type: 'bool',
    help: 'Start pods without the Secrets, ConfigMaps and sysctl settings that the copied workloads use. "quorate up --from" sets it.',
  },
  permissivePodsFlag,
  verbosityFlag,
  loggingFormatFlag,
]

const table: DocumentedFlags = {
  component: 'fleet',
  description: 'Simulate many nodes in one process. The nodes register with the cluster and report pod status, but run no containers.',
  example: '--kubeconfig=/etc/kubernetes/admin.conf --nodes=sim-1,sim-2,sim-3 --port=0',
  definitions,
  implemented: new Set(definitions.map(({ name }) => name)),
}
/** The authentication and authorization settings that kubeadm gives a kubelet. */
const access = {
  anonymous: false,
  webhookAuthentication: true,
  authorizationMode: 'Webhook' as const,
  authenticationTtlMs: 120_000,
  allowedTtlMs: 300_000,
  deniedTtlMs: 30_000,
}
/** The file is polled, because a file watch stops working when an editor replaces the file. */
const followMs = 500

export const fleet: ComponentMain = {
  name: 'fleet',
  flags: table,
  help: () => usage(table),
  start(argv, deps) {
    const flags = parseFlags(table, argv)
    if (flags.string('kubeconfig') === '')
      throw new FlagError('--kubeconfig is required', 'Specify a kubeconfig file whose user can manage nodes and pods.')
    const given = flags.list('nodes').map(nodeOf)
    const ipFamilies = ipFamiliesFlag(flags)
    checkRestartPeriod(flags)
    checkHeartbeats(flags)
    return running((_fail, stopping) => start(flags, { given, ipFamilies }, deps, stopping))
  },
}

/** As in a KubeletConfiguration, 0 stands for the default. */
function checkRestartPeriod(flags: Flags): void {
  const ms = flags.durationMs('max-container-restart-period')
  if (ms !== 0 && (ms < 1_000 || ms > 300_000))
    throw new FlagError('--max-container-restart-period is out of range', 'Specify a duration from 1s to 5m.')
}

function checkHeartbeats(flags: Flags): void {
  if (flags.int('node-lease-duration-seconds') <= 0) throw new FlagError('--node-lease-duration-seconds must be greater than 0')
  if (flags.durationMs('node-status-report-frequency') <= 0) throw new FlagError('--node-status-report-frequency must be greater than 0')
}

function ipFamiliesFlag(flags: Flags): IpFamily[] | undefined {
  const words = flags.list('ip-families')
  const families = [...new Set(words)].filter((word) => word === 'IPv4' || word === 'IPv6')
  if (families.length < words.length)
    throw new FlagError(`--ip-families: invalid value ${JSON.stringify(words.join(','))}`, 'Specify IPv4, IPv6, or both.')
  return families.length > 0 ? families : undefined
}

async function start(
  flags: Flags,
  { given, ipFamilies }: { readonly given: readonly FleetNode[]; readonly ipFamilies: readonly IpFamily[] | undefined },
  deps: HostedDeps,
  stopping: AbortSignal,
): Promise<{ stop(how?: { crash?: boolean }): Promise<void> }> {
  const { clock, random, logger, resolvePath } = deps
  const client = connectKubeconfig(flags.string('kubeconfig'), deps, { userAgent: 'fleet' })
  const leaseClient = connectKubeconfig(flags.string('kubeconfig'), deps, { userAgent: 'fleet', inFlightMax: leaseWritesMax })
  const file = flags.string('config') && resolvePath(flags.string('config'))
  const listed = file ? readNodes(file, deps) : { nodes: [], kwokNodes: [] }
  const nodes = [...given, ...listed.nodes]
  const port = flags.int('port')
  const running = startFleet({
    client,
    leaseClient,
    clock,
    random,
    logger,
    version: packageVersion,
    nodes,
    kwokNodes: listed.kwokNodes,
    identity: {
      kubeletVersion: flags.string('kubelet-version') || gitVersion,
      architecture: platformName.split('/')[1] ?? '',
      ipFamilies,
      ...(port > 0 ? { port } : {}),
    },
    podCidrWaitMs: flags.durationMs('pod-cidr-wait'),
    startDelayMs: flags.durationMs('start-delay'),
    allowedUnsafeSysctls: flags.list('allowed-unsafe-sysctls'),
    restartMsMax: flags.durationMs('max-container-restart-period') || undefined,
    leaseSeconds: flags.int('node-lease-duration-seconds'),
    reportMs: flags.durationMs('node-status-report-frequency'),
    clusterDomain: flags.string('cluster-domain'),
    permissive: flags.bool(permissivePodsFlag.name),
    copy: flags.bool('copy') ? 'recorded' : undefined,
  })
  const serving = port > 0 ? await serveApi(flags, running, client, deps) : undefined
  if (file) follow(file, given, listed, running, deps)
  const stop = async (how?: { crash?: boolean }): Promise<void> => {
    if (file) unwatchFile(file)
    await serving?.close(how)
    await running.stop()
    await Promise.all([client.close(), leaseClient.close()])
  }
  try {
    await untilAborted(running.ready, stopping)
  } catch (error) {
    await stop({ crash: true })
    throw error
  }
  logger.info('Registered all nodes', { nodes: nodes.length })
  return { stop }
}

function serveApi(flags: Flags, { runtime, workers, keeper }: Fleet, client: Client, deps: HostedDeps): Promise<Serving> {
  const read = (name: string) => readFlagFile(flags, name, deps.resolvePath)
  const [cert, key, clientCa] = [read('tls-cert-file'), read('tls-private-key-file'), read('client-ca-file')]
  return serveKubelet({
    component: 'fleet',
    host: flags.string('address'),
    port: flags.int('port'),
    ipAddresses: [],
    access,
    tls: tlsLimits(flags),
    withoutDebugging: !flags.bool('enable-debugging-handlers'),
    ...(cert && key ? { cert, key } : {}),
    ...(clientCa ? { clientCa } : {}),
    clientCaFiles: clientCaFiles({ users: flags.string('client-ca-file') }, deps.resolvePath),
    client,
    deps,
    runtime,
    workers,
    clock: deps.clock,
    nodes: () => keeper.records(),
    metrics: componentMetrics(),
  })
}

function follow(file: string, given: readonly FleetNode[], first: NodesFile, fleet: Fleet, deps: HostedDeps): void {
  const { logger } = deps
  let halted = first.kwokNodes
  watchFile(file, { interval: followMs }, () => {
    try {
      const listed = readNodes(file, deps)
      const nodes = [...given, ...listed.nodes]
      fleet.setNodes(nodes)
      const uids = new Set(listed.kwokNodes.map(({ uid }) => uid))
      for (const node of halted) if (!uids.has(node.uid)) fleet.setKwokPower({ ...node, state: 'running' })
      halted = listed.kwokNodes
      for (const node of halted) fleet.setKwokPower(node)
      logger.info('Reloaded the list of nodes', { nodes: nodes.length })
    } catch (error) {
      logger.error('Failed to reload the list of nodes, keeping the previous list', { file, error: messageOf(error) })
    }
  })
}

function readNodes(file: string, { logger }: HostedDeps): NodesFile {
  return parseFlagPath('config', file, (text) => parseFleetNodes(text, file, logger))
}

function nodeOf(text: string): FleetNode {
  const [name = '', ip] = text.split('=')
  if (!/^[a-z0-9]([a-z0-9.-]*[a-z0-9])?$/.test(name))
    throw new FlagError(
      `--nodes: invalid node ${JSON.stringify(text)}`,
      'Specify NAME or NAME=IP. A name consists of lowercase letters, digits, hyphens and dots.',
    )
  return { name, ...(ip ? { ip } : {}) }
}
