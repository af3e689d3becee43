/**
 * Describes settings that a component accepts but does not act on. A component logs them when it starts, and the commands that set up
 * a component print them, because few users read its log.
 */
import { isDeepStrictEqual } from 'node:util'
import type { Logger } from '../../base/logger.js'
import { isRecord } from '../../base/record.js'

export interface IgnoredSetting {
  /** A flag with its dashes, a flag with one item of its list (--feature-gates=NAME=true), or the path of a field in a file. */
  readonly setting: string
  /** The actual behavior, as a clause without a final period. */
  readonly reason: string
}

/** Describes a field that has no effect. */
export interface FieldRule {
  readonly reason: string
  /** The values that need no warning: the default, and those that describe what Quorate does anyway. */
  readonly accepted?: readonly unknown[]
}

/** Returns the sentence that a command prints. */
export function ignoredText({ setting, reason }: IgnoredSetting): string {
  return `${setting} is not honored: ${reason}.`
}

export function logIgnored(logger: Logger, ignored: readonly IgnoredSetting[]): void {
  for (const { setting, reason } of ignored) logger.warn('Ignoring a setting', { setting, reason })
}

/** Returns the fields of a document that have a rule and a value that the rule does not accept. The rules are keyed by dotted paths. */
export function ignoredFields(document: unknown, rules: Readonly<Record<string, FieldRule>>): IgnoredSetting[] {
  return Object.entries(rules).flatMap(([setting, { reason, accepted = [] }]) => {
    const value = setting.split('.').reduce((at, key) => (isRecord(at) ? at[key] : undefined), document)
    const isUnset = value === undefined || value === null || value === '' || (typeof value === 'object' && Object.keys(value).length === 0)
    return isUnset || accepted.some((each) => isDeepStrictEqual(each, value)) ? [] : { setting, reason }
  })
}

export const noProfiler = 'Quorate serves no profiling endpoints'
export const noRateLimit = 'the component does not limit the rate of its API requests'
export const unknownLogFormat = 'the log formats are text and json, so the component logs text'

const oneStream = 'the component writes every log line to standard error, without a buffer'

/** The rules for the `logging` section that the files of the kubelet and kube-proxy share. */
export const loggingRules: Readonly<Record<string, FieldRule>> = {
  'logging.format': { reason: unknownLogFormat, accepted: ['text', 'json'] },
  'logging.vmodule': { reason: 'the verbosity cannot be set for single source files' },
  'logging.options.text.splitStream': { reason: oneStream, accepted: [false] },
  'logging.options.text.infoBufferSize': { reason: oneStream, accepted: ['0', 0] },
  'logging.options.json.splitStream': { reason: oneStream, accepted: [false] },
  'logging.options.json.infoBufferSize': { reason: oneStream, accepted: ['0', 0] },
}
