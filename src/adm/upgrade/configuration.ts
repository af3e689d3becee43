/** Reads a v1beta4 UpgradeConfiguration, which holds timeouts and the flags of `upgrade apply` and `upgrade node`. */
import { isRecord } from '../../base/record.js'
import type { Warning } from '../../base/warning.js'
import { badConfig, readDocuments } from '../config/documents.js'
import { clusterDocumentWarnings, ignoredFieldWarnings } from '../config/ignored-fields.js'
import type { Timeouts } from '../config/types.js'

export interface UpgradeSettings {
  readonly kubernetesVersion?: string
  readonly certificateRenewal?: boolean
  readonly etcdUpgrade?: boolean
  readonly dryRun?: boolean
  readonly force?: boolean
  readonly ignorePreflightErrors?: readonly string[]
  readonly skipPhases?: readonly string[]
  readonly printConfig?: boolean
  /** The directory that contains the patches. */
  readonly patches?: string
  readonly timeouts?: Partial<Timeouts>
}

/** Throws QuorateError BadConfig with all validation errors. `warn` receives a line for each part of the file that has no effect. */
export function readUpgradeSettings(
  text: string,
  source: string,
  verb: 'plan' | 'apply' | 'node',
  warn: (line: Warning) => void,
): UpgradeSettings {
  const documents = readDocuments(text, source)
  const { UpgradeConfiguration: document } = documents.kubeadm
  if (!document) throw badConfig(source, ['no UpgradeConfiguration document found'])
  for (const line of [
    ...documents.warnings,
    ...ignoredFieldWarnings('UpgradeConfiguration', document),
    ...clusterDocumentWarnings(documents),
  ])
    warn(line)
  const { timeouts } = document
  const { forceUpgrade, patches, ...given } = isRecord(document[verb]) ? document[verb] : {}
  return {
    ...given,
    ...(forceUpgrade === undefined ? {} : { force: forceUpgrade === true }),
    ...(isRecord(patches) && typeof patches.directory === 'string' ? { patches: patches.directory } : {}),
    ...(isRecord(timeouts) ? { timeouts } : {}),
  }
}
