/**
 * Recovers a node from an upgrade that failed or was interrupted. An upgrade stops the kubelet and the components, but needs the API to
 * begin, so the next run must start them first.
 */
import { join } from 'node:path'
import { isReady } from '../../../api/conditions.js'
import { gitVersion } from '../../../api/version.js'
import { parseDurationMs } from '../../../base/duration.js'
import { messageOf, QuorateError } from '../../../base/errors.js'
import { pollUntil } from '../../../base/poll.js'
import { resources } from '../../../client/resources.js'
import { repairPair } from '../../certs/pair-files.js'
import { leaves } from '../../certs/specs.js'
import { localUrl } from '../../kubeconfigs/kubeconfigs.js'
import type { NodeFiles } from '../../machine/node-files.js'
import { readUnfinished, unfinishedUpgradePath } from '../../machine/unfinished.js'
import { waitForApi } from '../../machine/wait-for-api.js'
import { kubeletService } from '../../service/choose.js'
import { withComponents } from '../../service/components.js'
import type { Launcher } from '../../service/machine-service.js'
import type { UpgradeContext } from './context.js'

/** The part of the context that is known without the API. */
export type UpgradedNode = Pick<UpgradeContext, 'files' | 'clock' | 'print' | 'service' | 'launcher' | 'init' | 'client'>

/** The control plane of a node before its upgrade. */
export interface Rollback {
  /** The text of each manifest, its record, and each certificate and key whose names change, by path. */
  readonly manifests: Readonly<Record<string, string>>
  /** The files that did not exist. Releases up to 0.6.0 do not list them. */
  readonly created?: readonly string[]
  readonly launcher: Launcher | undefined
  readonly certificatesDir: string
}

interface UpgradeRecord {
  readonly target: string
  readonly rollback: Rollback | undefined
}

const pollMs = 200

/** Records that the node's services are about to stop. */
export function beginRestart(files: NodeFiles, rollback?: Rollback): void {
  files.write(unfinishedUpgradePath, JSON.stringify({ target: gitVersion, rollback } satisfies UpgradeRecord))
}

export function endRestart(files: NodeFiles): void {
  files.remove(unfinishedUpgradePath)
}

/** Returns the state before an interrupted upgrade to this version, which may have replaced the manifests already. */
export function interruptedRollback(files: NodeFiles): Rollback | undefined {
  const record = readUnfinished<UpgradeRecord>(files, unfinishedUpgradePath)
  return record?.target === gitVersion ? record.rollback : undefined
}

/** Returns the rollback of a change to these files. The state before an interrupted upgrade takes precedence. */
export async function rollbackOf({ files, service, cluster }: UpgradeContext, paths: readonly string[]): Promise<Rollback> {
  const earlier = interruptedRollback(files)
  const manifests = { ...earlier?.manifests }
  const created = new Set(earlier?.created)
  for (const path of paths.filter((each) => !(each in manifests) && !created.has(each))) {
    const text = files.read(path)
    if (text === undefined) created.add(path)
    else manifests[path] = text
  }
  const launcher = earlier ? earlier.launcher : await service.launched()
  return { manifests, created: [...created], launcher, certificatesDir: cluster.certificatesDir }
}

/** Starts the services that an interrupted upgrade has stopped. Rolls back and throws if the API server does not become healthy. */
export async function recoverNode(node: UpgradedNode): Promise<void> {
  const { files, clock, print, service, init } = node
  const record = readUnfinished<UpgradeRecord>(files, unfinishedUpgradePath)
  if (!record) return
  const { target, rollback } = record
  print('[upgrade] Resuming an interrupted upgrade. Starting the kubelet and waiting for this node')
  if (rollback) for (const { file } of leaves) repairPair(files, join(rollback.certificatesDir, file))
  await service.start()
  if (rollback)
    try {
      const caPem = files.read(join(rollback.certificatesDir, 'ca.crt')) ?? ''
      await waitForApi({ url: localUrl(init.localAPIEndpoint), caPem, timeout: init.timeouts.upgradeManifests, clock, logs: service.logs })
    } catch (error) {
      throw target === gitVersion ? await rollBack(node, rollback, error) : error
    }
  const nodes = (await node.client()).resource(resources.nodes)
  // If the node stays NotReady, the preflight phase decides whether that blocks the upgrade.
  await pollUntil({ clock, timeoutMs: parseDurationMs(init.timeouts.kubernetesAPICall) ?? 0, intervalMs: pollMs }, () =>
    nodes.get('', init.nodeRegistration.name).then(isReady, () => false),
  )
}

/** Restores the previous control plane, and returns the error to report. */
export async function rollBack(
  { print, files, clock, launcher, service }: UpgradedNode,
  { manifests, created = [], launcher: before }: Rollback,
  cause: unknown,
  isSameVersion = false,
): Promise<QuorateError> {
  print('[upgrade/staticpods] A component failed to start. Restoring the previous manifests')
  for (const [path, text] of Object.entries(manifests)) files.write(path, text, path.endsWith('.crt') ? 0o644 : 0o600)
  for (const path of created) files.remove(path)
  const hasPrevious = before !== undefined && before.entry !== launcher.entry
  if (!hasPrevious && !isSameVersion)
    print(
      '[upgrade/staticpods] Cannot switch back to the previous version of Quorate because this installation replaced it. If the control plane stays down, reinstall the previous version',
    )
  await withComponents(hasPrevious ? kubeletService(files, before) : service, files, clock).start()
  endRestart(files)
  return new QuorateError('UpgradeFailed', `the upgrade of this node failed and was rolled back: ${messageOf(cause)}`, {
    remedy: `Check the output of "${service.logs}" and the logs in /var/log/pods. Fix the cause, then run the command again.`,
    cause,
  })
}
