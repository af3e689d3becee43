/** Upgrades the kubelet's file, and restores the previous one if the kubelet does not start with a changed configuration. */
import { isDeepStrictEqual } from 'node:util'
import type { Lease } from '../../../api/types/coordination-v1.js'
import type { Node } from '../../../api/types/core-v1.js'
import { parseDurationMs } from '../../../base/duration.js'
import { QuorateError } from '../../../base/errors.js'
import { pollUntil } from '../../../base/poll.js'
import { scaledDuration, slowMachineHint } from '../../../base/timeout-scale.js'
import { resources } from '../../../client/resources.js'
import { kubeletConfigurationText } from '../../kubelet/config.js'
import { recordKubelet } from '../../manifests/applied.js'
import { withComponents } from '../../service/components.js'
import { kubeletConfigPath } from '../../service/kubelet-service.js'
import { assertNoConflicts } from '../../upgrade/edits.js'
import { kubeletCa, setServer } from '../../upgrade/endpoint.js'
import { writeManifest } from '../../upgrade/manifests.js'
import { markKubeletConfigured } from '../../upgrade/progress.js'
import type { Phase } from '../phase.js'
import type { UpgradeContext } from './context.js'
import { type NodeChanges, nodeChanges, ownKubeletChange, waitForNewEndpoint } from './node-changes.js'
import { beginRestart, endRestart } from './recovery.js'

const pollMs = 200

export const upgradeKubeletConfigPhase: Phase<UpgradeContext> = {
  name: 'kubelet-config',
  description: 'Upgrade the kubelet configuration for this node',
  async run(context) {
    const { files, init, plan, client, isControlPlane } = context
    const change = ownKubeletChange(context)
    assertNoConflicts([change])
    // An unchanged file keeps its comments.
    const text = isDeepStrictEqual(change.current, change.merged) ? undefined : kubeletConfigurationText(change.merged)
    // On a control plane node, the control-plane phase has already restarted the kubelet with the new version.
    if (isControlPlane && text === undefined) endRestart(files)
    else await restartKubelet(context, text)
    await markKubeletConfigured(await client(), plan, init.nodeRegistration.name, change.applied.shared)
    recordKubelet(files, change.applied)
  },
}

/** `text` is the new content of the kubelet's file, if it changes. */
async function restartKubelet(context: UpgradeContext, text: string | undefined): Promise<void> {
  const { print, files, init, service, isControlPlane } = context
  const changes = isControlPlane ? undefined : nodeChanges(context)
  if (changes?.serverUrl) await waitForNewEndpoint(context, changes.serverUrl, kubeletCa(files))
  const previous = files.read(kubeletConfigPath) ?? ''
  beginRestart(files)
  if (text !== undefined) {
    print(`[upgrade/kubelet-config] Writing kubelet configuration to file "${kubeletConfigPath}"`)
    files.write(kubeletConfigPath, text)
  }
  print('[upgrade/kubelet-config] Restarting the kubelet')
  await (changes ? restartWorker(context, changes) : service.start())
  endRestart(files)
  if (text === undefined || (await renewsLease(context))) return waitForKubelet(context)
  files.write(kubeletConfigPath, previous)
  await service.start()
  const timeout = scaledDuration(init.timeouts.upgradeManifests)
  throw new QuorateError(
    'UpgradeFailed',
    `the kubelet did not start with its new configuration within ${timeout}, so ${kubeletConfigPath} was restored`,
    {
      remedy: `Check the kubelet log with "${service.logs}". Correct your --config file, your --patches or the ConfigMap kube-system/kubelet-config, and run the command again.`,
    },
  )
}

/** The Node's status cannot show that a kubelet of the same version has started. */
function renewsLease({ clock, init, client }: UpgradeContext): Promise<boolean> {
  const startedAtMs = clock.now()
  return pollUntil({ clock, timeoutMs: parseDurationMs(init.timeouts.upgradeManifests) ?? 0, intervalMs: pollMs }, async () =>
    (await client())
      .resource<Lease>(resources.leases)
      .get('kube-node-lease', init.nodeRegistration.name)
      .then(
        ({ spec }) => Date.parse(String(spec?.renewTime)) > startedAtMs,
        () => false,
      ),
  )
}

/** The service manager reports a successful start even if the kubelet exits immediately, or if a drop-in runs another one. */
async function waitForKubelet({ clock, init, plan, service, client }: UpgradeContext): Promise<void> {
  const { name } = init.nodeRegistration
  const timeout = init.timeouts.upgradeManifests
  const nodes = (await client()).resource<Node>(resources.nodes)
  const isUpgraded = (): Promise<boolean> =>
    nodes.get('', name).then(
      ({ status }) => status?.nodeInfo?.kubeletVersion === plan.target.text,
      () => false,
    )
  if (await pollUntil({ clock, timeoutMs: parseDurationMs(timeout) ?? 0, intervalMs: pollMs }, isUpgraded)) return
  throw new QuorateError('ComponentDown', `the kubelet on ${name} did not report ${plan.target.text} within ${scaledDuration(timeout)}`, {
    remedy: `Check the kubelet log with "${service.logs}", fix the cause, and run the command again. ${slowMachineHint}`,
  })
}

async function restartWorker({ service, files, clock }: UpgradeContext, { manifests, serverUrl }: NodeChanges): Promise<void> {
  await withComponents(service, files, clock).stop()
  try {
    for (const change of manifests) writeManifest(files, change)
    if (serverUrl) setServer(files, 'kubelet', serverUrl)
  } finally {
    await service.start()
  }
}
