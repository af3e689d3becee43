/** The timer's task: connects automatic renewal to this host and its cluster, and records the outcome. */
import { hostname } from 'node:os'
import type { Clock } from '../../../base/clock.js'
import { parseDurationMs } from '../../../base/duration.js'
import { messageOf, QuorateError } from '../../../base/errors.js'
import type { Client } from '../../../client/client.js'
import type { ClusterConfiguration } from '../../config/types.js'
import { kubeconfigPath } from '../../kubeconfigs/kubeconfigs.js'
import { clusterClient } from '../../machine/cluster-client.js'
import { installedNode } from '../../machine/installed.js'
import type { NodeFiles } from '../../machine/node-files.js'
import { recordedConfiguration } from '../../manifests/applied.js'
import { readClusterConfiguration } from '../../objects/kubeadm-config.js'
import type { TaskContext } from '../../timers/task.js'
import { serverIn } from '../renew.js'
import { planRenewal, type RenewalSettings } from './plan.js'
import { parseRecord, recordPath, recordText, renewalUnit } from './record.js'
import { renewDueCertificates } from './renewal.js'
import { restartKubeconfigReaders, waitForKubeconfigReaders } from './restart.js'
import { followLifetime } from './schedule.js'
import { briefly, takeTurn } from './turn.js'

export async function runRenewalTask(context: Omit<TaskContext, 'launcher'>): Promise<void> {
  const { files, print, signal } = context
  // A shutdown or a reset ends every wait.
  const clock: Clock = { ...context.clock, sleep: (ms) => context.clock.sleep(ms, signal) }
  let client: Client | undefined
  const connect = (): Client => (client ??= connectLocally(files))
  const settings = await readSettings(files, connect)
  const problems: string[] = []
  const attempt = (step: () => Promise<unknown>): Promise<unknown> => step().catch((error: unknown) => problems.push(messageOf(error)))
  await attempt(() => followLifetime(files, planRenewal(files, settings, clock.now()).shortestLifetimeMs))
  await attempt(async () => {
    const node = installedNode(files, hostname())
    const actions = {
      takeTurn: async () => takeTurn(connect(), node.name, clock),
      restartKubeconfigReaders: () => restartKubeconfigReaders(files, node, clock),
      waitForKubeconfigReaders: () => waitForKubeconfigReaders(files, node, clock),
    }
    problems.push(...(await renewDueCertificates({ files, clock, print, ...actions }, settings)))
  })
  await client?.close()
  if (signal.aborted) return
  const record = recordText({ ...settings, problems })
  if (record !== files.read(recordPath)) files.write(recordPath, record)
  if (problems.length > 0)
    throw new QuorateError('RenewalFailed', `cannot renew this node's certificates: ${problems.join('; ')}`, {
      remedy: `The timer tries again. To try now, run: systemctl start ${renewalUnit}`,
    })
}

/** Uses this node's API server, because a restart of the virtual IP leaves the connections to that address hanging. */
function connectLocally(files: NodeFiles): Client {
  const local = kubeconfigPath('controller-manager')
  return clusterClient(files, [kubeconfigPath('admin')], { server: serverIn(files.read(local) ?? '', local) })
}

/**
 * Without the API, the settings are those of the last run, or else those that the node was set up with. The defaults are no substitute,
 * because they would replace a short-lived certificate with one that lasts a year.
 */
async function readSettings(files: NodeFiles, connect: () => Client): Promise<RenewalSettings> {
  try {
    return settingsOf(await readClusterConfiguration(connect(), briefly().signal))
  } catch (error) {
    const lastRun = parseRecord(files.read(recordPath))
    if (lastRun) return lastRun
    const applied = recordedConfiguration(files)
    if (applied) return settingsOf(applied)
    const problem = `cannot renew this node's certificates, because their validity period is unknown: ${messageOf(error)}`
    throw new QuorateError('RenewalFailed', problem, {
      remedy: 'The timer tries again. If the certificates have expired, run: quorate certs renew all && quorate restart-components',
    })
  }
}

function settingsOf({ certificatesDir, certificateValidityPeriod }: ClusterConfiguration): RenewalSettings {
  const validityMs = parseDurationMs(certificateValidityPeriod) ?? 0
  if (validityMs <= 0) throw new RangeError(`certificateValidityPeriod is not a positive duration: ${certificateValidityPeriod}`)
  return { certificatesDir, validityMs }
}
