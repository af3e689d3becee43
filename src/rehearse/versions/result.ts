/** The result of one check of versions. */
import type { VersionCheck, VersionFinding } from '../../availability/version-check.js'

export type CheckResult = Partial<Omit<VersionCheck, 'target' | 'current' | 'notes'>>

/** Returns a warning that only the user can settle, so that a rehearsal does not pass with it. */
export function unproven<F extends Omit<VersionFinding, 'check'>>(finding: F): F {
  return { ...finding, isOmission: true }
}

export function combined(results: readonly CheckResult[]): Required<CheckResult> {
  return {
    incompatibilities: results.flatMap(({ incompatibilities = [] }) => incompatibilities),
    warnings: results.flatMap(({ warnings = [] }) => warnings),
    unchecked: results.flatMap(({ unchecked = [] }) => unchecked),
    addOns: results.flatMap(({ addOns = [] }) => addOns),
  }
}
