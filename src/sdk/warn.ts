/** Reports input that the SDK accepts but that is probably a mistake. Node.js prints a process warning on standard error. */
export function warn(message: string): void {
  process.emitWarning(message, 'QuorateWarning')
}
