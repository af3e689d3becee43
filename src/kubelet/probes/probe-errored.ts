/** Returns upstream's event message for a probe that the kubelet could not run. */
export function probeErroredMessage(kind: string, error: string): string {
  return `${kind} probe errored and resulted in unknown state: ${error}`
}
