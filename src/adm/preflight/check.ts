/**
 * Runs preflight checks before a host is changed. All checks run, so that all failures are reported together. `--ignore-preflight-errors`
 * turns failures into warnings by ID.
 */
import { QuorateError } from '../../base/errors.js'
import { type Warning, type WarningReason, warning } from '../../base/warning.js'

export interface Check<C> {
  /** kubeadm's ID, such as "IsPrivilegedUser". A function computes an ID that depends on the configuration, such as "Port-6443". */
  readonly id: string | ((context: C) => string)
  /** True if the check looks for a file, port or address that the command itself uses later. */
  readonly firstRunOnly?: boolean
  /** Returns the problem and its fix, or undefined if the check passes. */
  run(context: C): Finding | undefined | Promise<Finding | undefined>
}

export interface Finding {
  readonly cause: string
  /** The command or step that fixes the problem. */
  readonly remedy: string
  /** The reason why the problem does not stop the command. */
  readonly warning?: WarningReason
}

export const fail = (cause: string, remedy: string): Finding => ({ cause, remedy })
export const warn = (cause: string, remedy: string, reason: WarningReason): Finding => ({ cause, remedy, warning: reason })

/** The reason for a problem that kubeadm only warns about, or does not look for. */
export const kubeadmContinues: WarningReason = { sameAs: 'kubeadm' }
export const ignoredByUser: WarningReason = { chosenWith: '--ignore-preflight-errors' }

/** The ID "all" ignores every check. */
export function isIgnored(id: string, ignored: readonly string[]): boolean {
  return ignored.some((each) => ['all', id.toLowerCase()].includes(each.toLowerCase()))
}

/** Returns a warning in the format of kubeadm's preflight checks. */
export function checkLine(id: string, message: Warning): string {
  return `[WARNING ${id}]: ${message}`
}

/** Returns a warning in the format of kubeadm's phases. */
export function phaseLine(phase: string, message: Warning): string {
  return `[${phase}] WARNING: ${message}`
}

/** Returns the checks that apply to a run. One that resumes an unfinished command would otherwise fail on its own work. */
export function checksFor<C>({ resumes }: { readonly resumes?: boolean }, checks: readonly Check<C>[]): readonly Check<C>[] {
  return resumes ? checks.filter(({ firstRunOnly }) => !firstRunOnly) : checks
}

export interface Report {
  /** The results of `checkLine`. */
  readonly warnings: readonly string[]
}

/** Throws QuorateError PreflightFailed with every failure that is not ignored. */
export async function runChecks<C>(checks: readonly Check<C>[], context: C, ignored: readonly string[]): Promise<Report> {
  const warnings: string[] = []
  const failures: string[] = []
  const findings = await Promise.all(
    checks.map(async ({ id, run }) => ({ id: typeof id === 'string' ? id : id(context), finding: await run(context) })),
  )
  for (const { id, finding } of findings) {
    if (!finding) continue
    const text = `${finding.cause}\n\t${finding.remedy}`
    const reason = finding.warning ?? (isIgnored(id, ignored) ? ignoredByUser : undefined)
    if (reason) warnings.push(checkLine(id, warning(text, reason)))
    else failures.push(`[ERROR ${id}]: ${text}`)
  }
  if (failures.length > 0)
    throw new QuorateError('PreflightFailed', `[preflight] Some fatal errors occurred:\n\t${failures.join('\n\t')}`, {
      remedy: '[preflight] If you know what you are doing, you can make a check non-fatal with `--ignore-preflight-errors=...`',
    })
  return { warnings }
}
