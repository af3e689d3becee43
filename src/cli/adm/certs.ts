/** `quorate certs` shows when certificates expire, renews them and generates CSRs. */
import type { Command } from 'commander'
import { type Expiration, expirations } from '../../adm/certs/expiration.js'
import { generateRequests } from '../../adm/certs/generate-csr.js'
import { renew, renewableNames } from '../../adm/certs/renew.js'
import { loadInit } from '../../adm/config/load.js'
import { kubeconfigDirectory, kubeconfigPath } from '../../adm/kubeconfigs/kubeconfigs.js'
import { clusterClient } from '../../adm/machine/cluster-client.js'
import { machineFacts } from '../../adm/machine/facts.js'
import { withHostLock } from '../../adm/machine/host-lock.js'
import { type NodeFiles, nodeFiles } from '../../adm/machine/node-files.js'
import { clusterConfigurationText, readClusterConfiguration } from '../../adm/objects/kubeadm-config.js'
import { expirationOutput } from '../../adm/output/objects.js'
import { generateCertificateKey } from '../../adm/tokens/token.js'
import { humanDuration } from '../../api/tables/human-duration.js'
import { realClock } from '../../base/real-clock.js'
import { table } from '../../base/table.js'
import { warning } from '../../base/warning.js'
import { withExamples } from '../../component-base/help-examples.js'
import { errorText } from '../safe-output.js'
import { configOption, configSource, rootfsOption } from './options.js'
import { formatOption, objectsText, type OutputFormat, printWarning } from './output.js'

interface CertsFlags {
  readonly config?: string
  readonly certDir?: string
  readonly rootfs?: string
  readonly kubeconfig?: string
  readonly output?: OutputFormat
}

const adminPath = kubeconfigPath('admin')
const requestTimeoutMs = 3_000

export function addCerts(program: Command): void {
  const certs = program.command('certs').description('Manage the certificates of this control plane node')
  const check = shared(certs.command('check-expiration').description('Show when the certificates expire'))
    .addOption(formatOption())
    .action(checkExpiration)
  withExamples(check, [
    ['quorate certs check-expiration', 'Show the expiration date of every certificate on this node'],
    ['quorate certs check-expiration -o json', 'Print the same information as JSON'],
  ])
  const renewal = shared(certs.command('renew').description('Renew certificates, regardless of their expiration date'))
    .argument('<name>', `Certificate to renew: "all", or one of ${renewableNames().join(', ')}`)
    .action(renewCertificates)
  withExamples(renewal, [
    ['quorate certs renew all', 'Renew all certificates on this node'],
    ['quorate certs renew apiserver', 'Renew only the serving certificate of the API server'],
  ])
  const requests = certs
    .command('generate-csr')
    .description('Generate keys and certificate signing requests (CSRs) for an external CA')
    .addOption(configOption())
    .addOption(rootfsOption())
    .option('--cert-dir <dir>', 'Directory for the generated keys and CSRs (default: /etc/kubernetes/pki)')
    .option('--kubeconfig-dir <dir>', 'Directory for the generated kubeconfig files and their CSRs', kubeconfigDirectory)
    .action(generateCsr)
  withExamples(requests, [
    ['quorate certs generate-csr', 'Write the keys and CSRs to /etc/kubernetes'],
    ['quorate certs generate-csr --cert-dir /tmp/csr --kubeconfig-dir /tmp/csr', 'Write them to a different directory'],
  ])
  const key = certs
    .command('certificate-key')
    .description('Generate a key for --certificate-key, which encrypts the certificates shared between control plane nodes')
    .action(() => console.log(generateCertificateKey()))
  withExamples(key, [['quorate certs certificate-key', 'Generate a key to pass to "quorate init --upload-certs --certificate-key"']])
}

function shared(command: Command): Command {
  return command
    .addOption(configOption())
    .addOption(rootfsOption())
    .option('--cert-dir <dir>', 'Directory that contains the certificates (default: /etc/kubernetes/pki)')
    .option(
      '--kubeconfig <file>',
      'Kubeconfig file for reading the cluster configuration when --config is not set. If the cluster is unreachable, the kubeadm defaults apply',
      adminPath,
    )
}

interface CertsContext {
  readonly loaded: ReturnType<typeof loadInit>
  readonly files: NodeFiles
  readonly nowMs: number
}

