import { Fragment, type ReactNode } from 'react'
import type { PredictionGroup, Subject } from '../../model.js'
import { useIsStale } from '../data/live.js'
import { StatusMessage } from '../parts/status.js'
import { Rehearsal } from './rehearsal.js'

export function WhatIf({ of, prediction }: { readonly of: Subject; readonly prediction: readonly PredictionGroup[] }): ReactNode {
  const isStale = useIsStale()
  return (
    <section className="what-if" aria-label="What if">
      <h3>If {of.name} were lost</h3>
      {prediction.map(({ title, lines, more }) => (
        <Fragment key={title}>
          <h4>{title}</h4>
          {lines.map(({ tone, name, text }, at) => (
            <StatusMessage key={at} tone={tone}>
              {name && <strong>{name}</strong>} {text}
            </StatusMessage>
          ))}
          {more > 0 && <p className="muted small">{more.toLocaleString('en-US')} more are affected.</p>}
        </Fragment>
      ))}
      {isStale && <p className="muted small">This prediction uses stale data from the API.</p>}
      <h4>Recovery</h4>
      <Rehearsal of={of} />
    </section>
  )
}
