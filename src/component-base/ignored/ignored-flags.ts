/** Finds the flags and feature gates that the Kubernetes components accept without acting on them. */
import { type GateOptions, ignoredGates } from '../features/feature-gates.js'
import type { Flags } from '../flags/flags.js'
import { type Explanation, type IgnoredSetting, noProfiler, noRateLimit, noResync, tuning, unknownLogFormat } from './ignored-settings.js'

interface FlagRule extends Explanation {
  /** For a boolean flag, the value that describes what Quorate does. Any other flag needs no warning only at its default. */
  readonly honored?: boolean
}

const wholeBatches: Explanation = { reason: 'batches of audit events are not split by size', impact: tuning }

/** The flags that some component accepts with any value, although they have no effect. */
export const flagsWithoutEffect: Readonly<Record<string, FlagRule>> = {
  'audit-log-truncate-max-batch-size': wholeBatches,
  'audit-webhook-truncate-max-batch-size': wholeBatches,
  'authentication-tolerate-lookup-failure': {
    reason: 'the component keeps running if it cannot look up the client CAs',
    impact: { changesNoResult: 'it accepts no client certificate until it has the CAs' },
    honored: true,
  },
  'config-sync-period': noResync,
  'enable-aggregator-routing': {
    reason: 'the API server always connects to an endpoint, not to the cluster IP',
    impact: { changesNoResult: 'both routes lead to the same pods' },
    honored: true,
  },
  'kube-api-burst': noRateLimit,
  'kube-api-qps': noRateLimit,
  profiling: { ...noProfiler, honored: false },
}

/** Throws FlagError for a feature gate that the component rejects. */
export function ignoredFlags(flags: Flags, gates: GateOptions): IgnoredSetting[] {
  const withoutEffect = Object.entries(flagsWithoutEffect).flatMap(([name, { reason, impact, honored }]) => {
    const isHonored = !flags.has(name) || (honored === undefined ? flags.isDefault(name) : flags.bool(name) === honored)
    return isHonored ? [] : { setting: `--${name}`, reason, impact }
  })
  const isKnownFormat = ['text', 'json'].includes(flags.string('logging-format'))
  return [...withoutEffect, ...(isKnownFormat ? [] : [{ setting: '--logging-format', ...unknownLogFormat }]), ...ignoredGates(flags, gates)]
}

/** Reports the exception to --allow-privileged=false, for a cluster that runs the add-ons. */
export function privilegedAddOns(flags: Flags): IgnoredSetting[] {
  if (!flags.has('allow-privileged') || flags.bool('allow-privileged')) return []
  const reason = "Quorate's kube-proxy and pod network stay privileged in kube-system. All other privileged containers are rejected"
  return [
    { setting: '--allow-privileged=false (for the add-ons)', reason, impact: { changesNoResult: "only Quorate's own add-ons are exempt" } },
  ]
}
