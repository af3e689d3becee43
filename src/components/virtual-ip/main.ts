/** `quorate virtual-ip`: the address of all API servers, on one control plane at a time. It runs as root, in its host's network. */
import { hostname } from 'node:os'
import { parseIp } from '../../api/ip.js'
import { readTextFile } from '../../base/node/text-file.js'
import { followApiServers } from '../../lb/api-servers/follow.js'
import type { Backend } from '../../lb/balancer.js'
import { isAnyReady, readyzCheck } from '../../lb/readyz.js'
import { linkAddress, linkFor } from '../../lb/virtual-ip/address.js'
import { holdVirtualIp } from '../../lb/virtual-ip/virtual-ip.js'
import { localHost } from '../../network/host/local-host.js'
import { FlagError, type FlagDefinition, type Flags, type FlagTable, parseFlags, usage } from '../../node/flags/flags.js'
import type { HostedDeps } from '../../client/hosted.js'
import { type ComponentMain, running } from '../../node/components/component.js'
import { connectKubeconfig } from '../../client/kubeconfig/connect.js'

const name = 'virtual-ip'

const definitions: readonly FlagDefinition[] = [
  { name: 'address', type: 'string', section: name, help: 'The IPv4 address, one of the network that the control planes share.' },
  { name: 'kubeconfig', type: 'string', section: name, help: "How to reach this machine's own API server." },
  { name: 'ca-file', type: 'string', section: name, help: "The authority of the API servers' certificates." },
  { name: 'hostname-override', type: 'string', section: name, help: "The node's name, where it is not the machine's." },
  {
    name: 'leader-elect-lease-duration',
    type: 'duration',
    default: '3s',
    section: name,
    help: 'How long others wait for a holder that does not renew.',
  },
  {
    name: 'leader-elect-renew-deadline',
    type: 'duration',
    default: '2s',
    section: name,
    help: 'After so long without a renewal the holder gives the address up.',
  },
  { name: 'leader-elect-retry-period', type: 'duration', default: '500ms', section: name, help: 'Between renewals.' },
  { name: 'v', type: 'int', default: '0', section: 'logging' },
]

const table: FlagTable = { component: name, definitions, implemented: new Set(definitions.map((definition) => definition.name)) }
const readyTimeoutMs = 1_000

export const virtualIp: ComponentMain = {
  name,
  help: () => usage(table, 'Holds one address for all API servers on one control plane at a time.'),
  start(argv, deps) {
    const flags = parseFlags(table, argv)
    const address = flags.string('address')
    if (parseIp(address)?.family !== 'IPv4') throw new FlagError(`--address: ${JSON.stringify(address)} is no IPv4 address`)
    if (flags.string('kubeconfig') === '') throw new FlagError('--kubeconfig must be specified')
    return running(() => start(address, flags, deps))
  },
}

async function start(address: string, flags: Flags, deps: HostedDeps): Promise<{ stop(how?: { crash?: boolean }): Promise<void> }> {
  const { clock, random, logger, resolvePath } = deps
  const machine = localHost({ clock })
  const link = await linkFor(address, machine.run)
  const connect = () => connectKubeconfig(flags.string('kubeconfig'), deps, { userAgent: 'quorate-virtual-ip' })
  const client = connect()
  const ending = new AbortController()
  let servers: readonly Backend[] = []
  void followApiServers({ connect, clock, logger, signal: ending.signal, onServers: (found) => (servers = found) })
  const check = readyzCheck(readTextFile(resolvePath(flags.string('ca-file'))))
  const held = holdVirtualIp({
    clock,
    random,
    logger,
    client,
    address: linkAddress(address, link, machine.run),
    identity: flags.string('hostname-override') || (deps.hostname ?? hostname()).toLowerCase(),
    leaseDurationMs: flags.durationMs('leader-elect-lease-duration'),
    renewDeadlineMs: flags.durationMs('leader-elect-renew-deadline'),
    retryPeriodMs: flags.durationMs('leader-elect-retry-period'),
    isAnyReady: () => isAnyReady(servers, check, readyTimeoutMs),
  })
  return {
    async stop(how) {
      ending.abort(new Error('stopped'))
      await held.stop(how)
      await client.close()
    },
  }
}
