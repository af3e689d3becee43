/**
 * Describes settings that a component does not act on. Each one either has a reason to be only a warning, or changes a result. The commands
 * that set up a component print the former and reject the latter, because few users read a component's log.
 */
import { isDeepStrictEqual } from 'node:util'
import { QuorateError } from '../../base/errors.js'
import type { Logger } from '../../base/logger.js'
import { isRecord } from '../../base/record.js'
import { type Warning, type WarningReason, warning } from '../../base/warning.js'

/** The impact of a setting without which the user gets another result than from Kubernetes. */
export const changesResult = 'changesResult'

/** An Impact is the reason why ignoring a setting is only a warning, or `changesResult`. */
export type Impact = WarningReason | typeof changesResult

/** Explains a setting that has no effect. */
export interface Explanation {
  /** The actual behavior, as a clause without a final period. */
  readonly reason: string
  readonly impact: Impact
}

export interface IgnoredSetting extends Explanation {
  /** A flag with its dashes, a flag with one item of its list (--feature-gates=NAME=true), or the path of a field in a file. */
  readonly setting: string
}

/** Describes a field that has no effect. */
export interface FieldRule extends Explanation {
  /** The values that are not reported: the default, and those that describe what Quorate does anyway. */
  readonly accepted?: readonly unknown[]
}

/** Returns the sentence that a command prints. */
export function ignoredText({ setting, reason }: Pick<IgnoredSetting, 'setting' | 'reason'>): string {
  return `${setting} is not honored: ${reason}.`
}

/** Returns a warning for each harmless setting, and an error for each that changes a result. Each line starts with `prefix`. */
export function warningsAndErrors(ignored: readonly IgnoredSetting[], prefix = ''): { warnings: Warning[]; errors: string[] } {
  const warnings: Warning[] = []
  const errors: string[] = []
  for (const each of ignored) {
    const line = `${prefix}${ignoredText(each)}`
    if (each.impact === changesResult) errors.push(line)
    else warnings.push(warning(line, each.impact))
  }
  return { warnings, errors }
}

/** Logs the harmless settings of a component that starts. Throws BadConfig if a setting changes a result. */
export function logIgnored(logger: Logger, ignored: readonly IgnoredSetting[]): void {
  const { errors } = warningsAndErrors(ignored)
  if (errors.length > 0) throw new QuorateError('BadConfig', errors.join(' '), { remedy: 'Correct or remove each setting.' })
  logTolerated(logger, ignored)
}

/** Logs all settings. It is for those that the user has accepted, and those with which an existing cluster must still start. */
export function logTolerated(logger: Logger, ignored: readonly IgnoredSetting[]): void {
  for (const { setting, reason, impact } of ignored) {
    if (impact === changesResult) logger.error('Ignoring a setting', { setting, reason })
    else logger.warn(warning('Ignoring a setting', impact), { setting, reason })
  }
}

/** Returns the fields of a document that have a rule and a value that the rule does not accept. The rules are keyed by dotted paths. */
export function ignoredFields(document: unknown, rules: Readonly<Record<string, FieldRule>>): IgnoredSetting[] {
  return Object.entries(rules).flatMap(([setting, { reason, impact, accepted = [] }]) => {
    const value = setting.split('.').reduce((at, key) => (isRecord(at) ? at[key] : undefined), document)
    const isUnset = value === undefined || value === null || value === '' || (typeof value === 'object' && Object.keys(value).length === 0)
    return isUnset || accepted.some((each) => isDeepStrictEqual(each, value)) ? [] : { setting, reason, impact }
  })
}

/** The impact of a setting that trades speed against load or memory. */
export const tuning: WarningReason = { changesNoResult: 'the setting affects only speed and resource use' }
/** The impact of a setting that only helps to debug the Go program. */
export const debugging: WarningReason = { changesNoResult: 'the setting affects only the debugging of the component itself' }
/** The impact of a setting that Kubernetes does not act on either. */
export const unusedInKubernetes: WarningReason = { sameAs: 'Kubernetes' }

export const noProfiler: Explanation = { reason: 'Quorate serves no profiling endpoints', impact: debugging }
export const noRateLimit: Explanation = { reason: 'the component does not limit the rate of its API requests', impact: tuning }
export const noResync: Explanation = {
  reason: 'kube-proxy follows its watches, and does not process unchanged objects again',
  impact: tuning,
}
export const noHiddenMetrics: Explanation = { reason: 'Quorate has no hidden metrics', impact: debugging }
export const noModuleVerbosity: Explanation = { reason: 'the verbosity cannot be set for single source files', impact: debugging }
export const noFlexVolumes: Explanation = {
  reason: 'Quorate does not support FlexVolume',
  impact: { changesNoResult: 'a pod with a flexVolume fails with an error of its own' },
}
export const otherProxyMode: Explanation = { reason: 'kube-proxy reads only the settings of its proxy mode', impact: unusedInKubernetes }
export const oneStream: Explanation = {
  reason: 'the component writes every log line to standard error, without a buffer',
  impact: debugging,
}

/** The rules for the `logging` section that the files of the kubelet and kube-proxy share. */
export const loggingRules: Readonly<Record<string, FieldRule>> = {
  'logging.format': { reason: 'the log formats are text and json', impact: changesResult, accepted: ['text', 'json'] },
  'logging.vmodule': noModuleVerbosity,
  'logging.options.text.splitStream': { ...oneStream, accepted: [false] },
  'logging.options.text.infoBufferSize': { ...oneStream, accepted: ['0', 0] },
  'logging.options.json.splitStream': { ...oneStream, accepted: [false] },
  'logging.options.json.infoBufferSize': { ...oneStream, accepted: ['0', 0] },
}
