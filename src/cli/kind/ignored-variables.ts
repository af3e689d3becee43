/** Finds the variables of kind that have no effect on a new cluster. */
import type { DriverKind } from '../../local/config/options.js'
import { engineKinds, isEngine } from '../../local/engine/engine.js'
import { networkVariable } from '../../local/engine/networks.js'
import type { ToleratedField } from '../local/ignored-warning.js'

/** `driver` is the cluster's, or undefined if it is not a lab. */
export function ignoredVariables(env: NodeJS.ProcessEnv, driver: DriverKind | undefined): ToleratedField[] {
  const { KIND_EXPERIMENTAL_PROVIDER: provider, KIND_EXPERIMENTAL_CONTAINERD_SNAPSHOTTER: snapshotter } = env
  const ignored: ToleratedField[] = []
  if (provider && !(isEngine(provider) && provider === driver))
    ignored.push({
      field: 'KIND_EXPERIMENTAL_PROVIDER',
      reason: isEngine(provider)
        ? 'a flag or variable has chosen another runtime or driver'
        : `Quorate supports docker and podman, but not ${JSON.stringify(provider)}`,
      impact: { changesNoResult: 'the program that hosts the nodes does not change how the cluster behaves' },
    })
  if (snapshotter && snapshotter !== 'overlayfs')
    ignored.push({
      field: 'KIND_EXPERIMENTAL_CONTAINERD_SNAPSHOTTER',
      reason: "Quorate chooses containerd's snapshotter itself",
      impact: { changesNoResult: 'a container sees the same files with every snapshotter' },
    })
  // As in kind, the variable of another engine has no effect.
  for (const field of isEngine(driver) ? [] : engineKinds.map(networkVariable))
    if (env[field])
      ignored.push({
        field,
        reason: 'the nodes are not containers. To use the network, pass --driver or set QUORATE_DRIVER',
        impact: { chosenWith: 'a runtime or driver, because the variable otherwise selects a usable engine' },
      })
  if ((env.HTTP_PROXY || env.http_proxy) && !(env.HTTPS_PROXY || env.https_proxy))
    ignored.push({
      field: 'HTTP_PROXY',
      reason: 'image pulls use only HTTPS_PROXY',
      impact: { changesNoResult: 'a registry with HTTPS never uses this variable' },
    })
  return ignored
}
