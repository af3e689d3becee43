/** States the cluster's margin, and what the dashboard cannot see. */
import { marginText } from '../../availability/margin-text.js'
import { isAvailable, type Tolerance, toleranceOf } from '../../availability/tolerance.js'
import type { MarginView } from '../model.js'
import { controlPlaneOf, type Picture } from './picture.js'

export function currentMargin(picture: Picture): MarginView {
  const { api, cache, hosts, entry, processes } = picture
  const unknown = (sentence: string): MarginView => ({ level: 'unknown', sentence })
  if (hosts && !hosts.isComplete) return unknown('Checking the hosts…')
  if (!hosts && api.state === 'down') return { level: 'down', sentence: 'The API is not responding, so the margin is unknown.' }
  if (!hosts && cache.missing().some(({ noun, isForbidden }) => noun === 'pods' && !isForbidden)) return unknown('Reading the cluster…')
  const controlPlane = controlPlaneOf(picture)
  const margin = marginView(controlPlane && toleranceOf(controlPlane), picture)
  if (margin.level === 'down') return margin
  if (!processes.some(({ name, power }) => name === entry.process && power !== 'on'))
    return api.state === 'down'
      ? { ...margin, level: 'down', sentence: 'The control plane is running, but requests to the API fail.' }
      : margin
  const what = entry.kind === 'balancer' ? 'load balancer' : 'gateway'
  return { ...margin, level: 'down', sentence: `Clients cannot reach the API: the ${what} is not running.` }
}

export function marginView(tolerance: Tolerance | undefined, { store }: Picture): MarginView {
  if (store.split) return { level: 'down', sentence: `${store.split}.` }
  if (!tolerance) return { level: 'unknown', sentence: 'The margin is unknown, because the control plane is not visible.' }
  const sentence = marginText(tolerance, store.kind)
  if (!isAvailable(tolerance)) return { level: 'down', sentence, tolerance }
  if (store.alarms) return { level: 'down', sentence: `${store.alarms}.`, tolerance }
  if (store.members.length === 0) return { level: 'unknown', sentence, tolerance }
  // The level ignores the embedded store, which never tolerates a failure. The accompanying sentence states that limit.
  const isExhausted = tolerance.apiServers.tolerated === 0 || (store.kind !== 'embedded' && tolerance.store.tolerated === 0)
  return { level: isExhausted ? 'exhausted' : 'tolerant', sentence, tolerance }
}

export function blindSpots({ cache, hosts, components, store }: Picture): string[] {
  const missing = cache.missing()
  const forbidden = missing.filter(({ isForbidden }) => isForbidden).map(({ noun }) => noun)
  const spots = forbidden.length > 0 ? [`You do not have permission to list and watch ${forbidden.join(', ')} across the cluster.`] : []
  if (hosts || missing.some(({ noun }) => noun === 'pods')) return spots
  if (components.length === 0)
    return [...spots, 'The control plane does not run as static pods, as on a managed cluster. Its API servers and etcd are not visible.']
  return [
    ...spots,
    store.members.length === 0
      ? 'etcd runs outside the cluster, so its members are not visible.'
      : "The roles, terms and lag of the etcd members need etcd's client certificate. Run `quorate etcd status` on a control plane node.",
    'The load balancer and the power state of the hosts are not visible. A failed node shows when its heartbeats stop.',
  ]
}
