/** Saves the last known API servers, so that a restarted node finds the cluster even if the server that it joined through is down. */
import { messageOf } from '../../base/errors.js'
import { readIfPresent, writeFileAtomically } from '../../base/node/files.js'
import type { Logger } from '../../base/logger.js'
import { isRecord } from '../../base/record.js'
import { warning } from '../../base/warning.js'
import type { Backend } from '../balancer.js'

/** Returns an empty list if the file is missing or unreadable, because the file is only a cache. */
export function readServers(file: string, logger: Logger): Backend[] {
  try {
    const value = JSON.parse(readIfPresent(file) ?? '[]') as unknown
    return Array.isArray(value) ? value.filter(isBackend) : []
  } catch (error) {
    logger.warn(
      warning('Failed to read the saved list of API servers', {
        changesNoResult: 'the file only caches the list, which the API provides again',
      }),
      { file, error: messageOf(error) },
    )
    return []
  }
}

export function writeServers(file: string, servers: readonly Backend[]): void {
  writeFileAtomically(file, `${JSON.stringify(servers)}\n`, { durable: true })
}

function isBackend(value: unknown): value is Backend {
  return isRecord(value) && typeof value.name === 'string' && typeof value.host === 'string' && Number.isInteger(value.port)
}
