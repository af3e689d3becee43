/** Reads times from the progress lines of `quorate up`, which are the same for all releases, drivers and distributions. */

function secondsUntil(step: string, output: string): number {
  const seconds = new RegExp(`^ *(\\d+\\.\\d) s  ${step}`, 'm').exec(output)?.[1]
  if (seconds === undefined) throw new Error(`"quorate up" did not print the step "${step}":\n${output}`)
  return Number(seconds)
}

/** Returns the seconds from the moment that all hosts run and have their software until all nodes and system pods are Ready. */
export function bootedToReadySeconds(output: string): number {
  return secondsUntil('All nodes are Ready', output) - secondsUntil('Started hosts:', output)
}
