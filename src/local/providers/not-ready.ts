/** Describes the nodes and pods that a cluster of either provider is still waiting for. */
import { QuorateError } from '../../base/errors.js'
import { slowMachineHint } from '../../base/timeout-scale.js'
import { commandOn } from '../context.js'
import { quotedLines } from '../logs/log-excerpt.js'
import type { Pod } from '../../api/types/core-v1.js'

export interface Unready {
  readonly name: string
  readonly cause?: string | undefined
}

const shownMax = 5

/** Returns the first few names, and the number of the others. */
export function namesOf(unready: readonly Unready[]): string {
  const names = unready.slice(0, shownMax).map(({ name }) => name)
  const others = unready.length - names.length
  return others > 0 ? `${names.join(', ')} and ${others} more` : names.join(', ')
}

/** Returns the error of a wait that has timed out. `diagnosis` is the Quorate command that helps to find the cause. */
export function notReadyInTime(cluster: string, unready: readonly Unready[], diagnosis: string): QuorateError {
  const causes = quotedLines(
    'Last status',
    unready.slice(0, shownMax).flatMap(({ name, cause }) => (cause ? [`${name}: ${cause}`] : [])),
  )
  return new QuorateError('NotReady', `timed out waiting for cluster "${cluster}" to be Ready: ${namesOf(unready)}${causes}`, {
    remedy: `The cluster is still running. To find the cause, run \`quorate status ${cluster}\` and \`${commandOn(cluster, diagnosis)}\`. ${slowMachineHint}`,
  })
}

export function whyPodNotReady({ status }: Pod): string | undefined {
  const { state, lastState } = status?.containerStatuses?.find(({ ready }) => !ready) ?? {}
  const exit = (state?.terminated ?? lastState?.terminated)?.message?.trim()
  return exit || state?.waiting?.message || state?.waiting?.reason || status?.conditions?.find(({ message }) => message)?.message
}
