import { type ReactNode, use } from 'react'
import { useSection } from '../data/live.js'
import { fullName, SelectionContext } from '../data/selection.js'
import { keepFocus } from '../parts/kept-focus.js'
import { Doctor } from './doctor.js'
import { Drills } from './drills.js'
import { Inspector } from './inspector.js'

const tabs = ['Inspect', 'Doctor', 'Drills'] as const
export type Tab = (typeof tabs)[number]

interface SidePanelProps {
  readonly tab: Tab
  onTab(tab: Tab): void
  onDeselect(): void
}

export function SidePanel({ tab, onTab, onDeselect }: SidePanelProps): ReactNode {
  const { selected } = use(SelectionContext)
  const isLocal = useSection('cluster').kind !== 'other'
  const findings = useSection('doctor').report?.findings.length
  const badges = { Inspect: undefined, Doctor: findings || undefined, Drills: useSection('drill').running && 'running' }
  return (
    <aside ref={keepFocus} className={`panel side ${selected ? 'sheet' : ''}`} aria-label="Details">
      <div className="tabs">
        {tabs
          .filter((name) => isLocal || name !== 'Drills')
          .map((name) => (
            <button key={name} type="button" aria-pressed={name === tab} onClick={() => onTab(name)}>
              {name} {badges[name] && <span className="chip">{badges[name]}</span>}
            </button>
          ))}
      </div>
      <div className="side-body" role="region" aria-label={tab} tabIndex={0}>
        {tab === 'Inspect' && selected && <Inspector key={`${selected.kind}/${fullName(selected)}`} of={selected} onClose={onDeselect} />}
        {tab === 'Inspect' && !selected && (
          <p className="muted empty">Select a node, zone, component or pod on the map. A node or zone also shows what its loss would do.</p>
        )}
        {tab === 'Doctor' && <Doctor />}
        {tab === 'Drills' && <Drills />}
      </div>
    </aside>
  )
}
