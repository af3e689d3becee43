/** The record of a node's last renewal check. It has the settings for a run without the API, and the problems for the doctor. */
import { isRecord } from '../../../base/record.js'
import { stateDirectory } from '../../endpoint/manifests.js'
import { unitName } from '../../timers/task.js'
import type { RenewalSettings } from './plan.js'

export const renewalUnit = unitName('certificates')
export const recordPath = `${stateDirectory}/certificate-renewal.json`

const version = 1

export interface RenewalRecord extends RenewalSettings {
  readonly problems: readonly string[]
}

export function recordText({ certificatesDir, validityMs, problems }: RenewalRecord): string {
  return `${JSON.stringify({ version, certificatesDir, validityMs, problems }, undefined, 2)}\n`
}

/** Returns undefined for a missing or damaged record, which must not keep a node from renewing. The next run writes it again. */
export function parseRecord(text: string | undefined): RenewalRecord | undefined {
  let data: unknown
  try {
    data = JSON.parse(text ?? '')
  } catch {
    return undefined
  }
  if (!isRecord(data) || data.version !== version) return undefined
  const { certificatesDir, validityMs, problems } = data
  if (typeof certificatesDir !== 'string' || typeof validityMs !== 'number' || !Array.isArray(problems)) return undefined
  return { certificatesDir, validityMs, problems: problems.map(String) }
}
