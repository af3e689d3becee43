/** Configures and runs the containerd of a container host, and imports the pause image. */
import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import type { Clock } from '../../../base/clock.js'
import { messageOf, QuorateError } from '../../../base/errors.js'
import type { Logger } from '../../../base/logger.js'
import { spawn } from '../../../base/node/child-process.js'
import { pollUntil } from '../../../base/poll.js'
import { importImages } from './ctr.js'
import { hasPauseImage, pauseImage, pauseName } from './pause-image.js'
import { runcWrapper } from './runc-wrapper.js'
import { hostsDirectory } from '../../config/layout/registries.js'

export interface ContainerdOptions {
  readonly socket: string
  readonly cniDir: string
  /** Whether containerd can create cgroups. */
  readonly cgroups: boolean
  /** Whether it runs as root of a user namespace. */
  readonly rootless: boolean
  /** The value of HTTPS_PROXY. */
  readonly proxy: string
  readonly clock: Clock
  readonly logger: Logger
}

export interface Containerd {
  stop(): void
}

const restartMs = 1_000
const startsMax = 10
const pollMs = 50
const wrapperFile = '/etc/containerd/runc-without-cgroups'

/** Starts containerd and waits until it can create pod sandboxes. */
export async function startContainerd(options: ContainerdOptions): Promise<Containerd> {
  const { clock, logger, proxy, socket } = options
  // `extraMounts` can put the user's own file at /etc/containerd/config.toml.
  const file = '/run/containerd.toml'
  mkdirSync('/etc/containerd', { recursive: true })
  if (!options.cgroups) writeFileSync(wrapperFile, runcWrapper(process.execPath), { mode: 0o700 })
  writeFileSync(file, containerdConfig(options, { overlay: await canOverlay(), ownScore: canLowerScores() }))
  let stopped = false
  let exits = 0
  let child: ReturnType<typeof spawn> | undefined
  const run = () => {
    if (stopped) return
    child = spawn('containerd', ['--config', file, '--log-level', 'warn'], {
      stdio: ['ignore', 'inherit', 'inherit'],
      env: { ...process.env, HTTPS_PROXY: proxy, NO_PROXY: 'localhost,127.0.0.1' },
    })
    child.once('error', (error) => logger.error('Failed to start containerd', { error: messageOf(error) }))
    child.once('exit', (code, signal) => {
      if (!stopped) logger.error('Restarting containerd because it exited', { code: code ?? '', signal: signal ?? '' })
    })
    child.once('close', () => {
      exits++
      clock.timer(restartMs, run)
    })
  }
  run()
  logger.info('Waiting for containerd to start')
  // A containerd that is still running may only be slow. The command that waits for the node has the time limit.
  await pollUntil({ clock, timeoutMs: Number.POSITIVE_INFINITY, intervalMs: pollMs }, () => existsSync(socket) || exits >= startsMax)
  if (!existsSync(socket)) throw new QuorateError('RuntimeUnavailable', `containerd did not start: it exited ${exits} times`)
  await importPause(socket)
  return {
    stop() {
      stopped = true
      child?.kill('SIGTERM')
    },
  }
}

async function importPause(socket: string): Promise<void> {
  if (!hasPauseImage) return
  await importImages(socket, pauseImage()).catch((error: unknown) => {
    throw new Error(`cannot import the pause image: ${messageOf(error)}`)
  })
}

interface Abilities {
  readonly overlay: boolean
  readonly ownScore: boolean
}

interface ConfigOptions extends Pick<ContainerdOptions, 'socket' | 'cniDir' | 'cgroups' | 'rootless'> {
  /** Selects the systemd cgroup driver, which upstream's kubeadm configures for the kubelet. */
  readonly systemdCgroups?: boolean
}

/**
 * Returns a configuration in version 2 of the format, which containerd 1.6, 1.7 and 2.x all read. It turns on CDI, and lets containers
 * that do not run as root listen on ports below 1024. Both are the default only from containerd 2.0.
 */
export function containerdConfig(
  { socket, cniDir, cgroups, rootless, systemdCgroups }: ConfigOptions,
  { overlay, ownScore }: Abilities,
): string {
  const unused = ['btrfs', 'zfs', 'aufs', 'devmapper'].map((name) => `"io.containerd.snapshotter.v1.${name}"`)
  const runc = 'plugins."io.containerd.grpc.v1.cri".containerd.runtimes.runc'
  const withOption = (option: string) => `[${runc}]
  runtime_type = "io.containerd.runc.v2"
  [${runc}.options]
    ${option}
`
  const runtime = cgroups ? (systemdCgroups ? withOption('SystemdCgroup = true') : '') : withOption(`BinaryName = "${wrapperFile}"`)
  return `version = 2
disabled_plugins = [${unused.join(', ')}]
[grpc]
  address = ${JSON.stringify(socket)}
[plugins."io.containerd.grpc.v1.cri"]
  sandbox_image = "${pauseName}"
  ${cgroups ? '' : 'disable_cgroup = true'}
  disable_apparmor = ${rootless}
  restrict_oom_score_adj = ${!ownScore}
  enable_unprivileged_ports = true
  enable_cdi = true
  [plugins."io.containerd.grpc.v1.cri".containerd]
    snapshotter = "${overlay ? 'overlayfs' : 'native'}"
  [plugins."io.containerd.grpc.v1.cri".cni]
    bin_dir = ${JSON.stringify(cniDir)}
    conf_dir = "/etc/cni/net.d"
  [plugins."io.containerd.grpc.v1.cri".registry]
    config_path = "${hostsDirectory}"
${runtime}`
}

/** Returns whether this process can lower OOM scores, which needs CAP_SYS_RESOURCE in the initial user namespace. */
function canLowerScores(): boolean {
  const isMachines = readFileSync('/proc/self/uid_map', 'utf8').trim().split(/\s+/)[2] === '4294967295'
  const capabilities = /CapEff:\s*([0-9a-f]+)/.exec(readFileSync('/proc/self/status', 'utf8'))?.[1] ?? '0'
  return isMachines && ((BigInt(`0x${capabilities}`) >> 24n) & 1n) === 1n
}

/** Returns whether overlayfs works. It fails if the node's directory is on an overlay, and without root on kernels before 5.11. */
async function canOverlay(): Promise<boolean> {
  const dir = '/var/lib/containerd/.overlay'
  for (const each of ['lower', 'upper', 'work', 'merged']) mkdirSync(join(dir, each), { recursive: true })
  const layers = `lowerdir=${dir}/lower,upperdir=${dir}/upper,workdir=${dir}/work`
  const run = (program: string, args: readonly string[]) =>
    new Promise<boolean>((resolve) => {
      const child = spawn(program, args, { stdio: 'ignore' })
      child.once('error', () => resolve(false))
      child.once('close', (code) => resolve(code === 0))
    })
  const mounted = await run('mount', ['-t', 'overlay', 'overlay', '-o', layers, `${dir}/merged`])
  return mounted && run('umount', [`${dir}/merged`])
}
