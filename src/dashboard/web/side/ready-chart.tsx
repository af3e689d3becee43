import type { ReactNode } from 'react'
import type { ReadyCount } from '../../../availability/rehearsal.js'
import { wholeSeconds } from '../parts/format.js'

/** The share of the width, in percent, that shows the state before the loss. The final state gets the same share. */
const margin = 8

interface ReadyChartProps {
  readonly timeline: readonly ReadyCount[]
  /** The end of the time axis, which all charts of a rehearsal share. */
  readonly endSeconds: number
}

/** A step chart of a workload's ready replicas. Its label states the same in words. */
export function ReadyChart({ timeline, endSeconds }: ReadyChartProps): ReactNode {
  const [first, ...changes] = timeline
  if (!first) return null
  const last = changes.at(-1) ?? first
  const lowest = timeline.reduce((low, each) => (each.ready < low.ready ? each : low))
  const top = Math.max(1, ...timeline.map(({ ready }) => ready))
  const end = Math.max(1, endSeconds, last.seconds)
  const steps = changes.map(({ seconds, ready }) => `H${margin + (seconds / end) * (100 - 2 * margin)}V${top - ready}`)
  const line = `M0 ${top - first.ready}${steps.join('')}H100`
  const later = changes.filter((each) => each === lowest || each === last)
  const words = [`${first.ready} before the loss`, ...later.map(({ seconds, ready }) => `${ready} after ${wholeSeconds(seconds * 1000)}`)]
  return (
    <div className="ready-chart muted small" role="img" aria-label={`Ready replicas: ${words.join(', ')}`}>
      <div className="counts">
        <span>{top}</span>
        <span>0</span>
      </div>
      <svg viewBox={`0 0 100 ${top}`} preserveAspectRatio="none" aria-hidden>
        <path className="area" d={`${line}V${top}H0Z`} />
        <path className="line" d={line} />
      </svg>
      <div className="times">
        <span>Loss</span>
        <span>Ready replicas</span>
        <span>{wholeSeconds(end * 1000)}</span>
      </div>
    </div>
  )
}
