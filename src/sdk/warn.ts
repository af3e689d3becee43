import type { Warning } from '../base/warning.js'

/** Emits a process warning, which Node.js prints on standard error. */
export function warn(message: Warning): void {
  process.emitWarning(message, 'QuorateWarning')
}
