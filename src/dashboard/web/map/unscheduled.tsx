import type { ReactNode } from 'react'
import { counted } from '../../../base/counted.js'
import { useIsStale, useSection } from '../data/live.js'
import { PodRow } from './pod-row.js'

/** The pods that no node's card can show. */
export function Unscheduled(): ReactNode {
  const { count, sample } = useSection('unscheduled')
  const isStale = useIsStale()
  if (count === 0) return null
  return (
    <>
      <div className="tier-title">
        <h3>{counted(count, 'unscheduled pod')}</h3>
        {count > sample.length && <span className="muted small">The first {sample.length} are shown.</span>}
      </div>
      <div className="card unscheduled">
        {sample.map((pod) => (
          <PodRow key={`${pod.namespace}/${pod.name}`} pod={pod} isCurrent={!isStale} />
        ))}
      </div>
    </>
  )
}
