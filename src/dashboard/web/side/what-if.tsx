import type { ReactNode } from 'react'
import type { Leader, Reduction } from '../../../availability/what-if.js'
import { counted } from '../../../base/counted.js'
import type { LossView, Subject } from '../../model.js'
import { useIsStale, useNodes, useSection } from '../data/live.js'
import { wholeSeconds } from '../parts/format.js'
import { StatusMessage } from '../parts/status.js'
import { marginTones } from '../top/margin.js'
import { Rehearsal } from './rehearsal.js'

const linesMax = 5

export function WhatIf({ of, loss }: { readonly of: Subject; readonly loss: LossView }): ReactNode {
  const { margin, leaders, services, budgets, pods, unknown } = loss
  const isStale = useIsStale()
  const isVisible = useSection('components').length > 0
  const power = useNodes().get(of.name)?.power ?? 'on'
  if (of.kind === 'Node' && power !== 'on') return null
  return (
    <section className="what-if" aria-label="What if">
      <h3>If {of.name} were lost</h3>
      <h4>Margin afterward</h4>
      {margin && <StatusMessage tone={marginTones[margin.level]}>{margin.sentence}</StatusMessage>}
      {!margin && isVisible && <StatusMessage tone="good">The control plane would not be affected.</StatusMessage>}
      {!margin && !isVisible && <StatusMessage tone="unknown">The control plane is not visible.</StatusMessage>}
      <Group
        title="Leaders"
        items={leaders}
        line={margin?.level === 'down' ? strandedLine : leaderLine}
        none={unknown.includes('Leases') ? undefined : 'No leader would change.'}
      />
      <Group
        title="Services"
        items={services}
        line={serviceLine}
        none={unknown.includes('EndpointSlices') ? undefined : 'No Service would lose an endpoint.'}
      />
      <Group
        title="Disruption budgets"
        items={budgets}
        line={budgetLine}
        none={unknown.includes('PodDisruptionBudgets') || unknown.includes('pods') ? undefined : 'No budget would lose a pod.'}
      />
      {pods.moves + pods.waits + pods.lost > 0 && <h4>Pods</h4>}
      {pods.moves > 0 && (
        <StatusMessage tone="warning">
          {counted(pods.moves, 'pod')} would be recreated after eviction, if other nodes have room.
        </StatusMessage>
      )}
      {pods.waits > 0 && (
        <StatusMessage tone="bad">{counted(pods.waits, 'StatefulSet pod')} would wait until the node returns or is deleted.</StatusMessage>
      )}
      {pods.lost > 0 && <StatusMessage tone="bad">{counted(pods.lost, 'pod')} without a controller would not be recreated.</StatusMessage>}
      {isStale && <p className="muted small">This prediction uses stale data from the API.</p>}
      <h4>Recovery</h4>
      <Rehearsal of={of} />
    </section>
  )
}

interface GroupProps<T> {
  readonly title: string
  readonly items: readonly T[]
  line(item: T): ReactNode
  /** The sentence for an empty group. Undefined if the dashboard lacks the data to know that the group is empty. */
  readonly none: string | undefined
}

function Group<T>({ title, items, line, none }: GroupProps<T>): ReactNode {
  return (
    <>
      <h4>{title}</h4>
      {items.slice(0, linesMax).map(line)}
      {items.length > linesMax && <p className="muted small">{(items.length - linesMax).toLocaleString('en-US')} more are affected.</p>}
      {items.length === 0 && <StatusMessage tone={none ? 'good' : 'unknown'}>{none ?? 'The dashboard cannot read them.'}</StatusMessage>}
    </>
  )
}

function leaderLine({ name, leaseMs }: Leader): ReactNode {
  return (
    <StatusMessage key={name} tone="warning">
      <strong>{name}</strong>{' '}
      {leaseMs === undefined ? 'would need an election.' : `would have no leader for about ${wholeSeconds(leaseMs)}.`}
    </StatusMessage>
  )
}

function strandedLine({ name }: Leader): ReactNode {
  return (
    <StatusMessage key={name} tone="bad">
      <strong>{name}</strong> would have no leader until the control plane is back.
    </StatusMessage>
  )
}

function serviceLine({ name, before, after }: Reduction): ReactNode {
  return (
    <StatusMessage key={name} tone={after === 0 ? 'bad' : 'warning'}>
      <strong>{name}</strong> {after === 0 ? 'would have no endpoint left.' : `would keep ${after} of ${before} endpoints.`}
    </StatusMessage>
  )
}

function budgetLine({ name, after, needed }: Reduction): ReactNode {
  return (
    <StatusMessage key={name} tone={after < needed ? 'bad' : 'good'}>
      <strong>{name}</strong> would {after < needed ? 'be violated' : 'hold'}, with {counted(after, 'healthy pod')} and {needed} required.
    </StatusMessage>
  )
}
