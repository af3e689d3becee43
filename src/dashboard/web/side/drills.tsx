import { CircleCheck, Flag, Lightbulb, Shuffle, Timer } from 'lucide-react'
import type { ReactNode } from 'react'
import type { DrillChoice, DrillOutcome, DrillVerb, RunningDrill, SolutionStep } from '../../model.js'
import { useNow, useSection } from '../data/live.js'
import { useAction, usePolled } from '../data/requests.js'
import { wholeSeconds } from '../parts/format.js'
import { Status, StatusMessage } from '../parts/status.js'
import { Command, ErrorText, Prose } from '../parts/text.js'

type Act = (verb: DrillVerb, id?: string) => void

const progressTexts: Readonly<Partial<Record<DrillVerb, string>>> = {
  start: 'Setting up the drill…',
  check: 'Checking…',
  end: 'Undoing the drill…',
}

export function Drills(): ReactNode {
  const { running, isExam, pending, outcome, error } = useSection('drill')
  const { start, rejection } = useAction('drill')
  const act: Act = (verb, id = '') => void (pending || start({ verb, id }))
  return (
    <div className="stack" role="group" aria-label="Drill" tabIndex={-1}>
      {running && <Task drill={running} />}
      {running && !isExam && <Actions drill={running} act={act} isBusy={pending !== undefined} />}
      {isExam && (
        <p className="muted">
          An exam is running. Continue it in the terminal with <code>quorate drill exam</code>.
        </p>
      )}
      <div className="stack tight" role="status">
        {pending && <p className="muted">{progressTexts[pending]}</p>}
        {outcome?.problems && <Problems problems={outcome.problems} />}
        {outcome?.solution && <Solution solution={outcome.solution} fixedInMs={outcome.fixedInMs} />}
      </div>
      <ErrorText text={rejection ?? error} />
      {!running && !isExam && !pending && <Choices act={act} />}
    </div>
  )
}

function Task({
  drill: { title, area, level, task, namespace, filesDirectory, startedAtMs, hints },
}: {
  readonly drill: RunningDrill
}): ReactNode {
  const elapsed = wholeSeconds(useNow(1_000) - startedAtMs)
  return (
    <>
      <div className="inspector-title">
        <h2>
          <span className="muted small">{`${area}, level ${level}`}</span> {title}
        </h2>
        <span className="chip tone-leader number" role="timer">
          <Timer className="icon" />
          {elapsed}
        </span>
      </div>
      <blockquote>{task}</blockquote>
      <dl className="facts">
        <dt>Start in</dt>
        <dd>{namespace ? `namespace ${namespace}` : 'the whole cluster, including its hosts'}</dd>
        {filesDirectory && <dt>Files</dt>}
        {filesDirectory && <dd>{filesDirectory}</dd>}
      </dl>
      {hints.map((hint) => (
        <p key={hint} className="status-message">
          <Lightbulb className="icon tone-warning" role="img" aria-label="Hint" />
          <span>
            <Prose text={hint} />
          </span>
        </p>
      ))}
    </>
  )
}

function Actions({
  drill: { hintsLeft },
  act,
  isBusy,
}: {
  readonly drill: RunningDrill
  readonly act: Act
  readonly isBusy: boolean
}): ReactNode {
  return (
    <div className="buttons">
      <button type="button" className="button start" aria-disabled={isBusy} onClick={() => act('check')}>
        <CircleCheck className="icon" />
        Check
      </button>
      <button type="button" className="button" aria-disabled={isBusy || hintsLeft === 0} onClick={() => act('hint')}>
        <Lightbulb className="icon" />
        Hint ({hintsLeft} left)
      </button>
      <button type="button" className="button" aria-disabled={isBusy} onClick={() => act('end')}>
        <Flag className="icon" />
        Give up
      </button>
    </div>
  )
}

function Problems({ problems }: { readonly problems: readonly string[] }): ReactNode {
  return (
    <>
      <h3>Not done yet</h3>
      {problems.map((problem) => (
        <StatusMessage key={problem} tone="bad">
          {problem}
        </StatusMessage>
      ))}
    </>
  )
}

function Solution({
  solution,
  fixedInMs,
}: {
  readonly solution: NonNullable<DrillOutcome['solution']>
  readonly fixedInMs?: number
}): ReactNode {
  const section = (title: string, steps: readonly SolutionStep[]): ReactNode =>
    steps.length > 0 && (
      <>
        <h3>{title}</h3>
        {steps.map(({ kind, text }, at) =>
          kind === 'prose' ? <p key={at}>{text}</p> : <Command key={at} text={text} canCopy={kind === 'command'} />,
        )}
      </>
    )
  return (
    <>
      <h2>{fixedInMs === undefined ? 'The drill has ended' : <Status tone="good" label={`Done in ${wholeSeconds(fixedInMs)}`} />}</h2>
      <p>{solution.fault}</p>
      {section('How to diagnose it', solution.diagnosis)}
      {section('One way to do it', solution.fix)}
    </>
  )
}

function Choices({ act }: { readonly act: Act }): ReactNode {
  const { data: drills, error } = usePolled<readonly DrillChoice[]>('drills', {}, 30_000)
  return (
    <>
      <div className="inspector-title">
        <h2>Choose a drill</h2>
        <button type="button" className="button start" onClick={() => act('start')}>
          <Shuffle className="icon" />
          Random
        </button>
      </div>
      <p className="muted">A drill breaks this cluster or sets a task. You solve it with kubectl.</p>
      <ErrorText text={error} />
      <ul>
        {drills?.map(({ id, title, area, level, isDone }) => (
          <li key={id}>
            <button type="button" className="selectable drill-choice" onClick={() => act('start', id)}>
              <span>{title}</span>
              <span className="muted small">{`${area}, level ${level}${isDone ? ', done' : ''}`}</span>
            </button>
          </li>
        ))}
      </ul>
    </>
  )
}
