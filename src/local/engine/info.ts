/** Asks a container engine what it is, and explains why one does not respond. */
import { QuorateError } from '../../base/errors.js'
import { escapeLine } from '../../base/terminal-text.js'
import type { RunResult } from '../run-child.js'
import type { Architecture } from '../upstream/target.js'
import type { Engine, EngineKind } from './engine.js'

export interface EngineInfo {
  /** Tells this engine from another one that the same command can reach. Unlike Docker's own ID, it outlasts a reset of the VM. */
  readonly id: string
  readonly architecture: Architecture
  readonly memoryBytes: number
  readonly cgroupV2: boolean
  /** Podman's own report has none. */
  readonly dockerVersion?: string | undefined
}

/** The output of `info`. The lowercase fields are Podman's, which can also be installed under the name docker. */
interface Report {
  readonly ServerErrors?: readonly string[]
  readonly ServerVersion?: string
  readonly Name?: string
  readonly DockerRootDir?: string
  readonly OSType?: string
  readonly Architecture?: string
  readonly MemTotal?: number
  readonly CgroupVersion?: string
  readonly SecurityOptions?: readonly string[] | null
  readonly store?: { readonly graphRoot: string }
  readonly host?: {
    readonly hostname: string
    readonly os: string
    readonly arch: string
    readonly memTotal: number
    readonly cgroupVersion: string
    readonly security: { readonly rootless: boolean }
  }
}

export const engineNames: Readonly<Record<EngineKind, string>> = { docker: 'Docker', podman: 'Podman' }
export const queryTimeoutMs = 30_000

const architectures: Readonly<Record<string, Architecture>> = {
  x86_64: 'amd64',
  amd64: 'amd64',
  aarch64: 'arm64',
  arm64: 'arm64',
}

/** Throws QuorateError: EngineUnavailable, or NotSupported for an engine that cannot run a lab. */
export async function engineInfo(engine: Pick<Engine, 'kind' | 'run'>): Promise<EngineInfo> {
  const result = await engine.run(['info', '--format', '{{json .}}'], { timeoutMs: queryTimeoutMs })
  const report = parseReport(result.stdout)
  // Docker's client exits with 0 here even if it cannot connect.
  if (report?.ServerErrors?.length) throw engineUnavailable(engine.kind, { ...result, stderr: report.ServerErrors.join('\n') })
  if (result.code !== 0 || !report) throw engineUnavailable(engine.kind, result)
  const { host } = report
  const unsupported = (problem: string, remedy: string): QuorateError =>
    new QuorateError('NotSupported', `cannot run a lab in ${engineNames[engine.kind]}: the engine ${problem}`, { remedy })
  if ((host?.os ?? report.OSType) !== 'linux') throw unsupported('does not run Linux containers', 'Switch it to Linux containers.')
  if (host?.security.rootless)
    throw unsupported(
      'is rootless',
      'With a Podman machine, run `podman machine stop`, `podman machine set --rootful` and `podman machine start`. On Linux, run this command with sudo.',
    )
  if (report.SecurityOptions?.some((option) => /^name=(rootless|userns)\b/.test(option)))
    throw unsupported(
      'is rootless or remaps users',
      'Select an engine that runs as root without userns-remap. `docker context ls` lists yours.',
    )
  const machine = host?.arch ?? report.Architecture ?? ''
  const architecture = architectures[machine]
  if (!architecture) throw unsupported(`has the architecture ${JSON.stringify(machine)}`, 'Use an engine on amd64 or arm64.')
  const cgroupVersion = host?.cgroupVersion ?? report.CgroupVersion
  // Docker added this field together with cgroup namespaces, which the hosts need.
  if (!cgroupVersion) throw unsupported('is too old', 'Upgrade to Docker 20.10 or later.')
  const id = `${host?.hostname ?? report.Name}:${report.store?.graphRoot ?? report.DockerRootDir}`
  return {
    id,
    architecture,
    memoryBytes: host?.memTotal ?? report.MemTotal ?? 0,
    cgroupV2: cgroupVersion.endsWith('2'),
    dockerVersion: report.ServerVersion,
  }
}

/** Returns whether the engine responds and can run a lab. */
export function canRunLab(engine: Engine): Promise<boolean> {
  return engineInfo(engine).then(Boolean, () => false)
}

function parseReport(text: string): Report | undefined {
  try {
    return JSON.parse(text) as Report
  } catch {
    return undefined
  }
}

const startAdvice: Readonly<Record<EngineKind, string>> = {
  docker: 'Start Docker Desktop, or run `colima start` or `sudo systemctl start docker`.',
  podman: 'If you use a Podman machine, run `podman machine start`.',
}

/** Returns the error for a command that fails only if the engine cannot be reached. */
export function engineUnavailable(kind: EngineKind, { code, stderr }: RunResult): QuorateError {
  const error = (cause: string, remedy: string): QuorateError =>
    new QuorateError('EngineUnavailable', `cannot reach ${engineNames[kind]}: ${cause}`, { remedy })
  if (code === 127)
    return error(`the command ${kind} was not found`, `Install ${engineNames[kind]}, and make sure that ${kind} is on your PATH.`)
  const advice = /permission denied/i.test(stderr) ? "Use an account that has access to the engine's socket." : startAdvice[kind]
  const cause = escapeLine(stderr.trim().replace(/\s+/g, ' ').slice(-500)) || 'it gave no usable response'
  return error(cause, `${advice} Try again when \`${kind} info\` works.`)
}
