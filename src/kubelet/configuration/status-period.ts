import { parseDurationMs } from '../../base/duration.js'

/** The default of nodeStatusReportFrequency. */
export const defaultReportMs = 300_000

/** The fields that the configuration file sets. */
export interface GivenFrequencies {
  readonly nodeStatusUpdateFrequency?: string
  readonly nodeStatusReportFrequency?: string
}

/** Returns how often a node reports an unchanged status. As upstream, an update frequency in the file is the default, and the minimum. */
export function statusPeriodMs({ nodeStatusUpdateFrequency, nodeStatusReportFrequency }: GivenFrequencies): number {
  const updateMs = parseDurationMs(nodeStatusUpdateFrequency ?? '')
  const reportMs = parseDurationMs(nodeStatusReportFrequency ?? '')
  return Math.max(reportMs || updateMs || defaultReportMs, updateMs || 10_000)
}
