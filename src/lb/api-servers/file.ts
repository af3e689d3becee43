/** The API servers that were known last, in a file: a node that starts while the address it joined by is gone still finds the cluster. */
import { messageOf } from '../../base/errors.js'
import { readIfPresent, writeFileWhole } from '../../base/node/files.js'
import type { Logger } from '../../base/logger.js'
import { isRecord } from '../../base/record.js'
import type { Backend } from '../balancer.js'

/** [] when there is none, or none that can be read: the file is only a memory. */
export function readServers(file: string, logger: Logger): Backend[] {
  try {
    const value = JSON.parse(readIfPresent(file) ?? '[]') as unknown
    return Array.isArray(value) ? value.filter(isBackend) : []
  } catch (error) {
    logger.warn('Failed to read the saved list of API servers', { file, error: messageOf(error) })
    return []
  }
}

export function writeServers(file: string, servers: readonly Backend[]): void {
  writeFileWhole(file, `${JSON.stringify(servers)}\n`, { durable: true })
}

function isBackend(value: unknown): value is Backend {
  return isRecord(value) && typeof value.name === 'string' && typeof value.host === 'string' && Number.isInteger(value.port)
}
