/** The contract between the recorder of a failover and the code that knows each of its steps. */
import type { Step } from '../model.js'
import { hostFailure } from '../view/nodes.js'
import type { Picture } from '../view/picture.js'

/** Follows the steps that one failure sets off. */
export interface Tracker {
  /** While a tracker has unfinished steps, the recorder ignores new trackers with the same key. */
  readonly key: string
  /**
   * Returns the present state of each step. The recorder adds the missing times, and freezes a step that is done or skipped.
   * It removes any other step that is no longer returned.
   */
  steps(now: Picture): readonly Step[]
}

/** Compares two consecutive pictures, and returns a tracker for each new failure. */
export type Detector = (before: Picture, now: Picture) => readonly Tracker[]

/** Returns whether a component stopped between two pictures, even if the kubelet has already restarted it. */
export function hasStopped(name: string, node: string, before: Picture, now: Picture): boolean {
  const [was, is] = [before, now].map(({ components }) => components.find((each) => each.name === name && each.node === node))
  if (was?.state !== 'Running' || is?.state === 'Unknown' || hostFailure(now.nodes.get(node))) return false
  return is?.state !== 'Running' || is.restarts > was.restarts
}

export function isServing(name: string, node: string, { components, nodes }: Picture): boolean {
  return !hostFailure(nodes.get(node)) && components.some((each) => each.name === name && each.node === node && each.ready)
}
