/** Replaces the kube-proxy addon with files on each node. */
import { join } from 'node:path'
import { ignoreNotFound } from '../../../../api/status.js'
import type { PodSpec } from '../../../../api/types/core-v1.js'
import { readIfPresent, writeFileAtomically } from '../../../../base/node/files.js'
import { retry } from '../../../../base/poll.js'
import { resources } from '../../../../client/resources.js'
import { createKubeconfig, kubeconfigText } from '../../../../pki/kubeconfig.js'
import type { ImageFile } from '../../../images/tar.js'
import { virtualIpOf } from '../addresses.js'
import { workingControlPlane } from '../bootstrap.js'
import { connectToLab } from '../kubeconfig.js'
import type { Lab } from '../lab.js'

const name = 'kube-proxy'
/** The pod mounts its ConfigMap here, so the configuration needs no change. */
const directory = '/var/lib/kube-proxy'
const apiTimeoutMs = 120_000

export const kubeProxyPod: PodSpec = { containers: [{ name, command: [name, `--config=${directory}/config.conf`] }] }

/** Deletes the addon, and returns the files that its service needs, with paths relative to a host's root. */
export async function replaceAddon(lab: Lab, signal: AbortSignal): Promise<ImageFile[]> {
  const { clock } = lab.context
  const config = await retry({ clock, timeoutMs: apiTimeoutMs, intervalMs: 500, signal }, () => takeConfiguration(lab))
  const host = await workingControlPlane(lab)
  const [cert, key] = await Promise.all([host.read('/etc/kubernetes/pki/ca.crt'), host.read('/etc/kubernetes/pki/ca.key')])
  // Every cluster binds this user to the ClusterRole system:node-proxier.
  const user = 'system:kube-proxy'
  const kubeconfig = await createKubeconfig({
    ca: { cert, key },
    server: `https://${virtualIpOf(lab.state)}:6443`,
    user,
    nowMs: clock.now(),
  })
  return [
    { path: `${directory.slice(1)}/config.conf`, content: `${config}\n` },
    { path: `${directory.slice(1)}/kubeconfig.conf`, content: kubeconfigText(kubeconfig), mode: 0o600 },
  ]
}

/** The lab's directory keeps the configuration for nodes that are added later. */
async function takeConfiguration(lab: Lab): Promise<string> {
  const file = join(lab.paths.dir, 'kube-proxy.yaml')
  const client = connectToLab(lab)
  try {
    const configMaps = client.resource(resources.configMaps)
    const config = readIfPresent(file) ?? (await configMaps.get('kube-system', name)).data?.['config.conf'] ?? ''
    writeFileAtomically(file, config, { durable: true })
    await ignoreNotFound(client.resource(resources.daemonSets).delete('kube-system', name))
    await ignoreNotFound(configMaps.delete('kube-system', name))
    return config
  } finally {
    await client.close()
  }
}
