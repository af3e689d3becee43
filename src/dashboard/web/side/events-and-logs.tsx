import { type ReactNode, useLayoutEffect, useRef, useState } from 'react'
import type { EventView, Subject } from '../../model.js'
import { useSection } from '../data/live.js'
import { usePolled } from '../data/requests.js'
import { timeOfDay } from '../parts/format.js'
import { StatusMessage } from '../parts/status.js'
import { Prose } from '../parts/text.js'

/** Each refresh is a request to the cluster, so a cluster that may be in production is asked less often. */
function useRefreshMs(): number {
  return useSection('cluster').kind === 'other' ? 5_000 : 1_000
}

function Unavailable({ error }: { readonly error: string | undefined }): ReactNode {
  return <p className="muted">{error ? <Prose text={error} /> : 'Loading…'}</p>
}

export function Events({ of }: { readonly of: Subject }): ReactNode {
  const { data: events, error } = usePolled<readonly EventView[]>('events', { ...of }, useRefreshMs())
  return (
    <section>
      <h3>Events</h3>
      {(error || !events) && <Unavailable error={error} />}
      {events?.length === 0 && !error && <p className="muted">There are no recent events.</p>}
      {events?.map(({ atMs, isWarning, reason, message, count }, at) => (
        <StatusMessage key={at} tone={isWarning ? 'warning' : 'good'}>
          <strong>{reason}</strong>{' '}
          <span className="muted small number">{`${timeOfDay(atMs)}${count > 1 ? ` · ${count} times` : ''}`}</span>
          <br />
          {message}
        </StatusMessage>
      ))}
    </section>
  )
}

export function Logs({ of, containers }: { readonly of: Subject; readonly containers: readonly string[] }): ReactNode {
  const [container, setContainer] = useState('')
  const { data: text, error } = usePolled<string>('logs', { ...of, container }, useRefreshMs())
  const box = useRef<HTMLPreElement>(null)
  const isAtEnd = useRef(true)
  useLayoutEffect(() => {
    if (box.current && isAtEnd.current) box.current.scrollTop = box.current.scrollHeight
  }, [text])
  const noteScroll = ({ scrollTop, clientHeight, scrollHeight }: HTMLElement): void => {
    isAtEnd.current = scrollTop + clientHeight >= scrollHeight - 8
  }
  return (
    <section>
      <h3>Logs</h3>
      {containers.length > 1 && (
        <select aria-label="Container" value={container || containers[0]} onChange={(event) => setContainer(event.target.value)}>
          {containers.map((name) => (
            <option key={name}>{name}</option>
          ))}
        </select>
      )}
      {(error || text === undefined) && <Unavailable error={error} />}
      {text === '' && <p className="muted">The log is empty.</p>}
      {text && (
        <pre
          ref={box}
          className="log"
          tabIndex={0}
          role="region"
          aria-label="Log lines"
          onScroll={(event) => noteScroll(event.currentTarget)}
        >
          {text}
        </pre>
      )}
    </section>
  )
}
