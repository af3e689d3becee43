/**
 * A private Docker or Podman engine that imitates one in a VM. Clients have only its socket and the TCP ports that it publishes on
 * 127.0.0.1. Containers reach only the package registries. Images are kept between runs, but containers, volumes and networks are not.
 */
import { createHash } from 'node:crypto'
import { chmodSync, chownSync, existsSync, mkdirSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join, resolve } from 'node:path'
import { fileURLToPath } from 'node:url'
import { recordedProcess, recordProcess } from '../../../src/local/linux/namespaces/process-record.js'
import { systemPath } from '../../../src/local/command-host.js'
import type { TestUser } from '../cluster.js'
import { must, type RunOptions } from '../programs.js'
import { baseArchive, baseImage } from './base-image.js'
import { type EngineKind, EngineMachine } from './machine.js'
import { startMirror } from './mirror.js'
import { otherDocker } from './other-docker.js'

export interface EngineOptions {
  /** The only user besides root who can open the socket. */
  readonly user?: Pick<TestUser, 'owner'>
  /** The directory for images and logs. Defaults to .engines/ in the repository. It serves one engine of each kind at a time. */
  readonly cache?: string
  /** Set it to false if Quorate builds no node image in the engine. */
  readonly servesDownloads?: boolean
}

export interface TestEngine {
  readonly kind: EngineKind
  readonly socket: string
  /** The variables that point a client at the engine, and Quorate at the base image and the node image's downloads. */
  readonly env: Readonly<Record<string, string>>
  /** Returns the output of `docker` or `podman`. Throws if the command fails. */
  run(args: readonly string[], options?: RunOptions): Promise<string>
  /** Stops the containers and the engine. With `hard`, it kills them all at the same moment. */
  stop(options?: { hard?: boolean }): Promise<void>
  /** Docker then applies restart policies. Podman does not, as on a machine without podman-restart.service. */
  start(): Promise<void>
  restart(options?: { hard?: boolean }): Promise<void>
  close(): Promise<void>
}

export const defaultCache = fileURLToPath(new URL('../../../.engines', import.meta.url))
const programs = { docker: ['docker', 'dockerd'], podman: ['podman', '/usr/lib/podman/netavark', '/usr/lib/podman/aardvark-dns'] }

/** Returns the directory with the engine's images and log. */
export const stateDirectory = (kind: EngineKind, cache = defaultCache): string => resolve(cache, otherDocker(kind)?.stateName ?? kind)

/** Returns the reason why this machine cannot run the engine, or undefined if it can. */
export function whyNoEngine(kind: EngineKind): string | undefined {
  if (process.platform !== 'linux' || process.getuid?.() !== 0) return `a private ${kind} engine needs root on Linux`
  const path = otherDocker(kind)?.prependTo(systemPath) ?? systemPath
  const missing = [...programs[kind], 'runc', 'ip', 'iptables', 'dnsmasq', 'apt-get'].filter(
    (program) => !path.split(':').some((dir) => existsSync(resolve(dir, program))),
  )
  return missing.length > 0 ? `a private ${kind} engine needs ${missing.join(', ')}` : undefined
}

/** Returns a running engine that has the base image. The first call builds that image, which takes minutes. */
export async function startEngine(kind: EngineKind, options: EngineOptions = {}): Promise<TestEngine> {
  const { QUORATE_NODE_DOWNLOADS: ownList } = process.env
  const { user, cache = defaultCache, servesDownloads = !ownList && process.arch === 'x64' } = options
  const other = otherDocker(kind)
  const directory = stateDirectory(kind, cache)
  const release = claim(directory)
  // A socket's path must be short, and the user may have no access to the cache. The next run finds this directory after a crash.
  const sockets = join(tmpdir(), `quorate-${kind}-${createHash('sha256').update(directory).digest('hex').slice(0, 12)}`)
  const socket = join(sockets, 'engine.sock')
  const machine = new EngineMachine(kind, directory, socket, other)
  const list = join(sockets, 'downloads.txt')
  const env: Record<string, string> = {
    [kind === 'docker' ? 'DOCKER_HOST' : 'CONTAINER_HOST']: `unix://${socket}`,
    QUORATE_BASE_IMAGE: baseImage,
    QUORATE_NODE_DOWNLOADS: servesDownloads ? list : (ownList ?? ''),
  }
  let stopMirror: (() => Promise<unknown>) | undefined
  const removeMachine = async (): Promise<void> => {
    await stopMirror?.()
    await machine.cutPower()
    rmSync(sockets, { recursive: true, force: true })
  }
  const engine: TestEngine = {
    kind,
    socket,
    env,
    // The flag overrides any context or connection that the caller has selected, so clean-up never reaches another engine.
    run: (args, options) =>
      must(kind, [kind === 'docker' ? '--host' : '--url', `unix://${socket}`, ...args], { ...options, env: { ...env, ...options?.env } }),
    stop: (options) => (options?.hard ? machine.cutPower() : machine.shutDown()),
    async start() {
      await machine.boot()
      // The engine responds once it has restored its containers.
      await engine.run(['ps'])
      chmodSync(socket, 0o600)
      if (user) chownSync(socket, user.owner, 0)
    },
    async restart(options) {
      await engine.stop(options)
      await engine.start()
    },
    async close() {
      try {
        if (existsSync(socket)) await removeAllButImages(engine)
      } finally {
        await removeMachine()
        release()
      }
    },
  }
  try {
    await removeMachine()
    mkdirSync(sockets)
    chmodSync(sockets, 0o711)
    Object.assign(env, other?.setUpClient(join(sockets, 'client'), process.env['PATH'] ?? systemPath))
    if (servesDownloads) stopMirror = await startMirror(join(cache, 'downloads'), list)
    await engine.start()
    await removeAllButImages(engine)
    if ((await engine.run(['images', '--quiet', baseImage])) === '')
      await engine.run(['import', '--change', `ENV PATH=${systemPath}`, await baseArchive(cache), baseImage], { timeoutMs: 300_000 })
    return engine
  } catch (error) {
    await removeMachine()
    release()
    throw error
  }
}

/** Returns a function that releases the directory. Throws if a running process has claimed it. */
function claim(directory: string): () => void {
  const file = join(directory, 'owner.pid')
  const owner = recordedProcess(file)
  if (owner !== undefined) throw new Error(`Process ${owner} is using the engine in ${directory}. Wait for it to finish.`)
  mkdirSync(directory, { recursive: true, mode: 0o700 })
  recordProcess(file, process.pid)
  return () => rmSync(file, { force: true })
}

async function removeAllButImages(engine: TestEngine): Promise<void> {
  const list = async (...args: string[]): Promise<string[]> => (await engine.run([...args, '--quiet'])).split('\n').filter(Boolean)
  const containers = await list('ps', '--all')
  if (containers.length > 0) await engine.run(['rm', '--force', ...(engine.kind === 'podman' ? ['--time=0'] : []), ...containers])
  const volumes = await list('volume', 'ls')
  if (volumes.length > 0) await engine.run(['volume', 'rm', ...volumes])
  await engine.run(['network', 'prune', '--force'])
}
