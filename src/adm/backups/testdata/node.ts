/** The files of a control plane node, as the phases of `init` write them. */
import { realClock } from '../../../base/real-clock.js'
import { scratchDirectory } from '../../../base/testdata/scratch.js'
import { loadInit } from '../../config/load.js'
import { type NodeFiles, nodeFiles } from '../../machine/node-files.js'
import { readPatches } from '../../patches/patches.js'
import { certsPhase } from '../../phases/init/certs.js'
import type { InitContext } from '../../phases/init/context.js'
import { controlPlanePhase, etcdPhase } from '../../phases/init/control-plane.js'
import { kubeconfigPhase } from '../../phases/init/kubeconfig.js'
import { kubeletStartPhase } from '../../phases/init/kubelet.js'
import { runPhases } from '../../phases/phase.js'

export const etcdVersion = () => ({ text: '3.6.8', major: 3, minor: 6, patch: 8 })

export const clusterText = (fields = ''): string =>
  `apiVersion: kubeadm.k8s.io/v1beta4\nkind: ClusterConfiguration\nencryptionAlgorithm: ECDSA-P256\n${fields}`

export async function initNode(text: string = clusterText(), files: NodeFiles = nodeFiles(scratchDirectory())): Promise<InitContext> {
  const loaded = loadInit({ text, name: 'kubeadm.yaml' }, { hostname: 'cp-1', address: '192.168.50.11' })
  const { patches } = loaded.init
  const context = {
    ...loaded,
    files,
    nowMs: Date.now(),
    clock: realClock(),
    hostname: 'other-name',
    service: { start: async () => undefined },
    print: () => undefined,
    etcdVersion,
    patches: patches && readPatches(files, patches.directory),
  } as unknown as InitContext
  await runPhases([certsPhase, kubeconfigPhase, etcdPhase, controlPlanePhase, kubeletStartPhase], context)
  return context
}
