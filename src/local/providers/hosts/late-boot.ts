/** The `init` of a new compact lab keeps only one CPU busy, so the hosts that will join boot meanwhile. */
import type { Progress } from '../../config/options.js'
import { bootHosts } from './boot.js'
import type { Host } from './driver.js'
import type { Lab } from './lab.js'

/** In an engine, `init` needs the addresses of all hosts. A host with mounts boots first, so that its warnings come before any long work. */
export function hostsToBootDuringInit(lab: Lab): Host[] {
  if (!lab.isNew || !lab.state.settings?.compact || !lab.state.init || lab.state.containers) return []
  const [, ...joining] = [...lab.hosts('control-plane'), ...lab.hosts('worker')]
  return joining.filter(({ name }) => !lab.entry(name).settings?.mounts?.length)
}

export async function bootLate(lab: Lab, hosts: readonly Host[], progress: Progress): Promise<void> {
  if (hosts.length === 0) return
  await bootHosts(lab, hosts)
  progress.done(`Started hosts: ${hosts.map(({ name }) => name).join(', ')}`)
}
