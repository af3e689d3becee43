/** Finds the flags and feature gates that the Kubernetes components accept without acting on them. */
import { type GateOptions, ignoredGates } from '../features/feature-gates.js'
import type { Flags } from '../flags/flags.js'
import { flagsWithoutEffect } from './flags-without-effect.js'
import type { IgnoredSetting } from './ignored-settings.js'

/** Throws FlagError for a feature gate that the component rejects. */
export function ignoredFlags(flags: Flags, gates: GateOptions): IgnoredSetting[] {
  const withoutEffect = Object.entries(flagsWithoutEffect).flatMap(([name, { reason, impact, honored }]) => {
    const isHonored = !flags.has(name) || (honored === undefined ? flags.isDefault(name) : flags.bool(name) === honored)
    return isHonored ? [] : { setting: `--${name}`, reason, impact }
  })
  return [...withoutEffect, ...ignoredGates(flags, gates)]
}

/** Reports the exception to --allow-privileged=false, for a cluster that runs the add-ons. */
export function privilegedAddOns(flags: Flags): IgnoredSetting[] {
  if (!flags.has('allow-privileged') || flags.bool('allow-privileged')) return []
  const reason = "Quorate's kube-proxy and pod network stay privileged in kube-system. All other privileged containers are rejected"
  return [
    { setting: '--allow-privileged=false (for the add-ons)', reason, impact: { changesNoResult: "only Quorate's own add-ons are exempt" } },
  ]
}
