/** `quorate init` sets up this host as the first control plane node. Each phase can also run separately. */
import { hostname } from 'node:os'
import { resolve } from 'node:path'
import type { Command } from 'commander'
import { keysFor } from '../../adm/certs/keys.js'
import { reviewComponents } from '../../adm/config/components.js'
import { defaultBindPort } from '../../adm/config/defaults.js'
import { loadInit } from '../../adm/config/load.js'
import { defaultBackend } from '../../adm/config/network.js'
import { dryTransport } from '../../adm/dry-run/transport.js'
import { adminKeysFor, kubeconfigPath, localUrl } from '../../adm/kubeconfigs/kubeconfigs.js'
import { clusterClient } from '../../adm/machine/cluster-client.js'
import { machineEtcd, machineFacts } from '../../adm/machine/facts.js'
import { installedEndpoint } from '../../adm/machine/installed.js'
import { nodeFiles } from '../../adm/machine/node-files.js'
import { readPatches } from '../../adm/patches/patches.js'
import type { InitContext } from '../../adm/phases/init/context.js'
import { initPhases } from '../../adm/phases/init/init.js'
import { findPhase, runPhases } from '../../adm/phases/phase.js'
import { initSetup, runSetup } from '../../adm/phases/setup.js'
import { kubernetesVersion } from '../../api/version.js'
import { QuorateError } from '../../base/errors.js'
import { realClock } from '../../base/real-clock.js'
import type { Client } from '../../client/client.js'
import { restClient } from '../../client/rest-client.js'
import { withExamples } from '../../component-base/help-examples.js'
import { portNumber } from '../local/values.js'
import { chosenCriSocket, criSocketOption } from './cri-socket.js'
import {
  configOption,
  configSource,
  defined,
  dryRunOption,
  featureGatesOption,
  ignoredErrorsOption,
  listOption,
  patchesOption,
  rootfsOption,
  verbosityOption,
} from './options.js'
import { printWarning } from './output.js'
import { addPhases } from './phase-commands.js'
import { machineOf } from './dry-run.js'

interface InitFlags {
  readonly config?: string
  readonly rootfs?: string
  readonly nodeName?: string
  readonly criSocket?: string
  readonly apiserverAdvertiseAddress?: string
  readonly apiserverBindPort?: number
  readonly apiserverCertExtraSans?: string[]
  readonly certDir?: string
  readonly featureGates?: Readonly<Record<string, boolean>>
  readonly controlPlaneEndpoint?: string
  readonly imageRepository?: string
  readonly kubernetesVersion?: string
  readonly virtualIp?: string
  readonly nodeLoadBalancer?: true
  readonly podNetworkCidr?: string
  readonly podNetworkBackend?: string
  readonly podNetwork: boolean
  readonly serviceCidr?: string
  readonly serviceDnsDomain?: string
  readonly token?: string
  readonly tokenTtl?: string
  readonly uploadCerts?: true
  readonly dryRun?: true
  readonly patches?: string
  readonly skipTokenPrint?: true
  readonly skipCertificateKeyPrint?: true
  readonly certificateKey?: string
  readonly ignorePreflightErrors?: string[]
  readonly skipPhases?: string[]
}

export function addInit(program: Command): void {
  const init = withFlags(
    program.command('init').description('Set up this host as the first control plane node of a cluster, like "kubeadm init"'),
  )
    .addOption(listOption('--skip-phases <phases>', 'Comma-separated phases to skip, such as addon/kube-proxy'))
    .action((flags: InitFlags) => run(undefined, flags))
  withExamples(init, [
    ['quorate init --pod-network-cidr 10.244.0.0/16', 'Create a cluster with one control plane node and the built-in pod network'],
    [
      'quorate init --control-plane-endpoint api.example.com:6443 --upload-certs',
      'Start a highly available cluster behind your own load balancer',
    ],
    ['quorate init --virtual-ip 10.0.0.5 --upload-certs', 'Start a highly available cluster with a virtual IP'],
    ['quorate init --pod-network-cidr 10.244.0.0/16 --no-pod-network', 'Create a cluster in which you install the pod network yourself'],
    ['quorate init --config kubeadm.yaml', 'Create a cluster from a configuration file'],
    ['quorate init phase certs all', 'Run only the phase that generates the certificates'],
  ])
  addPhases(init, initPhases, { withFlags, run: (path, words, flags: InitFlags) => run(path, flags, words) })
}

