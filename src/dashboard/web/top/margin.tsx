import { ArrowDown, type LucideIcon, ShieldAlert, ShieldCheck, ShieldQuestionMark, ShieldX } from 'lucide-react'
import type { ReactNode } from 'react'
import type { SinglePoint } from '../../../availability/tolerance.js'
import type { MarginView } from '../../model.js'
import { useSection } from '../data/live.js'
import type { Tone } from '../parts/status.js'
import { ProbeStrip } from './probe-strip.js'

const marginTones: Readonly<Record<MarginView['level'], Tone>> = {
  tolerant: 'good',
  exhausted: 'warning',
  down: 'bad',
  unknown: 'unknown',
}
const shields: Readonly<Record<MarginView['level'], LucideIcon>> = {
  tolerant: ShieldCheck,
  exhausted: ShieldAlert,
  down: ShieldX,
  unknown: ShieldQuestionMark,
}

export function Margin(): ReactNode {
  const { level, sentence, tolerance } = useSection('margin')
  const running = useSection('failovers').flatMap(({ steps }) => steps.filter(({ phase }) => phase === 'running'))
  const points = level === 'down' ? [] : (tolerance?.singlePointsOfFailure ?? [])
  const Shield = shields[level]
  return (
    <section className="panel margin" aria-label="Margin">
      <span className={`shield tone-${marginTones[level]}`}>
        <Shield aria-hidden />
      </span>
      <div className="margin-text">
        <p className="sentence" role="status">
          {sentence}
        </p>
        <p className="muted">
          {points.length > 0 && `Single ${points.length === 1 ? 'point' : 'points'} of failure: ${points.map(pointName).join(', ')}. `}
          {running.length > 0 && (
            <a href="#timeline">
              See the failover
              <ArrowDown className="icon" />
            </a>
          )}
        </p>
      </div>
      <ProbeStrip />
    </section>
  )
}

const processNames: Readonly<Record<string, string>> = { lb: 'the load balancer', store: 'the embedded store', gateway: 'the gateway' }

function pointName({ kind, name }: SinglePoint): string {
  return (kind === 'process' && processNames[name]) || name
}
