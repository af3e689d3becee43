import { Cable, type LucideIcon, Pause, Play, Power, Unplug, Zap } from 'lucide-react'
import type { ReactNode } from 'react'
import type { ControlVerb, NodeView, Subject, ClusterView } from '../../model.js'
import { useNodes, useSection } from '../data/live.js'
import { useAction } from '../data/requests.js'
import { isSameSubject } from '../data/selection.js'
import { timeOfDay } from '../parts/format.js'
import { ErrorText, Prose } from '../parts/text.js'

const buttons: Readonly<Record<ControlVerb, { readonly label: string; readonly Icon: LucideIcon; readonly title: string }>> = {
  kill: { label: 'Kill', Icon: Zap, title: 'Crash it, as in a power failure' },
  stop: { label: 'Stop', Icon: Power, title: 'Shut it down gracefully' },
  pause: { label: 'Pause', Icon: Pause, title: 'Freeze it, as in a hang' },
  partition: { label: 'Partition', Icon: Unplug, title: 'Cut it off from the network' },
  start: { label: 'Start', Icon: Play, title: 'Start it again' },
  resume: { label: 'Resume', Icon: Play, title: 'Let it continue' },
  heal: { label: 'Heal', Icon: Cable, title: 'Undo all network partitions' },
}

type Target = Pick<NodeView, 'power' | 'partition'>

export function Controls({ of }: { readonly of: Subject }): ReactNode {
  const action = useAction('control')
  const control = useSection('controls').find(({ subject }) => isSameSubject(subject, of))
  const isRunning = control !== undefined && !control.problem
  const cluster = useSection('cluster')
  const verbs = verbsFor(of, useTargets(of), cluster)
  if (verbs.length === 0) return null
  const hint = of.kind === 'Node' && !cluster.canPartition ? 'To partition nodes, create a lab with `--driver docker`.' : ''
  return (
    <div className="stack tight" role="group" aria-label="Controls" tabIndex={-1}>
      <div className="buttons">
        {verbs.map((verb) => {
          const { label, Icon, title } = buttons[verb]
          // A disabled button would lose the keyboard focus.
          const act = (): void => void (isRunning || action.start({ ...of, verb }))
          return (
            <button key={verb} type="button" className={`button ${verb}`} title={title} aria-disabled={isRunning} onClick={act}>
              <Icon className="icon" />
              {label}
            </button>
          )
        })}
      </div>
      <p className="muted small" role="status">
        <Prose text={isRunning ? 'Working…' : hint} />
      </p>
      <ErrorText text={action.rejection ?? (control?.problem && `At ${timeOfDay(control.problem.atMs)}: ${control.problem.text}`)} />
    </div>
  )
}

function useTargets({ kind, name }: Subject): readonly Target[] {
  const [nodes, processes] = [[...useNodes().values()], useSection('processes')]
  if (kind === 'Process') return processes.filter((process) => process.name === name)
  if (kind === 'Zone') return nodes.filter(({ zone }) => zone === name)
  const node = kind === 'Component' ? name.split('/')[1] : kind === 'Node' && name
  return nodes.filter((each) => each.name === node)
}

function verbsFor(
  { kind }: Subject,
  targets: readonly Target[],
  { canPartition = false, canPauseProcesses = false }: ClusterView,
): ControlVerb[] {
  const has = (power: Target['power']): boolean => targets.some((target) => target.power === power)
  if (kind === 'Component') return has('on') ? ['kill'] : []
  const isPartitioned = targets.some(({ partition }) => partition !== undefined)
  const offered: Record<ControlVerb, boolean> = {
    start: has('off'),
    resume: has('paused'),
    heal: isPartitioned,
    kill: has('on') || has('paused'),
    stop: has('on'),
    pause: has('on') && (canPauseProcesses || kind !== 'Process'),
    partition: canPartition && kind === 'Node' && has('on') && !isPartitioned,
  }
  return (Object.keys(offered) as ControlVerb[]).filter((verb) => offered[verb])
}
