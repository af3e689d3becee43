/**
 * Stops the kubelet for a setting that it cannot honor. Earlier releases started with some of them, and their nodes must still start.
 * The first start of such a node therefore records the settings that it has, and only those stay tolerated.
 */
import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { messageOf, QuorateError } from '../../base/errors.js'
import type { Logger } from '../../base/logger.js'
import { readIfPresent, writeFileAtomically } from '../../base/node/files.js'
import { isEarlierGate } from '../../component-base/features/earlier-gates.js'
import { changesResult, type IgnoredSetting, ignoredText, logTolerated } from '../../component-base/ignored/ignored-settings.js'
import type { Violation } from '../../kubelet/configuration/constraints.js'

/** The first line of the record. A record without it is from a kubelet that accepted other values and feature gates. */
const versionLine = '# version 3'
const invalidPrefix = 'the value of '

/** Describes a field with which the kubelet of Kubernetes does not start. */
export function invalidSetting({ field, rule }: Violation): IgnoredSetting {
  return { setting: `${invalidPrefix}${field}`, reason: `it ${rule}`, impact: changesResult }
}

/** Returns whether the kubelet that wrote an outdated record may have accepted the setting. */
function wasAccepted(setting: string): boolean {
  const [, gate = ''] = /^(?:featureGates\.|--feature-gates=)(\w+)/.exec(setting) ?? []
  return setting.startsWith(invalidPrefix) || isEarlierGate(gate, true) || isEarlierGate(gate, false)
}

/** Logs the settings, or throws BadConfiguration. */
export type SettingsGuard = (ignored: readonly IgnoredSetting[]) => void

export interface GuardOptions {
  readonly rootDir: string
  readonly certDir: string
  readonly logger: Logger
}

/** Create the guard before the kubelet writes any other file, because those show that the node has run before. */
export function settingsGuard({ rootDir, certDir, logger }: GuardOptions): SettingsGuard {
  const file = join(rootDir, 'tolerated-settings')
  const recorded = readIfPresent(file)
  const isFromEarlierRelease = recorded === undefined && [join(rootDir, 'pods'), join(certDir, 'kubelet.crt')].some(existsSync)
  const lines = recorded?.split('\n') ?? []
  const tolerated = new Set(lines.filter((line) => line !== '' && !line.startsWith('#')))
  const isOutdated = recorded !== undefined && !lines.includes(versionLine)
  const record = (): void => {
    try {
      writeFileAtomically(file, [versionLine, ...tolerated].map((setting) => `${setting}\n`).join(''))
    } catch (error) {
      logger.debug('Cannot record the tolerated settings', { path: file, error: messageOf(error) })
    }
  }
  if (recorded === undefined && !isFromEarlierRelease) record()
  return (ignored) => {
    const serious = ignored.filter(({ impact }) => impact === changesResult)
    if (isFromEarlierRelease || isOutdated) {
      for (const { setting } of serious) if (isFromEarlierRelease || wasAccepted(setting)) tolerated.add(setting)
      record()
    }
    const rejected = serious.filter(({ setting }) => !tolerated.has(setting))
    if (rejected.length > 0)
      throw new QuorateError('BadConfiguration', `cannot start the kubelet: ${rejected.map(ignoredText).join(' ')}`, {
        remedy: "Correct the cause, or remove each setting from the kubelet's configuration file or flags.",
      })
    logTolerated(logger, ignored)
  }
}
