/**
 * The phase runner behind `init`, `join`, `upgrade` and `reset`. As in kubeadm, each of these commands is an ordered list of phases, and
 * a phase can have subphases. A user can run one phase (`init phase certs ca`) or skip some (`--skip-phases certs/ca`).
 */
import { QuorateError } from '../../base/errors.js'

/** The state that every phase receives. Each command extends it with its own configuration and clients. */
export interface PhaseContext {
  /** True with --dry-run. The context's files, services and API client then record changes instead of making them. */
  readonly dryRun?: boolean
  /** True if an earlier run of the same `init` or `join` changed this host and did not finish. */
  readonly resumes?: boolean
  /** Prints one line of progress, such as "[certs] ...". */
  print(line: string): void
}

/** One step of a command. */
export interface Phase<C extends PhaseContext> {
  /** The name in `phase NAME` and in --skip-phases. */
  readonly name: string
  /** The one-line description in --help. */
  readonly description: string
  /** Does the work of the phase. It runs before the subphases. */
  readonly run?: (context: C) => void | Promise<void>
  /**
   * Returns the text that follows "[dryrun] Would", which --dry-run prints instead of calling `run`. A phase needs it if it waits for
   * something, or has effects that the context's files, services and API client do not record.
   */
  readonly would?: (context: C) => string
  /** The subphases, in the order in which they run. */
  readonly phases?: readonly Phase<C>[]
  /** Returns false to skip the phase and its subphases, such as the local etcd phase when the cluster uses external etcd. */
  readonly when?: (context: C) => boolean
}

/** Returns the path of every phase and subphase, such as "certs" and "certs/ca". */
export function phasePaths<C extends PhaseContext>(phases: readonly Phase<C>[], parent = ''): string[] {
  return phases.flatMap(({ name, phases: inner = [] }) => [parent + name, ...phasePaths(inner, `${parent}${name}/`)])
}

/** Returns the phase at `path`. For an unknown path, throws a `BadUsage` error that lists the valid paths. */
export function findPhase<C extends PhaseContext>(phases: readonly Phase<C>[], path: string): Phase<C> {
  let found: Phase<C> | undefined
  let level = phases
  for (const name of path.split('/')) {
    found = level.find((phase) => phase.name === name)
    level = found?.phases ?? []
    if (!found) throw unknownPhase(path, phases)
  }
  return found as Phase<C>
}

/** Runs the phases and their subphases in order, except for the paths in `skip`. An unknown path throws before any phase runs. */
export async function runPhases<C extends PhaseContext>(
  phases: readonly Phase<C>[],
  context: C,
  skip: readonly string[] = [],
): Promise<void> {
  const known = new Set(phasePaths(phases))
  for (const path of skip) if (!known.has(path)) throw unknownPhase(path, phases)
  await runBelow(phases, context, new Set(skip), '')
}

async function runBelow<C extends PhaseContext>(
  phases: readonly Phase<C>[],
  context: C,
  skip: ReadonlySet<string>,
  parent: string,
): Promise<void> {
  for (const phase of phases) {
    const path = parent + phase.name
    if (skip.has(path) || phase.when?.(context) === false) continue
    if (context.dryRun && phase.would) context.print(`[dryrun] Would ${phase.would(context)}`)
    else await phase.run?.(context)
    await runBelow(phase.phases ?? [], context, skip, `${path}/`)
  }
}

function unknownPhase<C extends PhaseContext>(path: string, phases: readonly Phase<C>[]): QuorateError {
  return new QuorateError('BadUsage', `unknown phase "${path}"`, {
    remedy: `Specify one of these phases: ${phasePaths(phases).join(', ')}.`,
  })
}

export interface PhaseChoice {
  /** The only phase that runs. Default: all phases. */
  readonly phase?: string | undefined
  readonly skipPhases: readonly string[]
}

/** Returns whether the phase at `path`, such as "addon/coredns", runs. */
export function runsPhase(path: string, { phase, skipPhases }: PhaseChoice): boolean {
  const covers = (parent: string): boolean => `${path}/`.startsWith(`${parent}/`)
  return phase === undefined ? !skipPhases.some(covers) : covers(phase)
}
