/** What a kubelet has on a machine whose pods are plain processes (`--container-runtime-endpoint=process:`): their files and their runtime. */
import { currentCluster } from '../../client/kubeconfig/config.js'
import { loadKubeconfig } from '../../client/kubeconfig/files.js'
import type { Kubelet } from '../../kubelet/kubelet.js'
import { ProcessRuntime } from '../../kubelet/runtimes/process/process-runtime.js'
import { openPodResources } from '../../kubelet/volumes/open.js'
import { packageVersion } from '../../api/version.js'
import type { OtherRuntime, RealNodeOptions } from './cri.js'

export interface ProcessNodeOptions extends Omit<RealNodeOptions, 'endpoint' | 'nativeProgram'> {
  /** --kubeconfig, as a path of this machine. */
  readonly kubeconfig: string
}

export function openProcessNode({ config, rootDir, description, client, deps, kubeconfig }: ProcessNodeOptions): OtherRuntime {
  const { clock, random, logger, resolvePath } = deps
  const hostIps = () => description.ips
  let kubelet: Kubelet | undefined
  const resources = openPodResources({
    client,
    clock,
    random,
    logger,
    rootDir,
    clusterDomain: config.configuration.clusterDomain || 'cluster.local',
    mounter: 'none',
    node: { allocatable: () => description.capacity, hostIps },
    onFault: (pod, reason, message) => kubelet?.recorder.event({ ...pod, apiVersion: 'v1', kind: 'Pod' }, 'Warning', reason, message),
  })
  const runtime = new ProcessRuntime({
    clock,
    random,
    logger,
    version: packageVersion,
    rootDir,
    resources,
    hostIps,
    logsDir: resolvePath(config.configuration.podLogsDir),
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
