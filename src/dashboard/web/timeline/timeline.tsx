import { scaleSqrt } from 'd3-scale'
import { Activity } from 'lucide-react'
import { type ReactNode, useState } from 'react'
import { counted } from '../../../base/counted.js'
import type { Failover, RequestSummary } from '../../model.js'
import { useNow, useSection } from '../data/live.js'
import { duration, timeOfDay } from '../parts/format.js'
import { Axis, tickSeconds } from './axis.js'
import { Bar, type Position, StepRow } from './step-row.js'

export function Timeline(): ReactNode {
  const failovers = useSection('failovers')
  const isLocal = useSection('cluster').kind !== 'other'
  // A choice lasts until the next failover starts.
  const [choice, setChoice] = useState<{ readonly id: number; readonly newestId: number }>()
  const [newest] = failovers
  const shown = (choice?.newestId === newest?.id && failovers.find(({ id }) => id === choice?.id)) || newest
  return (
    <section className="panel" id="timeline" aria-labelledby="timeline-title">
      <div className="panel-title">
        <h2 id="timeline-title">Failover timeline</h2>
        <span className="spacer" />
        {newest && shown && failovers.length > 1 ? (
          <select
            aria-label="Failover"
            value={shown.id}
            onChange={(event) => setChoice({ id: Number(event.target.value), newestId: newest.id })}
          >
            {failovers.map(({ id, title, startMs }) => (
              <option key={id} value={id}>{`${timeOfDay(startMs)} · ${title}`}</option>
            ))}
          </select>
        ) : (
          shown && <span className="muted small number">Started at {timeOfDay(shown.startMs)}</span>
        )}
      </div>
      {shown ? (
        <Steps failover={shown} />
      ) : (
        <p className="muted empty">
          No failure has happened since the dashboard started.{' '}
          {isLocal
            ? 'Select a node and kill it to see each step of the failover.'
            : 'If a node or a leader fails, each step will appear here.'}
        </p>
      )}
    </section>
  )
}

function Steps({ failover: { startMs, steps, requests } }: { readonly failover: Failover }): ReactNode {
  const nowMs = useNow(200)
  const lastMs = Math.max(
    startMs,
    ...steps.map(({ phase, endMs = 0, dueAtMs = 0 }) => (phase === 'running' ? Math.max(nowMs, dueAtMs) : endMs)),
  )
  const endSeconds = tickSeconds.find((seconds) => seconds >= Math.max(5, (lastMs - startMs) / 1000)) ?? (lastMs - startMs) / 1000
  // An election takes a second and an eviction minutes. On a square-root scale, both are visible.
  const scale = scaleSqrt([0, endSeconds * 1000], [0, 100]).clamp(true)
  const position: Position = (atMs) => scale(Math.max(0, atMs - startMs))
  return (
    <>
      <Axis scale={scale} />
      <ol className="steps">
        {steps.map((step) => (
          <StepRow key={step.id} step={step} nowMs={nowMs} position={position} />
        ))}
      </ol>
      <Requests requests={requests} position={position} untilMs={Math.min(nowMs, lastMs)} />
    </>
  )
}

interface RequestsProps {
  readonly requests: RequestSummary
  readonly position: Position
  readonly untilMs: number
}

function Requests({ requests: { total, failed, slowestMs, troubles }, position, untilMs }: RequestsProps): ReactNode {
  const slowest = total > failed ? ` The slowest success took ${slowestMs < 1_000 ? `${slowestMs} ms` : duration(slowestMs)}.` : ''
  return (
    <div className="step requests">
      <Activity className="icon muted" />
      <span className="step-text">
        <span>A client without retries</span>
        <span className="muted small">{`${failed} of ${counted(total, 'request')} failed.${slowest}`}</span>
      </span>
      <span className="track" aria-hidden>
        <Bar kind="served" from={0} to={position(untilMs)} />
        {troubles.map(({ startMs, endMs, hasFailed }) => (
          <Bar key={`${startMs} ${hasFailed}`} kind={hasFailed ? 'outage' : 'slow'} from={position(startMs)} to={position(endMs)} />
        ))}
      </span>
    </div>
  )
}
