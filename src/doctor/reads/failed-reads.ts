/** Describes the reads that failed, so that the report shows them even if every check continued without the data. */
import type { NotChecked } from './cluster-view.js'
import { andMore, clipped } from '../objects/text.js'
import { grouped } from '../objects/workloads.js'
import type { FailedRead } from './reader.js'

const targetsMax = 3

/** Returns one entry for each kind of failure, whatever the order of the responses was. */
export function describeFailures(failures: readonly FailedRead[]): readonly NotChecked[] {
  const sorted = failures.toSorted((a, b) => a.target.localeCompare(b.target))
  return grouped(sorted, ({ source, code, isExcused }) => `${source} ${code} ${isExcused}`).map((alike) => {
    const [first] = alike
    const targets = [...new Set(alike.map(({ target }) => target))]
    const names = `${first.source === 'logs' ? 'the logs of ' : ''}${targets.slice(0, targetsMax).join(', ')}${andMore(targets, targetsMax)}`
    const why = `cannot read ${names}: ${clipped(first.message)}`
    return { check: first.source, why, ...(first.isExcused ? {} : { remedy: remedyFor(first) }) }
  })
}

export const throttlingRemedy =
  'The API server is throttling requests. Run the doctor again when it is less busy, or as a user with a higher priority level.'

function remedyFor({ source, code }: FailedRead): string {
  if (code === 429) return throttlingRemedy
  if (code === 413) return 'Read the logs whose lines are too long with kubectl.'
  if (source === 'logs') return 'Check that the API server can reach the kubelets of the pods whose logs are missing.'
  if (code === 401) return 'The API server stopped accepting your credentials. Renew them, and run the doctor again.'
  return 'Run the doctor again. If the same requests fail, check etcd, or the conversion webhook or aggregated API server behind them.'
}
