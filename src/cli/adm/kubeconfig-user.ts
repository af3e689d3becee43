/** `quorate kubeconfig user` prints a kubeconfig for an additional user. */
import type { Command } from 'commander'
import { CertificateDirectory } from '../../adm/certs/directory.js'
import { serverIn } from '../../adm/certs/renew.js'
import { loadInit } from '../../adm/config/load.js'
import { clusterUrl, kubeconfigPath } from '../../adm/kubeconfigs/kubeconfigs.js'
import { userKubeconfigText } from '../../adm/kubeconfigs/user.js'
import { machineFacts } from '../../adm/machine/facts.js'
import { nodeFiles } from '../../adm/machine/node-files.js'
import { realClock } from '../../base/real-clock.js'
import { withExamples } from '../../component-base/help-examples.js'
import { configOption, configSource, listOption, rootfsOption } from './options.js'
import { printWarning } from './output.js'

interface UserFlags {
  readonly config?: string
  readonly rootfs?: string
  readonly clientName: string
  readonly org?: string[]
  readonly token?: string
  readonly validityPeriod: string
}

export function addKubeconfigUser(kubeconfig: Command): void {
  const user = kubeconfig
    .command('user')
    .description('Print a kubeconfig for an additional user (run on a control plane node)')
    .requiredOption('--client-name <name>', 'Name of the user, which becomes the common name (CN) of the client certificate')
    .addOption(
      listOption('--org <groups>', 'Comma-separated groups of the user, which become the organizations (O) of the client certificate'),
    )
    .option('--token <token>', 'Token to authenticate with instead of a client certificate')
    .option('--validity-period <duration>', 'Validity period of the client certificate', '8760h0m0s')
    .addOption(configOption())
    .addOption(rootfsOption())
    .action(async ({ config, rootfs, clientName, org = [], token, validityPeriod }: UserFlags) => {
      const { init, cluster, warnings } = loadInit(configSource(config), machineFacts())
      warnings.forEach(printWarning)
      const nowMs = realClock().now()
      const files = nodeFiles(rootfs)
      const certificates = new CertificateDirectory(files, cluster, nowMs)
      // Without --config, the server address comes from the admin kubeconfig.
      const known = config === undefined ? serverIn(files.read(kubeconfigPath('admin')) ?? '', kubeconfigPath('admin')) : undefined
      const server = known ?? clusterUrl(cluster, init.localAPIEndpoint)
      const asked = { clientName, organizations: org, validityPeriod, ...(token ? { token } : {}) }
      process.stdout.write(await userKubeconfigText(asked, { server, cluster, nowMs }, certificates))
    })
  withExamples(user, [
    [
      'quorate kubeconfig user --client-name jane --org developers > jane.conf',
      'Create a kubeconfig for the user "jane" in the group "developers"',
    ],
    [
      'quorate kubeconfig user --client-name ci --validity-period 24h --config kubeadm.yaml',
      'Print a kubeconfig that expires after one day',
    ],
  ])
}
