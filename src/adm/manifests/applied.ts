/**
 * Records the static pods and the kubelet configuration that Quorate generated on this node, and the cluster's configuration. An upgrade
 * compares them with the node's files to tell a hand edit from a changed configuration. Releases up to 0.6.0 wrote no records.
 */
import { QuorateError } from '../../base/errors.js'
import { isRecord } from '../../base/record.js'
import type { Document } from '../../kubelet/configuration/read.js'
import type { StaticPod } from '../../manifests/static-pod.js'
import type { ClusterConfiguration } from '../config/types.js'
import { stateDirectory } from '../endpoint/manifests.js'
import type { NodeFiles } from '../machine/node-files.js'

export const appliedDirectory = `${stateDirectory}/applied`
const configurationPath = `${appliedDirectory}/configuration.json`
export const appliedKubeletPath = `${appliedDirectory}/kubelet-configuration.json`
export const formatVersion = 1

export interface AppliedPod {
  /** The pod as the configuration describes it. */
  readonly generated: StaticPod
  /** The same pod after the latest --patches for it. */
  readonly patched?: StaticPod | undefined
}

export interface AppliedKubelet {
  /** The cluster's KubeletConfiguration. */
  readonly shared: Document
  /** The same configuration with this host's settings. */
  readonly generated: Document
  /** The same configuration after the latest --patches for it. */
  readonly patched?: Document | undefined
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

export function recordKubelet(files: NodeFiles, { shared, generated, patched }: AppliedKubelet): void {
  files.write(appliedKubeletPath, JSON.stringify({ formatVersion, shared, generated, patched }))
}

export function recordedKubelet(files: NodeFiles): AppliedKubelet | undefined {
  return read<AppliedKubelet>(files, appliedKubeletPath)
}

export function recordConfiguration(files: NodeFiles, cluster: ClusterConfiguration): void {
  files.write(configurationPath, JSON.stringify({ formatVersion, cluster }))
}

export function recordedConfiguration(files: NodeFiles): ClusterConfiguration | undefined {
  return read<{ cluster: ClusterConfiguration }>(files, configurationPath)?.cluster
}

/** Returns undefined if the record is damaged or has a later format. */
export function parseApplied<T>(text: string): T | undefined {
  try {
    const record: unknown = JSON.parse(text)
    return isRecord(record) && record.formatVersion === formatVersion ? (record as T) : undefined
  } catch {
    return undefined
  }
}

function read<T>(files: NodeFiles, path: string): T | undefined {
  const text = files.read(path)
  if (text === undefined) return undefined
  const record = parseApplied<T>(text)
  if (record) return record
  throw new QuorateError('FileUnreadable', `${path} cannot be read: it is damaged, or a later release wrote it`, {
    remedy: 'Remove the file, then run the command again. The upgrade then keeps every setting that the configuration does not have.',
  })
}
