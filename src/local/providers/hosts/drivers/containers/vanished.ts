/** Recognizes a lab of which only the files on this machine are left, as after `docker system prune --volumes`. */
import { QuorateError } from '../../../../../base/errors.js'
import type { LocalContext } from '../../../../context.js'
import { clusterPaths } from '../../../../home/paths.js'
import { readLabState } from '../../lab-state.js'
import { Lab } from '../../lab.js'
import { Container } from './container.js'
import { Inventory } from './inventory.js'

/** Returns true only if the lab's own engine confirms that no host has a container or a volume. */
export async function hasVanished(context: LocalContext, name: string): Promise<boolean> {
  try {
    return await hasLostAllHosts(new Lab(context, readLabState(clusterPaths(context.home, name), name)))
  } catch (error) {
    // With a damaged state file, a stopped engine or another engine, the data may still exist.
    if (error instanceof QuorateError) return false
    throw error
  }
}

async function hasLostAllHosts(lab: Lab): Promise<boolean> {
  const { containers: owner, hosts } = lab.state
  if (!owner) return false
  const inventory = new Inventory(owner, lab.context.clock)
  const containers = hosts.map(({ name }) => new Container(lab, inventory, name))
  // Another command may be about to create the first host.
  if (!containers.some(({ wasCreated }) => wasCreated)) return false
  const found = await Promise.all(containers.map((container) => container.find()))
  return !found.some(Boolean) && (await inventory.volumes()).length === 0
}
