/** `quorate restart-components` restarts the kubelet and the containers of Quorate's components on this host. */
import { hostname } from 'node:os'
import { resolve } from 'node:path'
import type { Command } from 'commander'
import { installedNode } from '../../adm/machine/installed.js'
import { nodeFiles } from '../../adm/machine/node-files.js'
import { kubeletService } from '../../adm/service/choose.js'
import { withComponents } from '../../adm/service/components.js'
import { QuorateError } from '../../base/errors.js'
import { realClock } from '../../base/real-clock.js'
import { withExamples } from '../../component-base/help-examples.js'

export function addRestartComponents(program: Command): void {
  const command = program
    .command('restart-components')
    .description("Restart the kubelet and Quorate's components on this host, such as the API server and etcd")
    .action(restartComponents)
  withExamples(command, [['quorate restart-components', 'Make the control plane on this host use its renewed certificates']])
}

async function restartComponents(): Promise<void> {
  if (process.getuid?.() !== 0)
    throw new QuorateError('ServiceFailed', 'cannot restart the components: this command requires root', {
      remedy: 'Run it as root on a host that was set up with "quorate init" or "quorate join".',
    })
  const files = nodeFiles()
  const { name } = installedNode(files, hostname())
  const own = { node: process.execPath, entry: resolve(process.argv[1] as string) }
  // A restart must not switch the node to another installation. That is the job of `quorate upgrade`.
  const launcher = (await kubeletService(files, own).launched()) ?? own
  await withComponents(kubeletService(files, launcher), files, realClock()).start()
  console.log(`Stopped the components on ${name} and restarted the kubelet, which now starts them again.
To check them, run: kubectl get pods -n kube-system --field-selector spec.nodeName=${name}`)
}
