import type { ScalePower } from 'd3-scale'
import { type ReactNode, useCallback, useState } from 'react'
import { wholeSeconds } from '../parts/format.js'

/** The axis ends at one of these, so that it does not move with every second. */
export const tickSeconds = [0, 1, 5, 15, 30, 60, 120, 240, 420, 600, 1_800, 3_600, 14_400, 86_400]
const labelPixels = 44

/** `scale` turns milliseconds into percent. */
export function Axis({ scale }: { readonly scale: ScalePower<number, number> }): ReactNode {
  const [pixels, setPixels] = useState(0)
  const measure = useCallback((track: HTMLElement) => {
    const observer = new ResizeObserver(() => setPixels(track.clientWidth))
    observer.observe(track)
    return () => observer.disconnect()
  }, [])
  return (
    <div className="step axis" aria-hidden>
      <span ref={measure} className="track">
        {ticksOf(scale, (100 * labelPixels) / pixels).map((ms) => (
          <span key={ms} className="tick" style={{ left: `${scale(ms)}%` }}>
            {wholeSeconds(ms)}
          </span>
        ))}
      </span>
    </div>
  )
}

/** Returns the ticks whose labels do not overlap. */
function ticksOf(scale: ScalePower<number, number>, labelPercent: number): number[] {
  const ticks: number[] = []
  for (const ms of tickSeconds.map((seconds) => seconds * 1000).filter((each) => each <= (scale.domain()[1] ?? 0)))
    if (ticks.length === 0 || scale(ms) - scale(ticks.at(-1) ?? 0) >= labelPercent) ticks.push(ms)
  return ticks
}
