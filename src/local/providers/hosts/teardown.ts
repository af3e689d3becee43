/** `quorate down` and `quorate delete` for a lab. */
import { existsSync, readdirSync } from 'node:fs'
import { QuorateError } from '../../../base/errors.js'
import { remove } from '../../../base/node/files.js'
import { type LocalContext, processesOf, withClusterLock } from '../../context.js'
import { removeContexts } from '../../api/user-kubeconfig.js'
import { Fabric } from '../../linux/namespaces/fabric.js'
import { Host } from '../../linux/namespaces/host.js'
import { clusterPaths } from '../../home/paths.js'
import { allSettled } from './boot.js'
import { openLab } from './lab.js'
import { fabricDirectory } from './lab-state.js'
import { gatewayProcess, stopNetwork } from './network.js'

/** Shuts down the hosts, and returns the names of those that were running. */
export function downLab(context: LocalContext, name: string): Promise<string[]> {
  return withClusterLock(context, name, async () => {
    const lab = openLab(context, name)
    const running = lab.hosts().filter((host) => host.running)
    const names = [...running.map((host) => host.name), ...(lab.processes.running(gatewayProcess) ? [gatewayProcess] : [])]
    await allSettled(running.map((host) => host.shutDown()))
    await stopNetwork(lab)
    return names
  })
}

export async function deleteLab(context: LocalContext, name: string): Promise<boolean> {
  await withClusterLock(context, name, () => removeLab(context, name))
  return true
}

/** Finds the hosts by their directories, so that it also works if cluster.json is damaged. */
export async function removeLab(context: LocalContext, name: string): Promise<void> {
  const kubeconfigs = mergedKubeconfigs(context, name)
  const paths = clusterPaths(context.home, name)
  const fabric = new Fabric({ dir: fabricDirectory(paths), clock: context.clock })
  const nodes = paths.node('')
  const hosts = (existsSync(nodes) ? readdirSync(nodes) : []).map(
    (host, at) => new Host(fabric, { name: host, dir: paths.node(host), number: at + 1, init: 'systemd' }),
  )
  await allSettled(hosts.map((host) => host.remove()))
  await processesOf(context, paths).kill(gatewayProcess)
  await fabric.stop()
  await removeContexts(context, name, kubeconfigs)
  remove(paths.dir)
}

function mergedKubeconfigs(context: LocalContext, name: string): readonly string[] {
  try {
    return openLab(context, name).state.mergedInto
  } catch (error) {
    if (error instanceof QuorateError && error.code === 'StateDamaged') return []
    throw error
  }
}
