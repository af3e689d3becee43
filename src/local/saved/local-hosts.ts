/** Decides whether an address from a saved cluster stays on this machine, where component-base/local-ports/ guards it. Pure. */
import { isIPv4 } from 'node:net'
import { routeToLoopback } from '../../component-base/simulated-networks.js'
import type { ClusterSettings } from '../config/layout/settings.js'
import { simulatedNetworks } from '../config/node-addresses.js'

export function isLoopback(host: string): boolean {
  return host === 'localhost' || host === '::1' || (isIPv4(host) && host.startsWith('127.'))
}

/** Returns whether the components of a simulated cluster reach the loopback address when they connect to a name or an address. */
export function isLocalHost(host: string, settings: ClusterSettings | undefined): boolean {
  // In a copy, every host leads there.
  return settings?.copy !== undefined || isLoopback(routeToLoopback(simulatedNetworks(settings))(host))
}
