/**
 * Records the static pods that Quorate generated on this node, and their configuration. An upgrade compares them with the node's files to
 * tell a hand edit from a changed configuration. Releases up to 0.6.0 wrote no records.
 */
import { QuorateError } from '../../base/errors.js'
import { isRecord } from '../../base/record.js'
import type { StaticPod } from '../../manifests/static-pod.js'
import type { ClusterConfiguration } from '../config/types.js'
import { stateDirectory } from '../endpoint/manifests.js'
import type { NodeFiles } from '../machine/node-files.js'

export const appliedDirectory = `${stateDirectory}/applied`
const configurationPath = `${appliedDirectory}/configuration.json`
const formatVersion = 1

export interface AppliedPod {
  /** The pod as the configuration describes it. */
  readonly generated: StaticPod
  /** The same pod after the latest --patches for it. */
  readonly patched?: StaticPod | undefined
}

export function appliedPodPath(name: string): string {
  return `${appliedDirectory}/${name}.json`
}

export function recordPod(files: NodeFiles, { generated, patched }: AppliedPod): void {
  files.write(appliedPodPath(generated.metadata.name), JSON.stringify({ formatVersion, generated, patched }))
}

export function recordedPod(files: NodeFiles, name: string): AppliedPod | undefined {
  return read<AppliedPod>(files, appliedPodPath(name))
}

export function recordConfiguration(files: NodeFiles, cluster: ClusterConfiguration): void {
  files.write(configurationPath, JSON.stringify({ formatVersion, cluster }))
}

export function recordedConfiguration(files: NodeFiles): ClusterConfiguration | undefined {
  return read<{ cluster: ClusterConfiguration }>(files, configurationPath)?.cluster
}

function read<T>(files: NodeFiles, path: string): T | undefined {
  const text = files.read(path)
  if (text === undefined) return undefined
  try {
    const record: unknown = JSON.parse(text)
    if (isRecord(record) && record.formatVersion === formatVersion) return record as T
  } catch {
    // The error below covers this case.
  }
  throw new QuorateError('FileUnreadable', `${path} cannot be read: it is damaged, or a later release wrote it`, {
    remedy: 'Remove the file, then run the command again. The upgrade then keeps every setting that the configuration does not have.',
  })
}
