/** The result of checking settings with the validators of the components that will run with them. */
import { QuorateError } from '../../../base/errors.js'
import { type Warning, warning } from '../../../base/warning.js'
import { type IgnoredSetting, warningsAndErrors } from '../../../component-base/ignored/ignored-settings.js'
import { ignoredByUser, isIgnored } from '../../preflight/check.js'
import { badConfig } from '../documents.js'

/** The ID with which --ignore-preflight-errors accepts settings that will not work as they are written. */
export const settingsCheck = 'ComponentSettings'

/** Each entry is a line that starts with the place in the configuration. A line is recorded only once. */
export class Findings {
  /** The settings that a component would reject. */
  readonly errors = new Set<string>()
  /** The settings that a component would ignore, with another result than the user asked for. */
  readonly unhonored = new Set<string>()
  readonly warnings = new Set<Warning>()
  /** The settings about which the checks can say nothing. */
  readonly unchecked = new Set<string>()

  /** Records the result of a component's check. */
  add(where: string, { errors = [], ignored = [] }: { errors?: readonly string[]; ignored?: readonly IgnoredSetting[] }): void {
    for (const error of errors) this.errors.add(`${where}: ${error}`)
    const reported = warningsAndErrors(ignored, `${where}: `)
    for (const line of reported.errors) this.unhonored.add(line)
    for (const line of reported.warnings) this.warnings.add(line)
  }

  /** Returns the warnings about the user's file or flags. Throws QuorateError BadConfig with all other findings. */
  acceptGiven(source: string, ignoredChecks: readonly string[]): Warning[] {
    const unhonored = [...this.unhonored]
    const stopping = isIgnored(settingsCheck, ignoredChecks) ? [] : unhonored
    if (this.errors.size > 0) throw badConfig(source, [...this.errors, ...stopping])
    if (stopping.length > 0)
      throw new QuorateError('BadConfig', `Quorate cannot honor the configuration in ${source}:\n  ${stopping.join('\n  ')}`, {
        remedy: `Remove these settings. To continue without their effect, ignore the preflight check ${settingsCheck}.`,
      })
    return [...unhonored.map((line) => warning(line, ignoredByUser)), ...this.warnings]
  }

  /** Like `acceptGiven`, for the settings of an existing cluster. The user can ignore every finding, so that none strands the cluster. */
  acceptStored(ignoredChecks: readonly string[]): Warning[] {
    const problems = [...this.errors, ...this.unhonored]
    if (problems.length > 0 && !isIgnored(settingsCheck, ignoredChecks))
      throw new QuorateError('PreflightFailed', `this release of Quorate cannot honor these settings:\n  ${problems.join('\n  ')}`, {
        remedy: `Correct them. The cluster's settings are in the ConfigMaps kubeadm-config, kubelet-config and kube-proxy in kube-system. To continue anyway, pass --ignore-preflight-errors=${settingsCheck}.`,
      })
    return [...problems.map((line) => warning(line, ignoredByUser)), ...this.warnings]
  }
}
