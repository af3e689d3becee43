/** `quorate network`: the built-in pod network of one node. It runs as root, in its host's network. */
import { existsSync } from 'node:fs'
import { hostname } from 'node:os'
import { isIP } from 'node:net'
import { join } from 'node:path'
import { Health } from '../../apiserver/health.js'
import { type HostPort, splitHostPort } from '../../base/host-port.js'
import { cniConfDirectory } from '../../manifests/host-paths.js'
import { localHost } from '../../network/host/local-host.js'
import { type NetworkOptions, removeNetwork, runNetwork } from '../../network/agent.js'
import { pluginsNeeded } from '../../network/cni/conflist.js'
import { isBackend } from '../../network/routes/plan.js'
import {
  FlagError,
  type FlagDefinition,
  type Flags,
  loggingFormatFlag,
  parseFlags,
  verbosityFlag,
} from '../../component-base/flags/flags.js'
import type { HostedDeps } from '../../client/hosted.js'
import { type ComponentMain, running } from '../../component-base/components/component.js'
import { connectKubeconfig } from '../../client/kubeconfig/connect.js'
import { requestMetrics } from '../../client/client-metrics.js'
import { servePlain } from '../../apiserver/component-server/plain.js'
import { componentMetrics } from '../../component-base/process-metrics.js'
import { type DocumentedFlags, usage } from '../../component-base/flags/usage.js'
import { hostRoot, nodeRuntime } from './node-runtime.js'

const name = 'network'

/** The flag names follow kube-proxy, the kubelet and flannel. */
const definitions: readonly FlagDefinition[] = [
  { name: 'kubeconfig', type: 'string', section: 'network', help: 'Path to a kubeconfig file. Required, except with --cleanup.' },
  { name: 'hostname-override', type: 'string', section: 'network', help: 'Name of this node. Defaults to the host name.' },
  {
    name: 'backend',
    type: 'string',
    default: 'auto',
    section: 'network',
    help: 'How pod traffic reaches other nodes: "host-gw" (direct routes, for nodes on the same link), "vxlan" (an overlay), or "auto" (direct routes where possible, and VXLAN otherwise).',
  },
  { name: 'vxlan-vni', type: 'int', default: '1', section: 'network', help: 'VXLAN network identifier. It must be the same on all nodes.' },
  { name: 'vxlan-port', type: 'int', default: '8472', section: 'network', help: 'UDP port for VXLAN. It must be the same on all nodes.' },
  {
    name: 'mtu',
    type: 'int',
    default: '0',
    section: 'network',
    help: "MTU of pod interfaces, in bytes. 0 means the MTU of the node's uplink minus any VXLAN overhead.",
  },
  {
    name: 'ip-masq',
    type: 'bool',
    default: 'true',
    section: 'network',
    help: "Masquerade pod traffic that leaves the cluster, so that its source is the node's address.",
  },
  { name: 'network-policy', type: 'bool', default: 'true', section: 'network', help: 'Enforce NetworkPolicies.' },
  { name: 'bridge', type: 'string', default: 'cni0', section: 'network', help: "Name of the bridge that this node's pods attach to." },
  {
    name: 'cni-conf-dir',
    type: 'string',
    default: cniConfDirectory,
    section: 'network',
    help: 'Directory to write the CNI configuration to. The container runtime must read it from there.',
  },
  {
    name: 'cni-bin-dir',
    type: 'strings',
    default: '/opt/cni/bin,/usr/lib/cni',
    section: 'network',
    help: 'Comma-separated directories to check for CNI plugins at startup. Missing plugins are logged.',
  },
  {
    name: 'sync-period',
    type: 'duration',
    default: '30s',
    section: 'network',
    help: "Time between periodic checks of the kernel's network configuration.",
  },
  { name: 'cleanup', type: 'bool', default: 'false', section: 'network', help: 'Remove the pod network from this node and exit.' },
  {
    name: 'healthz-bind-address',
    type: 'string',
    default: '127.0.0.1:10264',
    section: 'serving',
    help: 'Address to serve /healthz, /livez, /readyz and /metrics on, as IP:PORT.',
  },
  verbosityFlag,
  loggingFormatFlag,
]

const table: DocumentedFlags = {
  component: name,
  description:
    'Set up the pod network on this node. It writes the CNI configuration, adds routes to the other nodes and enforces NetworkPolicies. Requires root.',
  example: '--kubeconfig=/var/lib/quorate-network/kubeconfig.conf --backend=vxlan',
  definitions,
  implemented: new Set(definitions.map((definition) => definition.name)),
}

