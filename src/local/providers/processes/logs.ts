/** `quorate logs` for a cluster of local processes. */
import { existsSync } from 'node:fs'
import { join } from 'node:path'
import type { Clock } from '../../../base/clock.js'
import { QuorateError } from '../../../base/errors.js'
import { commandOn } from '../../context.js'
import type { ClusterPaths } from '../../home/paths.js'
import { contentOf, filesIn, type LogFile } from '../../logs/log-files.js'
import { type LogSource, type LogsOptions, fileSource, podSource, printLog } from '../../logs/logs.js'
import type { ProcessCluster } from './process-cluster.js'
import { parseTarget, type Target } from './targets.js'

export async function showLogs(cluster: ProcessCluster, clock: Clock, options: LogsOptions): Promise<void> {
  await printLog(cluster.state.name, sourceOf(cluster, parseTarget(cluster.state, options.target)), clock, options)
}

/** A simulated worker has no files. Any other node's process has its kubelet. */
export async function* nodeLogFiles(paths: ClusterPaths, node: string): AsyncGenerator<LogFile> {
  yield* filesIn(join(paths.node(node), 'var/log'))
  if (existsSync(paths.log(node))) yield { path: 'kubelet.log', content: contentOf(paths.log(node)) }
}

function sourceOf({ state, paths }: ProcessCluster, target: Target): LogSource {
  if (target.kind === 'worker')
    throw new QuorateError('BadUsage', `${target.name} is a simulated node and has no logs of its own`, {
      remedy: `Run \`${commandOn(state.name, 'logs fleet')}\` for the process that simulates it, or \`kubectl logs\` for its pods.`,
    })
  if (target.kind !== 'component') return fileSource(paths.log(target.name))
  return podSource(join(paths.node(target.node), 'var/log/pods'), `kube-system_${target.component}-${target.node}_`, target.component)
}
