/**
 * Kills containers even if they have a frozen cgroup. In cgroup v1, a frozen process does not act on SIGKILL, and the engine thaws only the
 * container's own group. A host's runc freezes nested groups for a moment, and leaves them frozen if it is killed just then.
 */
import type { Engine } from '../../../../engine/engine.js'
import { engineInfo } from '../../../../engine/info.js'
import type { Inventory } from './inventory.js'

type Containers = Pick<Inventory, 'list' | 'label'> & { readonly engine: Pick<Engine, 'kind' | 'run'> }

/** The time that a container gets to exit after SIGKILL. */
export const exitTimeoutMs = 15_000

/** Every cgroup driver has the container's ID in the path of its group. */
const thawScript = 'find /freezer -path "*$1*" -name freezer.state | while read -r file; do echo THAWED > "$file"; done'

/** Reports no failure, because a container may have just exited. Follow it with a command that waits for the exit. */
export async function killContainers(inventory: Containers, ids: readonly string[]): Promise<void> {
  const { engine } = inventory
  if ((await engine.run(['kill', ...ids], { timeoutMs: exitTimeoutMs })).code === 0) return
  const stuck = (await inventory.list()).filter(({ id, power }) => ids.includes(id) && power !== 'off')
  if (stuck.length === 0 || (await engineInfo(engine)).cgroupV2) return
  for (const { id } of stuck) await thaw(inventory, id)
}

/** Uses a temporary container, because the killed one runs no more commands and the engine's cgroups may be in a VM. */
async function thaw({ engine, label }: Containers, id: string): Promise<void> {
  const { code, stdout } = await engine.run(['inspect', '--format={{.Image}}', id])
  if (code !== 0) return
  const flags = ['--rm', '--pull=never', '--network=none', '--cap-drop=ALL', '--security-opt=label=disable', `--label=${label}`]
  const mount = '--mount=type=bind,source=/sys/fs/cgroup/freezer,target=/freezer'
  await engine.run(['run', ...flags, mount, '--entrypoint=sh', stdout.trim(), '-c', thawScript, 'sh', id])
}
