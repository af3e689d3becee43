/** The results of `quorate e2e` as text. */
import { table } from '../../base/table.js'
import { escapeLine } from '../../base/terminal-text.js'
import type { CheckResult } from '../../e2e/check.js'
import type { E2eReport } from '../../e2e/e2e.js'

export function resultsText(report: E2eReport, cluster: string): string {
  const rows = report.checks.map(({ status, area, id, durationMs, message }) => [
    status === 'failed' ? 'FAILED' : status,
    `${area}/${id}`,
    status === 'skipped' ? '-' : seconds(durationMs),
    message,
  ])
  return `${table([['RESULT', 'CHECK', 'TIME', 'DETAILS'], ...rows])}\n\n${escapeLine(cluster)}: ${summaryOf(report)}`
}

function summaryOf({ verdict, checks, durationMs }: E2eReport): string {
  const having = (wanted: CheckResult['status']) => checks.filter(({ status }) => status === wanted)
  const areas = [...new Set(having('failed').map(({ area }) => area))]
  const outcome = {
    passed: 'passed',
    failed: `failed in ${areas.join(', ')}`,
    inconclusive: 'inconclusive, because no pod could be tested',
  }
  const counts = (['passed', 'failed', 'skipped'] as const).map((status) => `${having(status).length} ${status}`)
  return `${outcome[verdict]} (${counts.join(', ')}, ${seconds(durationMs)})`
}

const seconds = (ms: number) => `${(ms / 1000).toFixed(1)} s`
