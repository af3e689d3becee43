import { X } from 'lucide-react'
import { Fragment, type ReactNode, useEffect, useRef } from 'react'
import type { Details, PodView, Subject } from '../../model.js'
import { useIsStale, useNodes, useSection } from '../data/live.js'
import { usePolled } from '../data/requests.js'
import { findingsOn, fullName, subject } from '../data/selection.js'
import { isReporting, podTone } from '../map/states.js'
import { FindingsMark, Selectable } from '../parts/selectable.js'
import { ToneIcon } from '../parts/status.js'
import { ErrorText } from '../parts/text.js'
import { Controls } from './controls.js'
import { Events, Logs } from './events-and-logs.js'
import { Finding } from './finding.js'
import { WhatIf } from './what-if.js'

export function Inspector({ of, onClose }: { readonly of: Subject; onClose(): void }): ReactNode {
  const { data: details, error } = usePolled<Details>('details', { ...of }, 600)
  const findings = findingsOn(of, useSection('doctor'))
  const isLocal = useSection('cluster').kind !== 'other'
  const isStale = useIsStale()
  const heading = useRef<HTMLHeadingElement>(null)
  useEffect(() => heading.current?.focus(), [of])
  const hasLogs = ['Pod', 'Component', 'Process'].includes(of.kind) || (of.kind === 'Node' && isLocal)
  return (
    <div className="stack" tabIndex={-1} onKeyDown={({ key }) => key === 'Escape' && onClose()}>
      <div className="inspector-title">
        <h2 ref={heading} tabIndex={-1}>
          <span className="muted small">{of.kind}</span> {fullName(of)}
        </h2>
        <button type="button" className="icon-button" aria-label="Close the inspector" onClick={onClose}>
          <X className="icon" />
        </button>
      </div>
      <ErrorText text={error} />
      {details && !details.exists && <p className="muted">This {of.kind.toLowerCase()} does not exist.</p>}
      {details?.exists && (
        <>
          {isLocal && <Controls of={of} />}
          {findings.map((finding) => (
            <Finding key={finding.cause} finding={finding} />
          ))}
          {details.prediction && <WhatIf of={of} prediction={details.prediction} />}
          {details.facts.length > 0 && (
            <section>
              <h3>Status{isStale && of.kind !== 'Process' && ' (API data is stale)'}</h3>
              <dl className="facts">
                {details.facts.map(([label, value]) => (
                  <Fragment key={label}>
                    <dt>{label}</dt>
                    <dd>{value}</dd>
                  </Fragment>
                ))}
              </dl>
            </section>
          )}
          {details.pods && <Pods node={of.name} pods={details.pods} />}
          {of.kind !== 'Zone' && of.kind !== 'Process' && <Events of={of} />}
          {hasLogs && <Logs of={of} containers={details.containers ?? []} />}
        </>
      )}
    </div>
  )
}

function Pods({ node, pods }: { readonly node: string; readonly pods: readonly PodView[] }): ReactNode {
  const [view, isStale] = [useNodes().get(node), useIsStale()]
  return (
    <section>
      <h3>Pods</h3>
      {pods.length === 0 && <p className="muted">The node has no pods.</p>}
      {pods.map((pod) => {
        const of = subject('Pod', pod.name, pod.namespace)
        return (
          <Selectable key={fullName(of)} of={of} className="row small">
            <ToneIcon tone={podTone(pod, !isStale && view !== undefined && isReporting(view))} />
            <span className="name">{fullName(of)}</span>
            <span className="spacer" />
            <FindingsMark of={of} />
            <span className="muted">{pod.state}</span>
          </Selectable>
        )
      })}
    </section>
  )
}
