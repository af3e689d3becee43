/**
 * Runs a container host, the node of `--runtime cri`. The host has its own mount, PID, network, UTS and IPC namespaces, and a user
 * namespace if it runs without root. It therefore leaves the machine unchanged and disappears when this process exits. guest.ts runs inside
 * it, and the two sides communicate through sockets in the node's directory. Pods get egress through slirp4netns.
 */
import { readdirSync } from 'node:fs'
import { join } from 'node:path'
import { ownLibraries } from '../../../base/node/shared-libraries.js'
import type { ComponentDeps, RunningComponent } from '../../../base/component.js'
import { messageOf, QuorateError } from '../../../base/errors.js'
import { type BoundChild, spawnBound } from '../../../base/node/bound-child.js'
import { makeDirectory, remove, writeFileAtomically } from '../../../base/node/files.js'
import type { LossyWrite } from '../../../base/node/log-writer.js'
import { retry } from '../../../base/poll.js'
import { scaled } from '../../../base/timeout-scale.js'
import { untilAborted } from '../../../base/until-aborted.js'
import { running } from '../../../component-base/components/component.js'
import { v8Flags } from '../../../component-base/v8-tuning.js'
import { sendControlRequest } from '../../../base/node/control-socket.js'
import { startEgress } from '../egress.js'
import { bootScript } from './boot-script.js'
import { recordVariable } from '../../home/run-record.js'
import { fewArenas } from '../../../component-base/small-memory.js'
import { type ContainerHostConfig, socketDirectory, socketNames } from './config.js'
import { serveHttpsProxy } from './https-proxy.js'
import { inMountOrder } from './mount-order.js'
import { firstProcess, mapUserIds } from './namespaces.js'
import { type Relay, relay } from '../../relay.js'
import { claimCgroups, removeCgroups } from './cleanup.js'
import { inScope, scopeScript } from './delegation.js'
import { startServiceAccess } from '../../services/service-access.js'

const scopeScriptName = 'scope.sh'
const configName = 'machine.json'
const mappedName = 'mapped'
const pollMs = 50
const readyMsMax = 120_000
const stopMsMax = 9_000

/** Waits for the file $1, which appears once the ID maps are written, and then executes the remaining arguments. */
const waitScript = 'until [ -e "$1" ]; do sleep 0.01; done; shift; exec "$@"'

/** `write` receives the output of the processes inside the host. */
export function startContainerHost(config: ContainerHostConfig, deps: ComponentDeps, write: LossyWrite): RunningComponent {
  const { logger } = deps
  return running(async (fail, interrupted) => {
    const dir = join(config.root, 'run')
    makeDirectory(dir)
    // Relative names keep the socket paths within the length limit.
    process.chdir(dir)
    for (const name of readdirSync('.')) remove(name)
    writeFileAtomically(configName, `${JSON.stringify({ ...config, kind: 'guest' })}\n`)
    const relays = await openRelays(config, deps)
    const services = await startServiceAccess(config.services, deps)
    const child = spawnHost(config, dir)
    for (const stream of [child.stdout, child.stderr]) stream.setEncoding('utf8').on('data', write)
    const ended = new Promise<void>((resolve) => child.once('close', () => resolve()))
    let stopping = false
    const clear = async () => {
      for (const each of relays) each.close()
      await services.close()
      if (config.cgroupRoot !== undefined && !config.rootless) await removeCgroups(config.cgroupRoot, deps.clock)
    }
    ended.then(() => {
      if (!stopping) clear().then(() => fail(new QuorateError('HostEnded', "the node's container host exited")), fail)
    }, fail)
    const stop = async ({ crash = false } = {}) => {
      stopping = true
      const asked = crash ? undefined : sendControlRequest(socketNames.control, { op: 'stop' }, scaled(stopMsMax)).catch(() => undefined)
      await Promise.race([asked, ended])
      child.kill('SIGKILL')
      await ended
      await clear()
    }
    try {
      writeFileAtomically('resolv.conf', 'nameserver 10.0.2.3\n')
      const pid = child.pid as number
      if (process.getuid?.() !== 0) {
        await mapUserIds(pid, deps.clock)
        writeFileAtomically(mappedName, '')
      }
      await startEgress({ pid: await firstProcess(pid, deps.clock), directory: dir, flags: ['--mtu=65520'] }, deps)
      const failed = ended.then(() => Promise.reject(new Error("the node's container host exited")))
      await untilAborted(Promise.race([untilReady(deps, interrupted), failed]), interrupted)
    } catch (error) {
      logger.error("Failed to start the node's container host", { error: messageOf(error) })
      await stop({ crash: true })
      throw error
    }
    return { stop }
  })
}

