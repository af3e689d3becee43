import { RefreshCw } from 'lucide-react'
import type { ReactNode } from 'react'
import { counted } from '../../../base/counted.js'
import type { DoctorReport } from '../../model.js'
import { useSection } from '../data/live.js'
import { useAction } from '../data/requests.js'
import { timeOfDay } from '../parts/format.js'
import { type State, Status, StatusMessage } from '../parts/status.js'
import { Finding } from './finding.js'

const verdicts: Readonly<Record<DoctorReport['verdict'], State>> = {
  healthy: { tone: 'good', label: 'No failure found' },
  unhealthy: { tone: 'bad', label: 'Failures found' },
  inconclusive: { tone: 'unknown', label: 'Inconclusive' },
}

export function Doctor(): ReactNode {
  const { state, report, error } = useSection('doctor')
  const rerun = useAction('doctor')
  if (state === 'hidden') return <p className="muted empty">The doctor is hidden while a drill is running.</p>
  return (
    <div className="stack">
      <div className="inspector-title">
        <h2>{report ? <Status {...verdicts[report.verdict]} /> : 'Doctor'}</h2>
        <button type="button" className="button" aria-disabled={state === 'running'} onClick={() => rerun.start({})}>
          <RefreshCw className="icon" />
          {state === 'running' ? 'Checking…' : 'Check again'}
        </button>
      </div>
      {error && <StatusMessage tone="bad">The doctor failed: {error}</StatusMessage>}
      {report && (
        <>
          <p className="muted">
            The doctor ran {counted(report.checked, 'check')} at {timeOfDay(report.atMs)}. It did not test network traffic.
          </p>
          {report.findings.map((finding) => (
            <Finding key={finding.cause} finding={finding} />
          ))}
          {report.notChecked.length > 0 && (
            <details>
              <summary>{counted(report.notChecked.length, 'check')} could not run</summary>
              <ul className="evidence mono">
                {report.notChecked.map(({ check, why }, at) => (
                  <li key={at}>{`${check}: ${why}`}</li>
                ))}
              </ul>
            </details>
          )}
        </>
      )}
    </div>
  )
}