function withFlags(command: Command): Command {
  return command
    .addOption(configOption())
    .addOption(rootfsOption())
    .addOption(verbosityOption())
    .option('--node-name <name>', 'Name of this node (default: the hostname)')
    .addOption(criSocketOption())
    .option(
      '--apiserver-advertise-address <address>',
      'IP address that the API server advertises (default: the address of the interface with the default route)',
    )
    .option('--apiserver-bind-port <port>', `Port that the API server listens on (default: ${defaultBindPort})`, portNumber)
    .addOption(
      listOption(
        '--apiserver-cert-extra-sans <names>',
        "Comma-separated additional DNS names and IP addresses for the API server's serving certificate",
      ),
    )
    .option('--cert-dir <dir>', 'Directory for the certificates (default: /etc/kubernetes/pki)')
    .option(
      '--control-plane-endpoint <host:port>',
      'Stable DNS name or IP address shared by all API servers, such as the address of a load balancer',
    )
    .option(
      '--virtual-ip <address>',
      'Unused IPv4 address that fails over between the control plane nodes, so that no external load balancer is needed',
    )
    .option('--node-load-balancer', 'Run a load balancer on each node that forwards to all API servers')
    .option(
      '--image-repository <repository>',
      'Container registry for the control plane images (default: run the components built into Quorate)',
    )
    .option('--kubernetes-version <version>', `Kubernetes version of the control plane (default: ${kubernetesVersion})`)
    .addOption(featureGatesOption())
    .option(
      '--pod-network-cidr <cidr>',
      'IP address range for pods. Setting it also installs the built-in pod network, unless you pass --no-pod-network',
    )
    .option('--no-pod-network', 'Do not install the built-in pod network, so that you can install another one, such as Flannel or Calico')
    .option(
      '--pod-network-backend <backend>',
      `How the built-in pod network reaches other nodes: "vxlan" (an overlay on UDP port 8472), "host-gw" (direct routes, which most clouds drop), or "auto" (direct routes within a subnet, and VXLAN otherwise) (default: ${defaultBackend}, or the backend that the cluster already uses)`,
    )
    .option('--service-cidr <cidr>', 'IP address range for Services (default: 10.96.0.0/12)')
    .option('--service-dns-domain <domain>', 'DNS domain for Services (default: cluster.local)')
    .option('--token <token>', 'Bootstrap token that other nodes use to join (default: a random token)')
    .option('--token-ttl <duration>', 'Time until the bootstrap token expires, or 0 for no expiration (default: 24h0m0s)')
    .option(
      '--upload-certs',
      'Upload the control plane certificates, encrypted, to the kubeadm-certs Secret for other control plane nodes to download',
    )
    .option('--certificate-key <key>', 'Key that encrypts the uploaded certificates (default: generate and print a new key)')
    .option('--skip-token-print', 'Do not print the bootstrap token')
    .option('--skip-certificate-key-print', 'Do not print the certificate key')
    .addOption(patchesOption())
    .addOption(dryRunOption())
    .addOption(ignoredErrorsOption())
}