function spawnHost(config: ContainerHostConfig, dir: string): BoundChild {
  const { cgroupRoot, rootless } = config
  const args = hostCommand(config, dir)
  if (cgroupRoot !== undefined && rootless) {
    writeFileAtomically(scopeScriptName, scopeScript(cgroupRoot, ['unshare', ...args]))
    const [program, ...words] = inScope(cgroupRoot, ['sh', scopeScriptName])
    return spawnBound(program, words)
  }
  if (cgroupRoot !== undefined) claimCgroups(cgroupRoot)
  return spawnBound('unshare', args)
}

/** Returns the arguments for unshare(1). The user namespace comes first, because only its root can create the other namespaces. */
function hostCommand({ root, name, addresses: own, apiServers, command, mounts }: ContainerHostConfig, dir: string): string[] {
  const addresses = new Set([...own, ...apiServers.map(({ host }) => host)])
  addresses.delete('127.0.0.1')
  const [node, entry] = command
  const binds = [node, ...ownLibraries(node).map(({ target }) => target), join(entry, '../..')]
  // The run record identifies this process, so the process inside the host must not watch it.
  const program = [
    'env',
    '-u',
    recordVariable,
    `MALLOC_ARENA_MAX=${fewArenas.MALLOC_ARENA_MAX}`,
    node,
    ...v8Flags('container'),
    entry,
    'machine',
    '--config',
    `${socketDirectory}/${configName}`,
  ]
  const mountWords = inMountOrder(mounts).flatMap(({ source, target, readOnly }) => [source, target, readOnly ? 'ro' : 'rw'])
  const paths = [String(binds.length), ...binds, String(mounts.length), ...mountWords]
  const arguments_ = [root, name, [...addresses].join(' '), ...paths, ...program]
  const namespaces = ['--mount', '--pid', '--net', '--uts', '--ipc', '--fork', '--kill-child=KILL']
  const host = [...namespaces, 'sh', '-c', bootScript, 'sh', ...arguments_]
  if (process.getuid?.() === 0) return host
  return ['--user', 'sh', '-c', waitScript, 'sh', join(dir, mappedName), 'unshare', ...host]
}

async function openRelays(config: ContainerHostConfig, { clock, logger }: ComponentDeps) {
  const { addresses, apiServers, kubeletPort, registries, services } = config
  const ports = new Set(apiServers.map(({ port }) => port))
  const opened: Promise<Relay>[] = [...ports].map((port) => relay({ path: socketNames.api(port) }, { host: '127.0.0.1', port }))
  opened.push(relay({ host: '127.0.0.1', port: kubeletPort }, { path: socketNames.kubelet }))
  opened.push(serveHttpsProxy({ socket: socketNames.proxy, settings: config, clock, logger }))
  opened.push(...registries.map(({ socket, target }) => relay({ path: socket }, target)))
  // The path in the node's directory can be too long for other processes to connect to.
  if (services.tunnel) opened.push(relay({ path: services.tunnel }, { path: socketNames.tunnel }))
  logger.info('Forwarding a local port to the kubelet', { address: `127.0.0.1:${kubeletPort}`, node: addresses.join(',') })
  return Promise.all(opened)
}

/** It has no time limit, so that a slow node still becomes Ready after the command that waits for it has timed out. */
function untilReady({ clock }: ComponentDeps, signal: AbortSignal): Promise<void> {
  return retry(
    { clock, timeoutMs: Number.POSITIVE_INFINITY, intervalMs: pollMs, signal },
    () => sendControlRequest<void>(socketNames.control, { op: 'ready' }, readyMsMax),
    (error) => !(error instanceof QuorateError) || error.code === 'Unreachable',
  )
}
