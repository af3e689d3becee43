/** The workers, grouped by zone. A small cluster shows each worker with its pods, and a large one a list that renders only its visible rows. */
import { useVirtualizer } from '@tanstack/react-virtual'
import { MapPin } from 'lucide-react'
import { type ReactNode, useMemo, useRef, useState } from 'react'
import { counted } from '../../../base/counted.js'
import type { NodeView } from '../../model.js'
import { useIsStale, useNodes, useSection } from '../data/live.js'
import { subject } from '../data/selection.js'
import { FindingsMark, Selectable, SinglePointMark } from '../parts/selectable.js'
import { Status } from '../parts/status.js'
import { PodRow } from './pod-row.js'
import { isReporting, nodeState, powerStates } from './states.js'

const cardsMax = 12
const rowHeight = 28
const byName = new Intl.Collator('en', { numeric: true }).compare

export function Workers(): ReactNode {
  const nodes = useNodes()
  const [filter, setFilter] = useState('')
  const fleet = useSection('processes').find(({ name }) => name === 'fleet')
  const zones = useMemo(() => workersByZone([...nodes.values()]), [nodes])
  const count = zones.reduce((sum, [, workers]) => sum + workers.length, 0)
  const isLarge = count > cardsMax
  return (
    <div className="workers">
      <div className="tier-title">
        <h3>{counted(count, 'worker')}</h3>
        {fleet && fleet.power !== 'on' && (
          <Selectable of={subject('Process', fleet.name)} className="row">
            Simulator <Status {...powerStates[fleet.power]} />
          </Selectable>
        )}
        {isLarge && (
          <input
            type="search"
            aria-label="Find a worker"
            placeholder="Find a worker"
            value={filter}
            onChange={(event) => setFilter(event.target.value)}
          />
        )}
      </div>
      <ul className="zones">
        {zones.map(([zone, workers]) => (
          <li key={zone} className="zone">
            {(zone !== '' || zones.length > 1 || isLarge) && <ZoneTitle zone={zone} workers={workers} />}
            {isLarge ? (
              <WorkerList workers={workers.filter(({ name }) => name.includes(filter.trim()))} />
            ) : (
              <div className="worker-cards">
                {workers.map((node) => (
                  <WorkerCard key={node.name} node={node} />
                ))}
              </div>
            )}
            <SinglePointMark of={subject('Zone', zone)} />
          </li>
        ))}
      </ul>
    </div>
  )
}

/** A zone that has only control plane nodes is listed too, so that it can be selected. */
function workersByZone(nodes: readonly NodeView[]): [zone: string, workers: NodeView[]][] {
  const zones = new Map<string, NodeView[]>()
  for (const node of nodes.toSorted((a, b) => byName(a.name, b.name))) {
    if (!zones.has(node.zone) && (node.zone !== '' || node.role === 'worker')) zones.set(node.zone, [])
    if (node.role === 'worker') zones.get(node.zone)?.push(node)
  }
  return [...zones].toSorted(([a], [b]) => byName(a, b))
}

function ZoneTitle({ zone, workers }: { readonly zone: string; readonly workers: readonly NodeView[] }): ReactNode {
  const isStale = useIsStale()
  const [up, all] = [workers.filter(isReporting).length, workers.length].map((count) => count.toLocaleString('en-US'))
  const pods = workers.reduce((sum, node) => sum + node.pods, 0)
  const summary = (
    <span className="muted small number">{`${isStale ? all : `${up} of ${all}`} ${isStale ? 'known' : 'up'} · ${counted(pods, 'pod')}`}</span>
  )
  if (zone === '')
    return (
      <p className="zone-title">
        No zone <span className="spacer" /> {summary}
      </p>
    )
  const of = subject('Zone', zone)
  return (
    <Selectable of={of} className="zone-title">
      <MapPin className="icon muted" />
      <span className="name">{zone}</span>
      <span className="spacer" />
      {summary}
    </Selectable>
  )
}

function WorkerCard({ node }: { readonly node: NodeView }): ReactNode {
  const isStale = useIsStale()
  const state = nodeState(node, isStale)
  const { name, pods, podSample = [] } = node
  const of = subject('Node', name)
  return (
    <div className={`card edge-${state.tone}`}>
      <Selectable of={of} className="card-title">
        <span className="name">{name}</span>
        <span className="muted small">{counted(pods, 'pod')}</span>
        <span className="spacer" />
        <FindingsMark of={of} />
        <Status {...state} />
      </Selectable>
      {podSample.map((pod) => (
        <PodRow key={`${pod.namespace}/${pod.name}`} pod={pod} isCurrent={!isStale && isReporting(node)} />
      ))}
    </div>
  )
}

/** The workers that need attention come first. */
function WorkerList({ workers }: { readonly workers: readonly NodeView[] }): ReactNode {
  const isStale = useIsStale()
  const scroller = useRef<HTMLDivElement>(null)
  const rank = (node: NodeView): number => (isReporting(node) ? 1 + Number(node.readyPods === node.pods) : 0)
  const sorted = workers.toSorted((a, b) => rank(a) - rank(b))
  const rows = useVirtualizer({
    count: sorted.length,
    getScrollElement: () => scroller.current,
    estimateSize: () => rowHeight,
    overscan: 6,
  })
  if (sorted.length === 0) return <p className="muted small empty">No worker to show.</p>
  return (
    <div ref={scroller} className="card worker-list">
      <div style={{ height: rows.getTotalSize() }}>
        {rows.getVirtualItems().map(({ index, start }) => {
          const node = sorted[index] as NodeView
          const of = subject('Node', node.name)
          return (
            <div key={node.name} style={{ height: rowHeight, top: start }}>
              <Selectable of={of} className="row">
                <span className="name">{node.name}</span>
                <span className="spacer" />
                <FindingsMark of={of} />
                <span className="muted small number">
                  {node.readyPods < node.pods && `${node.readyPods} of `}
                  {counted(node.pods, 'pod')}
                </span>
                <Status {...nodeState(node, isStale)} />
              </Selectable>
            </div>
          )
        })}
      </div>
    </div>
  )
}
