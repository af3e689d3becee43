/** `quorate init`: this machine becomes the first control plane; each of its phases can be run on its own. */
import { hostname } from 'node:os'
import { resolve } from 'node:path'
import type { Command } from 'commander'
import { realClock } from '../../base/real-clock.js'
import type { Client } from '../../client/client.js'
import { keysFor } from '../../adm/certs/keys.js'
import { loadInit } from '../../adm/config/load.js'
import { kubeconfigPath, localUrl } from '../../adm/kubeconfigs/kubeconfigs.js'
import { clusterClient } from '../../adm/machine/cluster-client.js'
import { machineEtcd, machineFacts } from '../../adm/machine/facts.js'
import { nodeFiles } from '../../adm/machine/node-files.js'
import type { InitContext } from '../../adm/phases/init/context.js'
import { initPhases } from '../../adm/phases/init/init.js'
import { findPhase, runPhases } from '../../adm/phases/phase.js'
import { readPatches } from '../../adm/patches/patches.js'
import { dryTransport } from '../../adm/dry-run/transport.js'
import { QuorateError } from '../../base/errors.js'
import { restClient } from '../../client/rest-client.js'
import { addPhases } from './phase-commands.js'
import { machineOf } from './pretend.js'
import { portNumber } from '../local/values.js'
import {
  configOption,
  configSource,
  defined,
  dryRunOption,
  examples,
  featureGatesOption,
  ignoredErrorsOption,
  listOption,
  patchesOption,
  rootfsOption,
  verbosityOption,
} from './options.js'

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
  const init = withFlags(program.command('init').description("make this machine the first control plane of a cluster, kubeadm's way"))
    .addOption(listOption('--skip-phases <phases>', 'phases that are left out'))
    .action((flags: InitFlags) => run(undefined, flags))
  examples(init, [
    'quorate init --pod-network-cidr 10.244.0.0/16',
    'quorate init --control-plane-endpoint api.example.com:6443 --upload-certs',
    'quorate init --virtual-ip 10.0.0.5 --upload-certs',
    'quorate init --config kubeadm.yaml',
    'quorate init phase certs all',
  ])
  addPhases(init, initPhases, { withFlags, run: (path, words, flags: InitFlags) => run(path, flags, words) })
}

function withFlags(command: Command): Command {
  return command
    .addOption(configOption())
    .addOption(rootfsOption())
    .addOption(verbosityOption())
    .option('--node-name <name>', 'name of this node (default: the host name)')
    .option('--cri-socket <path>', 'socket of the container runtime')
    .option('--apiserver-advertise-address <address>', 'where this API server is reached (default: the address of the default route)')
    .option('--apiserver-bind-port <port>', 'port of the API server', portNumber)
    .addOption(listOption('--apiserver-cert-extra-sans <names>', 'further names of the API server'))
    .option('--cert-dir <dir>', 'where certificates lie (default: /etc/kubernetes/pki)')
    .option('--control-plane-endpoint <host:port>', 'a stable name or address of all API servers')
    .option('--virtual-ip <address>', 'an address that the control planes hold by turns: no load balancer is needed')
    .option('--node-load-balancer', 'each node reaches all API servers by a load balancer of its own')
    .option('--image-repository <repository>', 'where images of the control plane come from (default: components of this package)')
    .option('--kubernetes-version <version>', 'version of the control plane')
    .addOption(featureGatesOption())
    .option('--pod-network-cidr <cidr>', 'range of pod addresses')
    .option('--service-cidr <cidr>', 'range of Service addresses')
    .option('--service-dns-domain <domain>', 'domain of Services')
    .option('--token <token>', 'what other machines join with (default: a random one)')
    .option('--token-ttl <duration>', 'how long the token holds (default: 24h0m0s)')
    .option('--upload-certs', 'share the certificates with further control planes, sealed')
    .option('--certificate-key <key>', 'the key that they are sealed with (default: a new one, which is printed)')
    .option('--skip-token-print', 'do not print the token')
    .option('--skip-certificate-key-print', 'do not print the key of the shared certificates')
    .addOption(patchesOption())
    .addOption(dryRunOption())
    .addOption(ignoredErrorsOption())
}

async function run(path: string | undefined, flags: InitFlags, words: readonly string[] = []): Promise<void> {
  if (words.length > 0)
    throw new QuorateError('BadUsage', `init knows no ${words.join(' ')}`, { remedy: 'See "quorate init phase --help".' })
  const { init, cluster, endpoint, kubelet, kubeProxy, warnings } = loadInit(configSource(flags.config, overridesOf(flags)), machineFacts())
  for (const warning of warnings) console.error(`warning: ${warning}`)
  const say = (line: string) => console.log(line)
  const dryRun = flags.dryRun === true || init.dryRun === true
  const launcher = { node: process.execPath, entry: resolve(process.argv[1] as string) }
  const { files, service, report, halfway } = machineOf(flags.rootfs, launcher, { dryRun, say })
  const patches = flags.patches ?? init.patches?.directory
  const clock = realClock()
  let client: Client | undefined
  const context: InitContext = {
    init,
    cluster,
    endpoint,
    files,
    clock,
    nowMs: clock.now(),
    hostname: hostname(),
    etcdVersion: machineEtcd,
    ...(kubelet ? { kubelet } : {}),
    ...(kubeProxy ? { kubeProxy } : {}),
    service,
    dryRun,
    say,
    ...(patches ? { patches: readPatches(nodeFiles(), resolve(patches)) } : {}),
    withheld: { token: flags.skipTokenPrint === true, certificateKey: flags.skipCertificateKeyPrint === true },
    ignoredErrors: flags.ignorePreflightErrors ?? [],
    ...(path === undefined ? { keys: keysFor('init', cluster) } : {}),
    uploadCerts: flags.uploadCerts === true,
    // The super-admin needs no binding to exist yet, and this machine's own API server no endpoint that leads to it.
    client: async () =>
      (client ??= dryRun
        ? restClient(dryTransport(undefined, say))
        : clusterClient(files, [kubeconfigPath('super-admin'), kubeconfigPath('admin')], {
            server: localUrl(init.localAPIEndpoint),
            patience: init.timeouts.kubernetesAPICall,
          })),
  }
  try {
    if (path === undefined) say(`[init] Using Kubernetes version: ${cluster.kubernetesVersion}`)
    if (path === undefined) await runPhases(initPhases, context, [...(init.skipPhases ?? []), ...(flags.skipPhases ?? [])])
    else await runPhases([findPhase(initPhases, path)], context)
    report()
  } catch (error) {
    throw path === undefined ? halfway(error) : error
  } finally {
    await client?.close()
  }
}

/** Flags as the documents that they stand for. */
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
