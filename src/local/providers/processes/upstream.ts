/** The settings and checks of a cluster whose control plane nodes run the binaries of an upstream release. */
import { packageVersion } from '../../../api/version.js'
import { delayScale } from '../../../base/timeout-scale.js'
import type { ComponentArgs } from '../../config/layout/components.js'
import type { ClusterSettings } from '../../config/layout/settings.js'
import type { LocalContext } from '../../context.js'
import { binariesFor, binaryPath } from '../../upstream/binaries.js'
import { releaseDirectory } from '../../upstream/release.js'
import { egressConfigFile } from './node-process/upstream/config.js'

/** Returns the directory of a cluster's upstream binaries, or undefined if it runs Quorate's components. */
export function binariesOf({ home }: LocalContext, settings: ClusterSettings | undefined): string | undefined {
  return settings?.upstream && releaseDirectory(home, settings.upstream)
}

/** Throws QuorateError if a binary is missing. Its directory may have been moved or emptied since the cluster was created. */
export function checkBinaries(context: LocalContext, { upstream }: ClusterSettings = {}): void {
  if (upstream) for (const binary of binariesFor.processes) binaryPath(context, upstream, binary)
}

/** Returns the version that the nodes report. A kubelet must not be newer than its API server. */
export function kubeletVersionOf(settings: ClusterSettings | undefined): string | undefined {
  return settings?.upstream && `${settings.upstream.version.split('+')[0]}+quorate.${packageVersion}`
}

/** Returns the flags that upstream's components need, in addition to kubeadm's, when they run on one machine without containers. */
export function upstreamArgs(): Required<ComponentArgs> {
  const scale = delayScale()
  // Quorate's components lengthen these times themselves on a slow machine.
  const election = Object.entries(scale > 1 ? { 'lease-duration': 15, 'renew-deadline': 10, 'retry-period': 2 } : {}).map(
    ([name, seconds]) => ({ name: `leader-elect-${name}`, value: `${seconds * scale}s` }),
  )
  return {
    'kube-apiserver': [
      { name: 'egress-selector-config-file', value: egressConfigFile },
      // Without it, open watches delay a graceful shutdown by a minute.
      { name: 'shutdown-send-retry-after', value: 'true' },
    ],
    // The controller manager creates this directory, and its default is outside the node's root.
    'kube-controller-manager': [{ name: 'flex-volume-plugin-dir', value: '/var/lib/kubelet/volume-plugins' }, ...election],
    'kube-scheduler': election,
  }
}
