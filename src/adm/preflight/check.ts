/**
 * Runs preflight checks before a host is changed. All checks run, so that all failures are reported together. `--ignore-preflight-errors`
 * turns failures into warnings by ID.
 */
import { QuorateError } from '../../base/errors.js'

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
  /** True if the problem does not stop the command. */
  readonly warning?: boolean
}

export const fail = (cause: string, remedy: string): Finding => ({ cause, remedy })
export const warn = (cause: string, remedy: string): Finding => ({ cause, remedy, warning: true })

/** Returns the checks that apply to a run. One that resumes an unfinished command would otherwise fail on its own work. */
export function checksFor<C>({ resumes }: { readonly resumes?: boolean }, checks: readonly Check<C>[]): readonly Check<C>[] {
  return resumes ? checks.filter(({ firstRunOnly }) => !firstRunOnly) : checks
}

export interface Report {
  readonly warnings: readonly string[]
}

/** Throws QuorateError PreflightFailed with every failure that is not ignored. The ID "all" ignores every check. */
export async function runChecks<C>(checks: readonly Check<C>[], context: C, ignored: readonly string[]): Promise<Report> {
  const quiet = new Set(ignored.map((id) => id.toLowerCase()))
  const warnings: string[] = []
  const failures: string[] = []
  const findings = await Promise.all(
    checks.map(async ({ id, run }) => ({ id: typeof id === 'string' ? id : id(context), finding: await run(context) })),
  )
  for (const { id, finding } of findings) {
    if (!finding) continue
    const isIgnored = quiet.has('all') || quiet.has(id.toLowerCase())
    const kind = finding.warning || isIgnored ? 'WARNING' : 'ERROR'
    ;(kind === 'ERROR' ? failures : warnings).push(`[${kind} ${id}]: ${finding.cause}\n\t${finding.remedy}`)
  }
  if (failures.length > 0)
    throw new QuorateError('PreflightFailed', `[preflight] Some fatal errors occurred:\n\t${failures.join('\n\t')}`, {
      remedy: '[preflight] If you know what you are doing, you can make a check non-fatal with `--ignore-preflight-errors=...`',
    })
  return { warnings }
}
