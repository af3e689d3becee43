/** Follows the kernel's changes that can affect the agent's routes. Removing a link or an address also removes its routes. */
import type { NetworkHost } from '../host/host.js'

/** Calls `onChange` until the signal aborts. The agent's own changes are reported too. */
export function monitorRoutes(host: Pick<NetworkHost, 'follow'>, bridge: string, onChange: () => void, signal: AbortSignal): void {
  const ofPods = podDevices(bridge)
  /** The last two addresses that were reported since the last other change. */
  let addresses: string[] = []
  const onLine = (line: string): void => {
    if (ofPods.test(line)) return
    // The holder of a virtual IP renews the lifetimes of its one or two assignments regularly, which changes no route.
    const isRenewal = addresses.includes(line)
    const isAssignment = line.includes('valid_lft') && !line.startsWith('Deleted')
    addresses = isAssignment ? [...addresses.slice(-1), line] : []
    if (!isRenewal) onChange()
  }
  host.follow('ip', ['-o', 'monitor', 'link', 'address', 'route'], onLine, signal)
}

/** Matches the bridge and the veth devices of pods. They change often and carry none of the agent's routes. */
function podDevices(bridge: string): RegExp {
  return new RegExp(`(^|\\s)(veth[0-9a-f]{8}|${bridge.replaceAll('.', '\\.')})([@:\\s]|$)`)
}
