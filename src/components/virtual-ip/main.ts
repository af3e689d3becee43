/** `quorate virtual-ip` keeps the API servers' virtual IP on one control plane node at a time. It runs as root in the host network. */
import { readFileSync } from 'node:fs'
import { hostname } from 'node:os'
import { parseIp } from '../../api/ip.js'
import { followApiServers } from '../../lb/api-servers/follow.js'
import type { Backend } from '../../lb/balancer.js'
import { linkAddress, linkFor } from '../../lb/virtual-ip/address.js'
import { type ArpHost, sendDatagrams } from '../../lb/virtual-ip/arp.js'
import { holdVirtualIp } from '../../lb/virtual-ip/virtual-ip.js'
import { localHost } from '../../network/host/local-host.js'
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
import { readFlagPath } from '../../component-base/flags/flag-files.js'
import { type DocumentedFlags, usage } from '../../component-base/flags/usage.js'
import { scaledElection } from '../candidate.js'
import { apiServerChecks } from './checks.js'

const name = 'virtual-ip'

const definitions: readonly FlagDefinition[] = [
  {
    name: 'address',
    type: 'string',
    section: 'virtual IP',
    help: 'The virtual IP: an unused IPv4 address in the network that the control plane nodes share. Required.',
  },
  {
    name: 'kubeconfig',
    type: 'string',
    section: 'virtual IP',
    help: "Path to a kubeconfig file that points to this node's own API server. Required.",
  },
  {
    name: 'ca-file',
    type: 'string',
    section: 'virtual IP',
    help: 'Path to the CA certificate that verifies the API servers when this node checks that they accept new clients. Required.',
  },
  { name: 'hostname-override', type: 'string', section: 'virtual IP', help: 'Name of this node. Defaults to the host name.' },
  {
    name: 'leader-elect-lease-duration',
    type: 'duration',
    default: '3s',
    section: 'virtual IP',
    help: 'Time that other nodes wait for a sign of life from the holder before they take over. They wait half as long if its host is down.',
  },
  {
    name: 'leader-elect-renew-deadline',
    type: 'duration',
    default: '2s',
    section: 'virtual IP',
    help: 'Timeout of a request for the Lease. The holder keeps the address if a request fails.',
  },
  {
    name: 'leader-elect-retry-period',
    type: 'duration',
    default: '500ms',
    section: 'virtual IP',
    help: 'Time between checks of the holder, and between renewals of the Lease.',
  },
  {
    name: 'slow-when-alone',
    type: 'bool',
    section: 'virtual IP',
    help: 'Has no effect. The only control plane node of a cluster always checks less often.',
  },
  verbosityFlag,
  loggingFormatFlag,
]

const table: DocumentedFlags = {
  component: name,
  description:
    'Keep a virtual IP for the API servers on one control plane node at a time. Run it as root on each control plane node. The address moves to a node whose API server responds, even while the API accepts no writes.',
  example: '--address=192.0.2.100 --kubeconfig=/etc/kubernetes/controller-manager.conf --ca-file=/etc/kubernetes/pki/ca.crt',
  definitions,
  implemented: new Set(definitions.map((definition) => definition.name)),
}

export const virtualIp: ComponentMain = {
  name,
  flags: table,
  help: () => usage(table),
  start(argv, deps) {
    const flags = parseFlags(table, argv)
    const address = flags.string('address')
    if (parseIp(address)?.family !== 'IPv4')
      throw new FlagError(
        `--address: invalid IPv4 address ${JSON.stringify(address)}`,
        "Specify an unused address in the control plane nodes' network.",
      )
    if (flags.string('kubeconfig') === '')
      throw new FlagError('--kubeconfig is required', "Specify a kubeconfig file that points to this node's API server.")
    const retryPeriodMs = flags.durationMs('leader-elect-retry-period')
    if (retryPeriodMs <= 0 || flags.durationMs('leader-elect-lease-duration') <= retryPeriodMs)
      throw new FlagError('invalid --leader-elect-retry-period: must be positive and less than --leader-elect-lease-duration')
    return running(() => start(address, flags, deps))
  },
}

async function start(address: string, flags: Flags, deps: HostedDeps): Promise<{ stop(how?: { crash?: boolean }): Promise<void> }> {
  const { clock, random, logger, resolvePath } = deps
  const host: ArpHost = { run: localHost({ clock }).run, read: (path) => readFileSync(path, 'latin1'), resolve: sendDatagrams }
  const link = await linkFor(address, host)
  const connect = () => connectKubeconfig(flags.string('kubeconfig'), deps, { userAgent: 'quorate-virtual-ip' })
  const client = connect()
  const ending = new AbortController()
  let servers: readonly Backend[] = []
  void followApiServers({ connect, clock, logger, signal: ending.signal, onServers: (found) => (servers = found) })
  const readCa = () => readFlagPath('ca-file', resolvePath(flags.string('ca-file'))).toString()
  const { checks, newClientChecks, close } = apiServerChecks(
    { address, readCa, kubeconfig: flags.string('kubeconfig'), servers: () => servers },
    deps,
  )
  const held = holdVirtualIp({
    clock,
    random,
    logger,
    client,
    address: linkAddress(address, link, host, deps),
    checks,
    newClientChecks,
    identity: flags.string('hostname-override') || (deps.hostname ?? hostname()).toLowerCase(),
    ...scaledElection({
      leaseDurationMs: flags.durationMs('leader-elect-lease-duration'),
      renewDeadlineMs: flags.durationMs('leader-elect-renew-deadline'),
      retryPeriodMs: flags.durationMs('leader-elect-retry-period'),
    }),
    isAlone: () => servers.length === 1,
  })
  return {
    async stop(how) {
      ending.abort(new Error('stopped'))
      await held.stop(how)
      await Promise.all([client.close(), close()])
    },
  }
}
