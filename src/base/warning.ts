/**
 * Quorate does what it was asked, or fails. It may warn and continue only for one of the reasons here, and every function that prints or
 * logs a warning takes a Warning. The type makes the author state the reason. It cannot prove that the reason is true.
 */
import { escapeLine } from './terminal-text.js'

/** WarningReason explains why a problem is not an error. Users never see it. */
export type WarningReason =
  /** The user still gets the requested result. The value says why. */
  | { readonly changesNoResult: string }
  /** The named program also continues in this case, with the same outcome. */
  | { readonly sameAs: 'Kubernetes' | 'kubeadm' | 'kubectl' | 'kind' | 'etcdctl' }
  /** The user has accepted this outcome explicitly. The value names the flag, variable or option. */
  | { readonly chosenWith: string }

declare const hasReason: unique symbol

/** A Warning is a message that `warning` has returned. */
export type Warning = string & { readonly [hasReason]: true }

/** The reason for a failed step that a loop repeats until it succeeds. */
export const retried: WarningReason = { changesNoResult: 'the step is repeated until it succeeds' }

/** Returns `message` as a Warning. If no reason applies, do the right thing or throw an error instead. */
export function warning(message: string, _reason: WarningReason): Warning {
  return message as Warning
}

/** Returns the line that a command prints for a warning, with control characters escaped. */
export function warningLine(message: Warning): string {
  return escapeLine(`Warning: ${message}`)
}
