/** The result of checking settings with the validators of the components that will run with them. */
import { type IgnoredSetting, ignoredText } from '../../../component-base/ignored/ignored-settings.js'

/** Each entry is a line that starts with the place in the configuration. A line is recorded only once. */
export class Findings {
  /** The settings that a component would reject. */
  readonly errors = new Set<string>()
  /** The settings that have no effect, or that will probably not work. */
  readonly warnings = new Set<string>()
  /** The settings about which the checks can say nothing. */
  readonly unchecked = new Set<string>()

  /** Records the result of a component's check. */
  add(where: string, { errors = [], ignored = [] }: { errors?: readonly string[]; ignored?: readonly IgnoredSetting[] }): void {
    for (const error of errors) this.errors.add(`${where}: ${error}`)
    for (const each of ignored) this.warnings.add(`${where}: ${ignoredText(each)}`)
  }

  /** Returns the lines for a command that works on an existing cluster, whose stored settings must never stop it. */
  asWarnings(): string[] {
    return [...this.errors, ...this.warnings]
  }
}
