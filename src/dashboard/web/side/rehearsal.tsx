import { Play, X } from 'lucide-react'
import type { ReactNode } from 'react'
import type { Outcome, WorkloadResult } from '../../../availability/rehearsal.js'
import { counted } from '../../../base/counted.js'
import type { RehearsalRun, RehearsalView, Subject } from '../../model.js'
import { useSection } from '../data/live.js'
import { useAction } from '../data/requests.js'
import { isSameSubject } from '../data/selection.js'
import { timeOfDay, wholeSeconds } from '../parts/format.js'
import { type State, Status, StatusMessage } from '../parts/status.js'
import { ErrorText, Prose } from '../parts/text.js'
import { ReadyChart } from './ready-chart.js'

const states: Readonly<Record<Outcome, State>> = {
  unaffected: { tone: 'good', label: 'Unaffected' },
  degraded: { tone: 'warning', label: 'Degraded' },
  unknown: { tone: 'unknown', label: 'Unknown' },
  interrupted: { tone: 'bad', label: 'Interrupted' },
  down: { tone: 'bad', label: 'Down' },
}

export function Rehearsal({ of }: { readonly of: Subject }): ReactNode {
  const latest = useSection('rehearsal')
  const run = latest && isSameSubject(latest.subject, of) ? latest : undefined
  const isRunning = run !== undefined && !run.result && !run.error
  const [rehearse, cancel] = [useAction('rehearse'), useAction('cancel-rehearsal')]
  const Icon = isRunning ? X : Play
  return (
    <section className="rehearsal" aria-label="Rehearsal">
      <div className="inspector-title">
        <p className="muted" role="status">
          {isRunning ? 'Copying the cluster and simulating the loss…' : summaryOf(run)}
        </p>
        <button type="button" className="button" onClick={() => (isRunning ? cancel.start({}) : rehearse.start({ ...of }))}>
          <Icon className="icon" />
          {isRunning ? 'Cancel' : 'Rehearse'}
        </button>
      </div>
      {isRunning && <progress aria-label="Rehearsing" />}
      <ErrorText text={rehearse.rejection ?? (run?.error && `At ${timeOfDay(run.startedAtMs)}: ${run.error}`)} />
      {run?.result && !run.isOutdated && <Result {...run.result} />}
      {run?.result && run.isOutdated && (
        <details>
          <summary>Outdated result</summary>
          <Result {...run.result} />
        </details>
      )}
    </section>
  )
}

function summaryOf(run: RehearsalRun | undefined): string {
  if (!run?.result) return 'Simulate the recovery on a copy. The cluster is only read.'
  const at = timeOfDay(run.startedAtMs)
  if (run.isOutdated) return `A node has failed or recovered since the rehearsal at ${at}.`
  return `Rehearsed at ${at}: ${counted(run.result.affected, 'workload')} affected, ${run.result.unaffected.toLocaleString('en-US')} unaffected.`
}

function Result({ controlPlane, effects, workloads, affected, simulatedSeconds, omissions, gaps, assumptions }: RehearsalView): ReactNode {
  return (
    <>
      {omissions.map((omission) => (
        <StatusMessage key={omission} tone="warning">
          <strong>Not rehearsed:</strong> <Prose text={omission} />
        </StatusMessage>
      ))}
      <StatusMessage tone={states[controlPlane.outcome].tone}>
        <strong>Control plane: {controlPlane.outcome}.</strong> <Prose text={controlPlane.reason} />
      </StatusMessage>
      {effects.map((effect) => (
        <StatusMessage key={effect} tone="bad">
          <Prose text={effect} />
        </StatusMessage>
      ))}
      <Notes title="The copy is incomplete" notes={gaps.filter((gap) => !omissions.includes(gap))} />
      <ul className="stack" aria-label="Affected workloads">
        {workloads.map((workload, at) => (
          <Workload key={at} workload={workload} endSeconds={simulatedSeconds} />
        ))}
      </ul>
      {affected > workloads.length && (
        <p className="muted small">
          These are the worst {workloads.length}. <code>quorate rehearse -o json</code> lists all workloads.
        </p>
      )}
      <Notes title="Assumptions" notes={assumptions} />
    </>
  )
}

function Workload({ workload, endSeconds }: { readonly workload: WorkloadResult; readonly endSeconds: number }): ReactNode {
  const { kind, namespace, name, outcome, interruptedSeconds, timeline, reason, fix, condition, callers, possibleOutcomes } = workload
  const { tone, label } = states[outcome]
  const length = outcome === 'interrupted' && interruptedSeconds !== undefined ? ` for ${wholeSeconds(interruptedSeconds * 1000)}` : ''
  const facts = {
    Reason: reason,
    Callers: callers?.join(', '),
    Fix: fix && `(not proven) ${fix}`,
    Condition: condition,
    'Possible outcomes': possibleOutcomes?.join(', '),
  }
  return (
    <li className="card workload">
      <p>
        <span className="muted">{kind}</span> <strong>{`${namespace}/${name}`}</strong>
      </p>
      <p>
        <Status tone={tone} label={label + length} />
      </p>
      {timeline && <ReadyChart timeline={timeline} endSeconds={endSeconds} />}
      {Object.entries(facts).map(
        ([title, text]) =>
          text && (
            <p key={title}>
              <span className="muted">{title}:</span> <Prose text={text} />
            </p>
          ),
      )}
    </li>
  )
}

function Notes({ title, notes }: { readonly title: string; readonly notes: readonly string[] }): ReactNode {
  if (notes.length === 0) return null
  return (
    <details>
      <summary>{title}</summary>
      <ul className="evidence stack">
        {notes.map((note, at) => (
          <li key={at}>
            <Prose text={note} />
          </li>
        ))}
      </ul>
    </details>
  )
}
