/** `quorate down` and `quorate delete` for a lab. */
import { QuorateError } from '../../../base/errors.js'
import { type LocalContext, processesOf, withClusterLock } from '../../context.js'
import { keepingLegacyVolumes } from '../../linux/legacy-volumes.js'
import { removeContexts } from '../../api/user-kubeconfig.js'
import { Fabric } from '../../linux/namespaces/fabric.js'
import { Host } from '../../linux/namespaces/host.js'
import { discardDirectory } from '../../home/discard.js'
import { entriesOf } from '../../home/entries.js'
import { clusterPaths } from '../../home/paths.js'
import { allSettled } from './all-settled.js'
import { openLab } from './lab.js'
import { fabricDirectory } from './lab-state.js'
import { gatewayProcess, stopNetwork } from './network.js'

/** Shuts down the hosts, and returns the names of those that were running. */
export function downLab(context: LocalContext, name: string): Promise<string[]> {
  return withClusterLock(context, name, async () => {
    const lab = openLab(context, name)
    const running = lab.hosts().filter((host) => host.running)
    const names = [...running.map((host) => host.name), ...(lab.processes.running(gatewayProcess) ? [gatewayProcess] : [])]
    await allSettled(running.map((host) => keepingLegacyVolumes({ pid: host.pid, disk: host.diskPath('/') }, () => host.shutDown())))
    await stopNetwork(lab)
    return names
  })
}

/** Finds the hosts by their directories, so that it also works if cluster.json is damaged. */
export async function removeLab(context: LocalContext, name: string): Promise<void> {
  const kubeconfigs = mergedKubeconfigs(context, name)
  const paths = clusterPaths(context.home, name)
  const fabric = new Fabric({ dir: fabricDirectory(paths), clock: context.clock })
  const hosts = entriesOf(paths.node('')).map(
    (host, at) => new Host(fabric, { name: host, dir: paths.node(host), number: at + 1, init: 'systemd' }),
  )
  await allSettled(hosts.map((host) => host.powerCut()))
  await processesOf(context, paths).kill(gatewayProcess)
  await fabric.stop()
  await removeContexts(context, name, kubeconfigs)
  discardDirectory(paths)
}

function mergedKubeconfigs(context: LocalContext, name: string): readonly string[] {
  try {
    return openLab(context, name).state.mergedInto
  } catch (error) {
    if (error instanceof QuorateError && error.code === 'StateDamaged') return []
    throw error
  }
}
