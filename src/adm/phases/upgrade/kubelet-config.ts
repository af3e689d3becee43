import type { ConfigMap, Node } from '../../../api/types/core-v1.js'
import { parseDurationMs } from '../../../base/duration.js'
import { QuorateError } from '../../../base/errors.js'
import { pollUntil } from '../../../base/poll.js'
import { scaledDuration, slowMachineHint } from '../../../base/timeout-scale.js'
import { resources } from '../../../client/resources.js'
import { parseKubeletConfigMap } from '../../config/stored.js'
import { kubeletConfigurationText } from '../../kubelet/config.js'
import { withComponents } from '../../service/components.js'
import { kubeletConfigPath } from '../../service/kubelet-service.js'
import { kubeletCa, setServer } from '../../upgrade/endpoint.js'
import { writeManifest } from '../../upgrade/manifests.js'
import { patched } from '../init/context.js'
import { withHostSettings } from '../init/kubelet.js'
import type { Phase } from '../phase.js'
import type { UpgradeContext } from './context.js'
import { type NodeChanges, nodeChanges, waitForNewEndpoint } from './node-changes.js'
import { beginRestart, endRestart } from './recovery.js'

const pollMs = 200

export const upgradeKubeletConfigPhase: Phase<UpgradeContext> = {
  name: 'kubelet-config',
  description: 'Upgrade the kubelet configuration for this node',
  async run(context) {
    const { print, files, init, service, client, isControlPlane } = context
    const { data } = await (await client()).resource<ConfigMap>(resources.configMaps).get('kube-system', 'kubelet-config')
    const configuration = parseKubeletConfigMap(data)
    const own = withHostSettings(configuration, { files, node: init.nodeRegistration })
    const text = kubeletConfigurationText(patched(context, 'kubeletconfiguration', own))
    const isNew = files.read(kubeletConfigPath) !== text
    // On a control plane node, the control-plane phase has already restarted the kubelet with the new version.
    if (isControlPlane && !isNew) return endRestart(files)
    const changes = isControlPlane ? undefined : nodeChanges(context)
    if (changes?.serverUrl) await waitForNewEndpoint(context, changes.serverUrl, kubeletCa(files))
    beginRestart(files)
    if (isNew) {
      print(`[upgrade/kubelet-config] Writing kubelet configuration to file "${kubeletConfigPath}"`)
      files.write(kubeletConfigPath, text)
    }
    print('[upgrade/kubelet-config] Restarting the kubelet')
    await (changes ? restartWorker(context, changes) : service.start())
    endRestart(files)
    await waitForKubelet(context)
  },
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
