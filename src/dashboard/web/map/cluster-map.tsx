import { EyeOff, History } from 'lucide-react'
import type { ReactNode } from 'react'
import { useIsStale, useSection } from '../data/live.js'
import { Prose } from '../parts/text.js'
import { ControlPlane } from './control-plane.js'
import { Unscheduled } from './unscheduled.js'
import { Workers } from './workers.js'

export function ClusterMap(): ReactNode {
  const blindSpots = useSection('blindSpots')
  const isStale = useIsStale()
  return (
    <section className={`panel map ${isStale ? 'stale' : ''}`} aria-labelledby="map-title">
      <div className="panel-title">
        <h2 id="map-title">Cluster map</h2>
        {isStale && (
          <span className="chip tone-warning">
            <History className="icon" />
            Stale API data
          </span>
        )}
      </div>
      <ControlPlane />
      <Workers />
      <Unscheduled />
      {blindSpots.length > 0 && (
        <ul className="blind-spots" aria-label="Not visible">
          {blindSpots.map((text) => (
            <li key={text}>
              <EyeOff className="icon" />
              <span>
                <Prose text={text} />
              </span>
            </li>
          ))}
        </ul>
      )}
    </section>
  )
}
