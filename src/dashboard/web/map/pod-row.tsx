import type { ReactNode } from 'react'
import type { PodView } from '../../model.js'
import { subject } from '../data/selection.js'
import { FindingsMark, Selectable } from '../parts/selectable.js'
import { ToneIcon } from '../parts/status.js'
import { podTone } from './states.js'

/** `isCurrent` is false if the pod's status may be out of date. */
export function PodRow({ pod, isCurrent }: { readonly pod: PodView; readonly isCurrent: boolean }): ReactNode {
  const of = subject('Pod', pod.name, pod.namespace)
  return (
    <Selectable of={of} className="row small">
      <ToneIcon tone={podTone(pod, isCurrent)} label={pod.state} />
      <span className="name">{pod.name}</span>
      <span className="spacer" />
      <FindingsMark of={of} />
      {!pod.isReady && <span className="muted">{pod.state}</span>}
    </Selectable>
  )
}
