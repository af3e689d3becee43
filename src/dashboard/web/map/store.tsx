import { Crown, Database } from 'lucide-react'
import type { ReactNode } from 'react'
import type { MemberView, Subject } from '../../model.js'
import { useIsStale, useNodes, useSection } from '../data/live.js'
import { subject } from '../data/selection.js'
import { FindingsMark, Selectable, SinglePointMark } from '../parts/selectable.js'
import { Status } from '../parts/status.js'
import { memberStates, powerStates } from './states.js'

export function Store(): ReactNode {
  const { kind, members } = useSection('store')
  const quorum = useSection('margin').tolerance?.store
  if (members.length === 0) return null
  return (
    <div className="store">
      <ul className="tier" aria-label={kind === 'embedded' ? 'Store' : 'etcd members'}>
        {members.map((member) => (
          <li key={member.name}>
            <Member member={member} />
          </li>
        ))}
      </ul>
      {kind !== 'embedded' && quorum && (
        <p className="quorum">
          <Status
            tone={quorum.healthy < quorum.needed ? 'bad' : quorum.tolerated === 0 ? 'warning' : 'good'}
            label={quorum.healthy < quorum.needed ? 'No quorum' : 'Quorum'}
          />
          <span className="muted">
            {quorum.healthy} of {quorum.total} healthy, {quorum.needed} needed
          </span>
        </p>
      )}
    </div>
  )
}

function Member({ member: { name, role, term, lag } }: { readonly member: MemberView }): ReactNode {
  const { kind } = useSection('store')
  const power = useSection('processes').find((process) => process.name === name)?.power
  const isHost = useNodes().get(name)?.role === 'etcd'
  const [isStale, cluster] = [useIsStale(), useSection('cluster')]
  const of: Subject = power ? subject('Process', name) : isHost ? subject('Node', name) : subject('Component', `etcd/${name}`)
  const current = power && (kind === 'embedded' || power !== 'on') ? powerStates[power] : memberStates[role]
  const state = isStale && cluster.kind === 'other' ? ({ tone: 'unknown', label: 'Stale' } as const) : current
  return (
    <Selectable of={of} className={`card member edge-${state.tone}`}>
      <Database className="icon muted" />
      <span className="name">{kind === 'embedded' ? 'Embedded store' : kind === 'stacked' ? 'etcd' : name}</span>
      {kind === 'stacked' && <span className="muted small">on {name}</span>}
      <span className="muted small number">
        {[term && `term ${term}`, lag !== undefined && role !== 'leader' && `lag ${lag}`].filter(Boolean).join(' · ')}
      </span>
      <span className="spacer" />
      <FindingsMark of={of} />
      {role === 'leader' ? (
        <span className="chip tone-leader">
          <Crown className="icon" />
          Leader
        </span>
      ) : (
        <Status {...state} />
      )}
      <SinglePointMark of={of} />
    </Selectable>
  )
}
