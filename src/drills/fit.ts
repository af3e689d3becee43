/** Decides whether a drill can run on a cluster. */
import type { LocalCluster } from '../local/cluster.js'
import { mountTouching } from '../local/config/layout/mount-paths.js'
import type { Drill, RunsOn } from './drill.js'
import { changedPaths } from './hosts/changed-paths.js'

export const runsOnOf = ({ runsOn }: Drill): RunsOn => runsOn ?? 'simulated'

/** Returns the word that people read for `runsOnOf`. JSON output keeps the name of the runtime. */
export const runsOnText = (drill: Drill): string => (runsOnOf(drill) === 'hosts' ? 'lab' : runsOnOf(drill))

/** Returns the part of the cluster that other drills cannot use while this one is set up. */
export function disruptionOf({ isClusterWide, runsOn, disrupts }: Drill): Drill['disrupts'] {
  return isClusterWide || runsOn === 'hosts' ? 'components' : disrupts
}

/** Returns the reason why the drill cannot run on this cluster, or undefined if it can. */
export function whyUnfit(drill: Drill, cluster: LocalCluster): string | undefined {
  const runsOn = runsOnOf(drill)
  if (runsOn === 'hosts' && !cluster.capabilities.hosts) return 'it needs a lab'
  if (runsOn === 'simulated' && !cluster.capabilities.simulatedWorkers) return 'it needs simulated workers'
  if (runsOn === 'hosts' && cluster.state.settings?.compact)
    return 'it needs nodes with separate components, and the lab was created with --control-plane compact'
  if (drill.needsEmptyHosts && !cluster.isNoInit) return 'it needs a lab that was created with --no-init'
  if (drill.needsOwnComponents && cluster.state.settings?.upstream)
    return "it needs Quorate's own components, not the upstream distribution"
  const hasServices = cluster.state.settings?.controlPlaneServices === true
  if (drill.controlPlane === 'services' && !hasServices) return 'it needs a lab that was created with --control-plane services'
  if (drill.controlPlane === 'pods' && hasServices) return 'it needs the control plane and kube-proxy to run as pods, not as services'
  return (runsOn === 'hosts' ? mountInTheWay(cluster) : undefined) ?? drill.unfit?.(cluster)
}

function mountInTheWay({ nodes }: LocalCluster): string | undefined {
  const mount = mountTouching(
    changedPaths,
    nodes.flatMap(({ settings }) => settings?.mounts ?? []),
  )
  return mount && `it could change your files in ${mount.source}, which extraMounts puts at ${mount.target}`
}

/** Returns the command that creates a cluster on which the drill can run. */
export function upCommandFor(drill: Drill): string {
  const flags = [
    runsOnOf(drill) === 'hosts' && '--driver docker',
    drill.needsEmptyHosts && '--no-init',
    drill.controlPlane === 'services' && '--control-plane services',
    drill.upFlags,
  ]
  return ['quorate up NAME', ...flags.filter(Boolean)].join(' ')
}
