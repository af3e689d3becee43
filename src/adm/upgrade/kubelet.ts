/** Computes the kubelet's file that an upgrade writes: the cluster's configuration, with the node's hand edits and earlier patches. */
import type { Document } from '../../kubelet/configuration/read.js'
import { parseStoredConfig } from '../config/stored.js'
import type { ClusterConfiguration } from '../config/types.js'
import { kubeletConfiguration } from '../kubelet/config.js'
import { sharedDiskLines } from '../kubelet/shared-disk.js'
import { type AppliedKubelet, recordedKubelet } from '../manifests/applied.js'
import { type KubeletHost, kubeletVersions, withHostSettings } from '../phases/init/kubelet.js'
import { kubeletConfigPath } from '../service/kubelet-service.js'
import type { Change } from './edits.js'
import { mergeSettings } from './merge.js'
import type { SharedChange } from './shared-configuration.js'

export interface KubeletChange extends Change<Document> {
  /** The record for the next upgrade. */
  readonly applied: AppliedKubelet
}

export function kubeletChange(
  shared: Pick<SharedChange, 'merged' | 'earlier'>,
  cluster: ClusterConfiguration,
  host: KubeletHost,
): KubeletChange {
  const record = recordedKubelet(host.files)
  const versions = kubeletVersions(shared.merged, host)
  const wanted = versions.patched ?? versions.generated
  const current = parseStoredConfig(
    withoutLabSettings(host.files.read(kubeletConfigPath) ?? '{}'),
    kubeletConfigPath,
    'KubeletConfiguration',
  )
  const change = { path: kubeletConfigPath, current, applied: { ...versions, patched: versions.patched ?? record?.patched } }
  // Emptying the file is the way to have it written again.
  if (Object.keys(current).length === 0) return { ...change, merged: wanted, kept: [], conflicts: [] }
  // An edited ConfigMap is no evidence of the earlier file, so only the defaults are known.
  const earlier = shared.earlier ?? [{}, unsetFields(shared.merged)].map((fields) => kubeletConfiguration(cluster, fields))
  const merged = mergeSettings({
    current,
    wanted,
    generated: record ? [record.generated] : earlier.map((each) => withHostSettings(each, host)),
    patched: versions.patched && record?.patched,
    // The wanted endpoint was read from this file, and early releases set no resolvConf.
    isOwn: (setting, value) => setting === 'containerRuntimeEndpoint' || (!record && setting === 'resolvConf' && value === undefined),
  })
  return { ...change, ...merged }
}

/** kubeadm stores the durations and the logging options that the user has not set, with zero values. */
function unsetFields(stored: Document): Document {
  const durations = Object.entries(stored).filter(([, value]) => value === '0s')
  return { ...Object.fromEntries(durations), logging: { flushFrequency: 0, verbosity: 0 } }
}

/** A lab's own additions are no edits, and the lab appends them again if they are still needed. */
function withoutLabSettings(text: string): string {
  return Object.values(sharedDiskLines).reduce((rest, lines) => rest.replace(`${lines}\n`, ''), text)
}
