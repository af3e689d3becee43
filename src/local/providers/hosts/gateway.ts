/**
 * The gateway connects a lab's network with this machine without changing the machine's links, routes or firewall. Its outer half runs
 * in the machine's network and its inner half in the lab's. They exchange connections through Unix sockets: API requests and
 * connections to Services go in, and image pulls go out. Other outbound traffic uses slirp4netns.
 */
import { spawnSync } from 'node:child_process'
import { connect, type Socket } from 'node:net'
import type { ComponentDeps, RunningComponent } from '../../../base/component.js'
import { QuorateError } from '../../../base/errors.js'
import type { Logger } from '../../../base/logger.js'
import { type BoundChild, spawnBound } from '../../../base/node/bound-child.js'
import type { LossyWrite } from '../../../base/node/log-writer.js'
import { running } from '../../../component-base/components/component.js'
import { type ProxySettings, serveHttpsProxy } from '../../linux/container-host/https-proxy.js'
import { join, type Relay, relay, serveConnections } from '../../linux/container-host/relay.js'
import { recordVariable } from '../../home/run-record.js'
import { serveTunnel } from '../../linux/container-host/tunnel.js'
import type { RegistryRelay } from '../../config/layout/registries.js'
import { type ServiceAccessConfig, startServiceAccess } from '../../services/service-access.js'

export interface OuterGatewayConfig {
  readonly kind: 'outer-gateway'
  /** The directory of the sockets. */
  readonly dir: string
  /** The port on 127.0.0.1 that leads to the API. */
  readonly apiPort: number
  readonly innerCommand: readonly string[]
  readonly services: ServiceAccessConfig
  readonly registries: readonly RegistryRelay[]
  /** Undefined for an offline lab. */
  readonly egress?: ProxySettings & {
    /** A process in the lab's network namespace. */
    readonly fabricPid: number
  }
}

export interface InnerGatewayConfig {
  readonly kind: 'inner-gateway'
  readonly dir: string
  /** The addresses at which the API may be. A request uses the first one that accepts the connection. */
  readonly apiAddresses: readonly string[]
  readonly offline: boolean
  readonly registries: readonly RegistryRelay[]
}

/** The address of the gateway in the lab's network. */
export const gatewayAddress = '10.89.0.1'
const proxyPort = 3_128
export const proxyUrl = `http://${gatewayAddress}:${proxyPort}`

export const apiSocket = 'api.sock'
/** Both halves run in the directory of the sockets. */
export const tunnelSocket = 'tunnel.sock'
const proxySocket = 'proxy.sock'
const apiServerPort = 6_443
const connectTimeoutMs = 5_000
/** Without probes, a watch on a host that lost power would stay open and silent. */
const keepAliveMs = 5_000

/** 10.0.2.3 is the DNS server of slirp4netns. */
const egressRules = `table ip egress
delete table ip egress
table ip egress {
  chain prerouting {
    type nat hook prerouting priority -100;
    ip daddr ${gatewayAddress} meta l4proto { tcp, udp } th dport 53 dnat to 10.0.2.3
  }
  chain postrouting {
    type nat hook postrouting priority 100;
    oifname "tap0" masquerade
  }
}
`

export function startOuterGateway(config: OuterGatewayConfig, deps: ComponentDeps, write: LossyWrite): RunningComponent {
  const { clock, logger } = deps
  return running(async (fail) => {
    // Relative names keep the socket paths within the length limit.
    process.chdir(config.dir)
    const { egress } = config
    const relays: Relay[] = [await relay({ host: '127.0.0.1', port: config.apiPort }, { path: apiSocket })]
    if (egress) relays.push(await serveHttpsProxy({ socket: proxySocket, settings: egress, clock, logger }))
    for (const { socket, target } of config.registries) relays.push(await relay({ path: socket }, target))
    const services = await startServiceAccess(config.services, deps)
    const [program = '', ...args] = config.innerCommand
    const inner = spawnBound(program, args, { env: { ...process.env, [recordVariable]: undefined } })
    for (const stream of [inner.stdout, inner.stderr]) stream.setEncoding('utf8').on('data', write)
    const onExit = (): void => fail(new QuorateError('ProcessEnded', "the gateway's process in the cluster network exited"))
    inner.once('exit', onExit)
    const slirp = egress && startEgress(egress.fabricPid, logger)
    logger.info('Forwarding a local port to the API', { address: `127.0.0.1:${config.apiPort}` })
    return {
      async stop() {
        inner.off('exit', onExit)
        for (const child of [inner, slirp]) child?.kill('SIGKILL')
        for (const each of relays) each.close()
        await services.close()
      },
    }
  })
}

function startEgress(fabricPid: number, logger: Logger): BoundChild | undefined {
  const warn = (reason: string): void => logger.warn('The hosts can pull images, but have no other outbound network access', { reason })
  const rules = spawnSync('nsenter', ['--target', String(fabricPid), '--net', 'nft', '--file', '-'], {
    input: egressRules,
    encoding: 'utf8',
  })
  if (rules.status !== 0) {
    warn(rules.error?.message ?? rules.stderr.trim())
    return undefined
  }
  const child = spawnBound('slirp4netns', ['--configure', '--disable-host-loopback', String(fabricPid), 'tap0'])
  let stderr = ''
  child.stderr.setEncoding('utf8').on('data', (text: string) => {
    stderr = (stderr + text).slice(-1_000)
  })
  child.stdout.resume()
  child.once('exit', (code) => {
    if (code) warn(stderr.trim())
  })
  return child
}

export function startInnerGateway({ dir, apiAddresses, offline, registries }: InnerGatewayConfig): RunningComponent {
  return running(async () => {
    process.chdir(dir)
    const relays: Relay[] = offline ? [] : [await relay({ host: gatewayAddress, port: proxyPort }, { path: proxySocket })]
    for (const { port, socket } of registries) relays.push(await relay({ host: gatewayAddress, port }, { path: socket }))
    relays.push(await serveTunnel(tunnelSocket))
    relays.push(await serveConnections({ path: apiSocket }, (client) => void forwardToApi(client, apiAddresses)))
    return {
      async stop() {
        for (const each of relays) each.close()
      },
    }
  })
}

async function forwardToApi(client: Socket, addresses: readonly string[]): Promise<void> {
  const attempts = addresses.map((host) =>
    connect({ host, port: apiServerPort, allowHalfOpen: true, noDelay: true, keepAlive: true, keepAliveInitialDelay: keepAliveMs }),
  )
  const upstream = await Promise.any(attempts.map(whenConnected)).catch(() => undefined)
  for (const attempt of attempts) if (attempt !== upstream || client.destroyed) attempt.destroy()
  if (upstream) join(client, upstream)
  else client.destroy()
}

function whenConnected(socket: Socket): Promise<Socket> {
  return new Promise((resolve, reject) => {
    socket.setTimeout(connectTimeoutMs, () => socket.destroy(new Error('timed out')))
    socket.on('error', reject)
    socket.once('connect', () => resolve(socket.setTimeout(0)))
  })
}