async function contextOf({ config, certDir, rootfs, kubeconfig }: CertsFlags): Promise<CertsContext> {
  const files = nodeFiles(rootfs)
  const source = configSource(config, certDir ? { cluster: { certificatesDir: certDir } } : {})
  const text = config === undefined && kubeconfig !== undefined ? await readConfigurationText(files, kubeconfig) : undefined
  const loaded = loadInit(text === undefined ? source : { ...source, text, name: 'the cluster' }, machineFacts())
  loaded.warnings.forEach(printWarning)
  return { loaded, files, nowMs: realClock().now() }
}

/** Returns the cluster's configuration, or undefined if it cannot be read. The commands must also work with expired certificates. */
async function readConfigurationText(files: NodeFiles, kubeconfig: string): Promise<string | undefined> {
  if (!files.exists(kubeconfig)) return undefined
  const client = clusterClient(files, [kubeconfig])
  try {
    return clusterConfigurationText(await readClusterConfiguration(client, AbortSignal.timeout(requestTimeoutMs)))
  } catch (error) {
    printWarning(
      warning(`cannot read the configuration from the cluster (${errorText(error)}). Using the kubeadm defaults.`, { sameAs: 'kubeadm' }),
    )
    return undefined
  } finally {
    await client.close()
  }
}

async function generateCsr(flags: CertsFlags & { readonly kubeconfigDir: string }): Promise<void> {
  const { loaded, files, nowMs } = await contextOf(flags)
  const owner = { cluster: loaded.cluster, nodeName: loaded.init.nodeRegistration.name, endpoint: loaded.init.localAPIEndpoint, nowMs }
  const places = { certificatesDir: loaded.cluster.certificatesDir, kubeconfigDir: flags.kubeconfigDir }
  const written = await generateRequests(owner, places, files)
  for (const path of written) console.log(path)
  if (written.length === 0) console.error('Nothing was written because every certificate already has a key.')
}

async function checkExpiration(flags: CertsFlags): Promise<void> {
  const { loaded, files, nowMs } = await contextOf(flags)
  const found = expirations(files, loaded.cluster, nowMs)
  const { output = 'text' } = flags
  if (output !== 'text') return void process.stdout.write(objectsText([expirationOutput(found, nowMs)], output))
  const row = (each: Expiration, caColumns: readonly string[]) =>
    each.expiresAtMs === undefined
      ? [`!MISSING! ${each.name}`]
      : [
          each.name,
          dateText(each.expiresAtMs),
          humanDuration(each.expiresAtMs - nowMs),
          ...caColumns,
          each.externallyManaged ? 'yes' : 'no',
        ]
  console.log(
    table([
      ['CERTIFICATE', 'EXPIRES', 'RESIDUAL TIME', 'CERTIFICATE AUTHORITY', 'EXTERNALLY MANAGED'],
      ...found.leaves.map((each) => row(each, [each.authority ?? ''])),
    ]),
  )
  console.log()
  console.log(
    table([['CERTIFICATE AUTHORITY', 'EXPIRES', 'RESIDUAL TIME', 'EXTERNALLY MANAGED'], ...found.authorities.map((each) => row(each, []))]),
  )
}

/** Formats a date as kubeadm does, such as "Jan 02, 2027 15:04 UTC". */
function dateText(atMs: number): string {
  const [, day, month, year, time = ''] = new Date(atMs).toUTCString().split(' ')
  return `${month} ${day}, ${year} ${time.slice(0, 5)} UTC`
}

async function renewCertificates(name: string, flags: CertsFlags): Promise<void> {
  const { loaded, files, nowMs } = await contextOf(flags)
  const owner = { cluster: loaded.cluster, nodeName: loaded.init.nodeRegistration.name, endpoint: loaded.init.localAPIEndpoint, nowMs }
  let renewed = 0
  // The timer must not write a certificate for a key that this command is replacing.
  await withHostLock({ files, clock: realClock(), print: console.error }, async () => {
    for (const each of name === 'all' ? renewableNames() : [name]) {
      if (await renew(each, owner, files)) {
        console.log(`certificate ${each} renewed`)
        renewed++
      } else console.error(`MISSING! certificate ${each} does not exist`)
    }
  })
  if (renewed === 0) return
  console.log(`
Restart kube-apiserver, kube-controller-manager, kube-scheduler and etcd so that they use the new certificates.
To restart them, run this command on one control plane node at a time: quorate restart-components`)
}