async function run(path: string | undefined, flags: InitFlags, words: readonly string[] = []): Promise<void> {
  if (words.length > 0)
    throw new QuorateError('BadUsage', `unknown subphase or argument "${words.join(' ')}"`, {
      remedy: 'Run "quorate init phase --help" to list the phases.',
    })
  const source = configSource(flags.config, overridesOf(flags))
  const criSocket = await chosenCriSocket(flags, source, 'InitConfiguration', path)
  const { init, cluster, endpoint, network, kubelet, kubeProxy, warnings } = loadInit(source, { ...machineFacts(), criSocket })
  if (network.backend !== undefined && cluster.networking.podSubnet === undefined)
    throw new QuorateError('BadUsage', `cannot use the pod network backend ${network.backend}: the built-in pod network needs a pod CIDR`, {
      remedy: 'Pass --pod-network-cidr, or set networking.podSubnet in the ClusterConfiguration.',
    })
  for (const warning of warnings) printWarning(warning)
  const print = (line: string) => console.log(line)
  const dryRun = flags.dryRun === true || init.dryRun === true
  const launcher = { node: process.execPath, entry: resolve(process.argv[1] as string) }
  const { files, service, report } = machineOf(flags.rootfs, launcher, { dryRun, print })
  const patches = flags.patches ?? init.patches?.directory
  const clock = realClock()
  // A single phase, such as upload-certs, must find an API server that does not have the host's default address.
  const findsServer = path !== undefined && (flags.config ?? flags.apiserverAdvertiseAddress ?? flags.apiserverBindPort) === undefined
  let client: Client | undefined
  const context: InitContext = {
    init,
    cluster,
    endpoint,
    network,
    files,
    clock,
    nowMs: clock.now(),
    hostname: hostname(),
    etcdVersion: machineEtcd,
    ...(kubelet ? { kubelet } : {}),
    ...(kubeProxy ? { kubeProxy } : {}),
    service,
    launcher,
    dryRun,
    print,
    ...(patches ? { patches: readPatches(nodeFiles(), resolve(patches)) } : {}),
    withheld: { token: flags.skipTokenPrint === true, certificateKey: flags.skipCertificateKeyPrint === true },
    ignoredErrors: flags.ignorePreflightErrors ?? [],
    skippedPhases: [...(init.skipPhases ?? []), ...(flags.skipPhases ?? [])],
    ...(path === undefined ? { keys: keysFor('init', cluster), adminKeys: adminKeysFor(cluster) } : {}),
    uploadCerts: flags.uploadCerts === true,
    // The super-admin works before any RBAC binding exists, and the local API server works before the control plane endpoint does.
    client: async () =>
      (client ??= dryRun
        ? restClient(dryTransport(undefined, print))
        : clusterClient(files, [kubeconfigPath('super-admin'), kubeconfigPath('admin')], {
            server: localUrl((findsServer ? installedEndpoint(files) : undefined) ?? init.localAPIEndpoint),
            timeout: init.timeouts.kubernetesAPICall,
          })),
  }
  const skipPhases = context.skippedPhases ?? []
  const findings = await reviewComponents(context, { phase: path, skipPhases })
  const ignoredChecks = [...context.ignoredErrors, ...(init.nodeRegistration.ignorePreflightErrors ?? [])]
  for (const warning of findings.acceptGiven(source.name, ignoredChecks)) printWarning(warning)
  try {
    if (path === undefined) print(`[init] Using Kubernetes version: ${cluster.kubernetesVersion}`)
    if (path === undefined) await runSetup(initSetup(context), context, (recorded) => runPhases(initPhases, recorded, skipPhases))
    else await runPhases([findPhase(initPhases, path)], context)
    report()
  } finally {
    await client?.close()
  }
}

/** Converts the flags to overrides of the configuration documents. */
function overridesOf(flags: InitFlags) {
  const token = defined({ token: flags.token, ttl: flags.tokenTtl })
  return {
    init: defined({
      bootstrapTokens: Object.keys(token).length > 0 ? [token] : undefined,
      certificateKey: flags.certificateKey,
      nodeRegistration: defined({ name: flags.nodeName, criSocket: flags.criSocket }),
      localAPIEndpoint: defined({ advertiseAddress: flags.apiserverAdvertiseAddress, bindPort: flags.apiserverBindPort }),
    }),
    endpoint: defined({ virtualIP: flags.virtualIp, nodeLoadBalancer: flags.nodeLoadBalancer }),
    network: defined({ backend: flags.podNetworkBackend, disabled: flags.podNetwork ? undefined : true }),
    cluster: defined({
      apiServer: defined({ certSANs: flags.apiserverCertExtraSans }),
      certificatesDir: flags.certDir,
      controlPlaneEndpoint: flags.controlPlaneEndpoint,
      featureGates: flags.featureGates,
      imageRepository: flags.imageRepository,
      kubernetesVersion: flags.kubernetesVersion,
      networking: defined({ podSubnet: flags.podNetworkCidr, serviceSubnet: flags.serviceCidr, dnsDomain: flags.serviceDnsDomain }),
    }),
  }
}