export const network: ComponentMain = {
  name,
  flags: table,
  help: () => usage(table),
  start(argv, deps) {
    const flags = parseFlags(table, argv)
    const options = optionsOf(flags, deps)
    if (flags.bool('cleanup')) {
      const done = cleanUp(options, deps)
      return { ready: done, done, stop: () => done.catch(() => undefined) }
    }
    if (flags.string('kubeconfig') === '')
      throw new FlagError(
        '--kubeconfig is required',
        'Specify a kubeconfig file, for example --kubeconfig=/var/lib/quorate-network/kubeconfig.conf.',
      )
    const { host, port } = hostPort('healthz-bind-address', flags.string('healthz-bind-address'))
    return running(async () => {
      const { clock, random, logger } = deps
      logMissingPlugins(flags.list('cni-bin-dir'), deps)
      const metrics = componentMetrics()
      const client = connectKubeconfig(flags.string('kubeconfig'), deps, {
        userAgent: 'quorate-network',
        observe: requestMetrics(metrics, clock),
      })
      const ending = new AbortController()
      const health = new Health()
      const server = await servePlain({ component: name, host, port, flag: 'healthz-bind-address', health, metrics })
      const machine = localHost({ clock })
      const runtime = nodeRuntime(clock, options.leases)
      const agent = runNetwork({ client, clock, random, logger, metrics, host: machine, runtime, network: options, signal: ending.signal })
      health.add({ name: 'network', check: () => agent.check() }, 'healthz', 'readyz')
      return {
        // Leave the network configured, so that pods stay connected while the agent is replaced.
        async stop(how) {
          ending.abort()
          if (!how?.crash) await agent.stopped()
          await Promise.all([server.close(), client.close()])
        },
      }
    })
  },
}

function optionsOf(flags: Flags, { hostname: machine = hostname(), resolvePath }: HostedDeps): NetworkOptions {
  const backend = flags.string('backend')
  if (!isBackend(backend)) throw new FlagError(`--backend: unknown backend ${JSON.stringify(backend)}: must be auto, host-gw or vxlan`)
  const within = (flag: string, least: number, most: number) => {
    const value = flags.int(flag)
    if (value < least || value > most) throw new FlagError(`--${flag}: invalid value ${value}: must be between ${least} and ${most}`)
    return value
  }
  // IPv6 requires an MTU of at least 1280 (RFC 8200).
  const mtu = flags.int('mtu') === 0 ? 0 : within('mtu', 1280, 65_535)
  const bridge = flags.string('bridge')
  if (!/^[A-Za-z0-9_.-]{1,15}$/.test(bridge))
    throw new FlagError(
      `--bridge: invalid interface name ${JSON.stringify(bridge)}`,
      'Use up to 15 letters, digits, dots, hyphens and underscores.',
    )
  return {
    nodeName: (flags.string('hostname-override') || machine).trim().toLowerCase(),
    backend,
    mtu,
    bridge,
    vxlan: { id: within('vxlan-vni', 1, 2 ** 24 - 1), port: within('vxlan-port', 1, 65_535) },
    leases: '/run/quorate-network/leases',
    cniConfDir: resolvePath(flags.string('cni-conf-dir')),
    masquerade: flags.bool('ip-masq'),
    policies: flags.bool('network-policy'),
    syncPeriodMs: flags.durationMs('sync-period'),
  }
}

async function cleanUp(options: NetworkOptions, { clock, logger }: HostedDeps): Promise<void> {
  await removeNetwork({ host: localHost({ clock }), network: options, logger })
  logger.info('Removed the pod network from this node')
}

function logMissingPlugins(dirs: readonly string[], { resolvePath, logger }: HostedDeps): void {
  // A container from an image sees the plugins only through the host's root.
  const visible = dirs.map(resolvePath).flatMap((dir) => [dir, join(hostRoot, dir)])
  const missing = pluginsNeeded.filter((plugin) => !visible.some((dir) => existsSync(join(dir, plugin))))
  if (missing.length > 0)
    logger.error('CNI plugins are missing, so pods cannot join the network', { missing: missing.join(','), dirs: dirs.join(',') })
}

function hostPort(flag: string, text: string): HostPort {
  const address = splitHostPort(text)
  // splitHostPort also accepts an IPv6 address without brackets.
  if (!address || isIP(address.host) === 0 || !/^(\[.+\]|[\d.]+):\d{1,5}$/.test(text))
    throw new FlagError(`--${flag}: invalid address ${JSON.stringify(text)}`, 'Write the address as IP:PORT, for example 127.0.0.1:10264.')
  return address
}
