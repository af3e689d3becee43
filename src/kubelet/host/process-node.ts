/** Sets up a node whose pods run as host processes (`--container-runtime-endpoint=process:`). */
import { currentCluster } from '../../client/kubeconfig/config.js'
import { loadKubeconfig } from '../../client/kubeconfig/files.js'
import type { Kubelet } from '../kubelet.js'
import { ProcessRuntime } from '../runtimes/process/process-runtime.js'
import { openPodResources } from '../volumes/open.js'
import { packageVersion } from '../../api/version.js'
import type { OtherRuntime, OtherRuntimeOptions } from './other-runtime.js'

export interface ProcessNodeOptions extends OtherRuntimeOptions {
  /** The resolved path of --kubeconfig. */
  readonly kubeconfig: string
}

export function openProcessNode({ configuration, rootDir, description, client, deps, kubeconfig }: ProcessNodeOptions): OtherRuntime {
  const { clock, random, logger, resolvePath } = deps
  const hostIps = () => description.ips
  let kubelet: Kubelet | undefined
  const resources = openPodResources({
    client,
    clock,
    random,
    logger,
    rootDir,
    clusterDomain: configuration.clusterDomain || 'cluster.local',
    mounter: 'none',
    resolveOnProcessNode: resolvePath,
    node: { allocatable: () => description.allocatable ?? description.capacity, hostIps },
    onWarning: (pod, reason, message) => kubelet?.recorder.event({ ...pod, apiVersion: 'v1', kind: 'Pod' }, 'Warning', reason, message),
  })
  const runtime = new ProcessRuntime({
    clock,
    random,
    logger,
    version: packageVersion,
    rootDir,
    resources,
    hostIps,
    logsDir: resolvePath(configuration.podLogsDir),
    server: serverIn(kubeconfig),
  })
  let swept = false
  return {
    runtime,
    node: { ...description, info: { ...description.info, containerRuntimeVersion: `${runtime.name}://${runtime.version}` } },
    start: (started) => (kubelet = started),
    async sweep(known) {
      if (!swept) await resources.sweep(known)
      swept = true
    },
    async stop(how) {
      await runtime.stopAll(how)
      await resources.stop()
    },
  }
}

function serverIn(kubeconfig: string): string {
  return currentCluster(loadKubeconfig(kubeconfig))?.value.server ?? ''
}
