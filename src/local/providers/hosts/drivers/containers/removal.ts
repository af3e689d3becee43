/** Removes everything that has a lab's label from its engine. The node image stays, for the next lab. */
import { readIfPresent, writeFileAtomically } from '../../../../../base/node/files.js'
import type { LocalContext } from '../../../../context.js'
import type { Engine } from '../../../../engine/engine.js'
import { listNetworks } from '../../../../engine/networks.js'
import type { ClusterPaths } from '../../../../home/paths.js'
import type { StoredLab } from '../../driver.js'
import { containerSettings, type EngineOwner, ownerFile } from '../../lab-state.js'
import { Inventory, labels } from './inventory.js'
import { killContainers } from './kill.js'

/** Call it before creating anything in the engine. With this record, the lab can be removed even if cluster.json is damaged. */
export function recordOwner({ state, paths }: StoredLab): void {
  const { engine, engineId, id } = containerSettings(state)
  const owner: EngineOwner = { engine, engineId, id }
  writeFileAtomically(ownerFile(paths), `${JSON.stringify(owner)}\n`, { durable: true })
}

export function recordedOwner(paths: ClusterPaths): EngineOwner | undefined {
  const text = readIfPresent(ownerFile(paths))
  return text === undefined ? undefined : (JSON.parse(text) as EngineOwner)
}

export async function removeContainers({ clock }: LocalContext, owner: EngineOwner): Promise<void> {
  const inventory = new Inventory(owner, clock)
  const { engine } = inventory
  const containers = (await inventory.list()).map(({ id }) => id)
  if (containers.length > 0) {
    // Podman's `rm` would wait for a graceful shutdown.
    await killContainers(inventory, containers)
    await engine.must(['rm', '--force', ...containers])
  }
  const volumes = await inventory.volumes()
  if (volumes.length > 0) await engine.must(['volume', 'rm', ...volumes])
  await removeNetworks(engine, owner)
}

/** An interrupted command can leave temporary networks. A shared network does not have the lab's label. */
async function removeNetworks(engine: Engine, { id }: EngineOwner): Promise<void> {
  for (const { name } of (await listNetworks(engine)).filter((network) => network.labels[labels.lab] === id)) {
    const guests = await engine.lines(['ps', '--all', '--quiet', `--filter=network=${name}`])
    for (const guest of guests) await engine.must(['network', 'disconnect', name, guest])
    await engine.must(['network', 'rm', name])
  }
}
