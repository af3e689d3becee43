/** `quorate join` adds this host to an existing cluster. */
import { readFileSync } from 'node:fs'
import { hostname } from 'node:os'
import { resolve } from 'node:path'
import type { Command } from 'commander'
import { keysFor } from '../../adm/certs/keys.js'
import { reviewJoin } from '../../adm/config/components.js'
import { defaultBindPort } from '../../adm/config/defaults.js'
import { loadJoin } from '../../adm/config/load.js'
import type { ClusterConfiguration } from '../../adm/config/types.js'
import { discover, type FoundCluster } from '../../adm/discovery/discovery.js'
import { dryTransport } from '../../adm/dry-run/transport.js'
import type { EndpointConfiguration } from '../../adm/endpoint/configuration.js'
import { readEndpointConfiguration } from '../../adm/endpoint/objects.js'
import { kubeconfigPath } from '../../adm/kubeconfigs/kubeconfigs.js'
import { bootstrapForKubelet } from '../../adm/kubelet/bootstrap.js'
import { clusterClient } from '../../adm/machine/cluster-client.js'
import { transportWithRetries } from '../../adm/machine/retries.js'
import { machineEtcd, machineFacts } from '../../adm/machine/facts.js'
import { nodeFiles } from '../../adm/machine/node-files.js'
import { readClusterConfiguration } from '../../adm/objects/kubeadm-config.js'
import { readPatches } from '../../adm/patches/patches.js'
import type { JoinContext } from '../../adm/phases/join/context.js'
import { joinPhases } from '../../adm/phases/join/join.js'
import { joinedText } from '../../adm/phases/join/joined.js'
import { findPhase, runPhases } from '../../adm/phases/phase.js'
import { joinSetup, runSetup } from '../../adm/phases/setup.js'
import { QuorateError } from '../../base/errors.js'
import { realClock } from '../../base/real-clock.js'
import type { Client } from '../../client/client.js'
import { httpsTransport } from '../../client/https/transport.js'
import { restClient } from '../../client/rest-client.js'
import { withExamples } from '../../component-base/help-examples.js'
import type { KeyPool } from '../../pki/key-pool.js'
import { portNumber } from '../local/values.js'
import { chosenCriSocket, criSocketOption } from './cri-socket.js'
import {
  configOption,
  configSource,
  defined,
  dryRunOption,
  ignoredErrorsOption,
  listOption,
  patchesOption,
  rootfsOption,
  verbosityOption,
} from './options.js'
import { printWarning } from './output.js'
import { addPhases } from './phase-commands.js'
import { machineOf } from './dry-run.js'

interface JoinFlags {
  readonly config?: string
  readonly rootfs?: string
  readonly nodeName?: string
  readonly criSocket?: string
  readonly token?: string
  readonly discoveryToken?: string
  readonly tlsBootstrapToken?: string
  readonly discoveryTokenCaCertHash?: string[]
  readonly discoveryTokenUnsafeSkipCaVerification?: true
  readonly discoveryFile?: string
  readonly controlPlane?: true
  readonly apiserverAdvertiseAddress?: string
  readonly apiserverBindPort?: number
  readonly certificateKey?: string
  readonly ignorePreflightErrors?: string[]
  readonly skipPhases?: string[]
  readonly dryRun?: true
  readonly patches?: string
}

export function addJoin(program: Command): void {
  const join = withFlags(
    program.command('join').description('Join this host to a cluster as a worker or control plane node, like "kubeadm join"'),
  )
    .argument('[endpoint]', 'Address of the API server or control plane endpoint, as HOST:PORT')
    .addOption(listOption('--skip-phases <phases>', 'Comma-separated phases to skip, such as control-plane-prepare/download-certs'))
    .action((endpoint: string | undefined, flags: JoinFlags) => run(undefined, endpoint, flags))
  withExamples(join, [
    [
      'quorate join 10.0.0.11:6443 --token abcdef.0123456789abcdef --discovery-token-ca-cert-hash "$CA_HASH"',
      'Join as a worker. "quorate token create --print-join-command" prints this command with the real values',
    ],
    [
      'quorate join 10.0.0.5:6443 --token abcdef.0123456789abcdef --discovery-token-ca-cert-hash "$CA_HASH" --control-plane --certificate-key "$KEY"',
      'Join as a control plane node',
    ],
    ['quorate join --config join.yaml', 'Join with a configuration file'],
  ])
  addPhases(join, joinPhases, { withFlags, run: (path, [endpoint], flags: JoinFlags) => run(path, endpoint, flags) })
}

function withFlags(command: Command): Command {
  return command
    .addOption(configOption())
    .addOption(rootfsOption())
    .addOption(verbosityOption())
    .option('--node-name <name>', 'Name of this node (default: the hostname)')
    .addOption(criSocketOption())
    .option('--token <token>', 'Bootstrap token to use for both --discovery-token and --tls-bootstrap-token')
    .option('--discovery-token <token>', 'Token used to verify the cluster information that the API server returns')
    .option('--tls-bootstrap-token <token>', 'Token that the kubelet uses to request its client certificate')
    .addOption(
      listOption(
        '--discovery-token-ca-cert-hash <hashes>',
        "Expected hash of the cluster CA's public key, as sha256:HEX. Separate multiple hashes with commas",
      ),
    )
    .option(
      '--discovery-token-unsafe-skip-ca-verification',
      'Join without verifying the cluster CA. Anyone who has the token can then impersonate the control plane',
    )
    .option('--control-plane', 'Join as a control plane node instead of a worker')
    .option('--certificate-key <key>', 'Key that decrypts the certificates uploaded by "quorate init --upload-certs"')
    .option(
      '--apiserver-advertise-address <address>',
      'IP address that the API server advertises, with --control-plane (default: the address of the interface with the default route)',
    )
    .option(
      '--apiserver-bind-port <port>',
      `Port that the API server listens on, with --control-plane (default: ${defaultBindPort})`,
      portNumber,
    )
    .option(
      '--discovery-file <path>',
      'Kubeconfig file with the address and CA certificate of the cluster, used instead of token-based discovery',
    )
    .addOption(patchesOption())
    .addOption(dryRunOption())
    .addOption(ignoredErrorsOption())
}

async function run(path: string | undefined, address: string | undefined, flags: JoinFlags): Promise<void> {
  const source = configSource(flags.config, { join: overridesOf(address, flags) })
  const criSocket = await chosenCriSocket(flags, source, 'JoinConfiguration', path)
  const { join, warnings } = loadJoin(source, { ...machineFacts(), criSocket })
  for (const warning of warnings) printWarning(warning)
  const skipped = [...(join.skipPhases ?? []), ...(flags.skipPhases ?? [])]
  const startsKubelet = path === undefined ? !skipped.includes('kubelet-start') : path === 'kubelet-start'
  if (startsKubelet) {
    const findings = await reviewJoin(join)
    const ignoredChecks = [...(flags.ignorePreflightErrors ?? []), ...(join.nodeRegistration.ignorePreflightErrors ?? [])]
    for (const warning of findings.acceptGiven(source.name, ignoredChecks)) printWarning(warning)
  }
  const print = (line: string) => console.log(line)
  const dryRun = flags.dryRun === true || join.dryRun === true
  const launcher = { node: process.execPath, entry: resolve(process.argv[1] as string) }
  const { files, service, report } = machineOf(flags.rootfs, launcher, { dryRun, print })
  const patches = flags.patches ?? join.patches?.directory
  const clock = realClock()
  const wire = (server: string, caPem: string | undefined, token?: string) =>
    httpsTransport({
      url: server,
      clock,
      tls: caPem === undefined ? { insecureSkipVerify: true } : { ca: caPem },
      ...(token ? { token: () => token } : {}),
    })
  let found: Promise<FoundCluster> | undefined
  let client: Client | undefined
  let admin: Client | undefined
  let endpoint: Promise<EndpointConfiguration> | undefined
  let configuration: Promise<ClusterConfiguration> | undefined
  let keys: Promise<KeyPool> | undefined
  const cluster = () =>
    (found ??= discover(join.discovery, join.timeouts.discovery, {
      clock,
      // Discovery starts over after a longer failure, until its own timeout.
      connect: (server, caPem) => transportWithRetries(wire(server, caPem), { clock, timeout: '1s' }),
      read: async (file) => readFileSync(file),
    }))
  const context: JoinContext = {
    join,
    files,
    clock,
    hostname: hostname(),
    cluster,
    ignoredErrors: flags.ignorePreflightErrors ?? [],
    service,
    launcher,
    dryRun,
    print,
    ...(patches ? { patches: readPatches(nodeFiles(), resolve(patches)) } : {}),
    async client() {
      const token = join.discovery.tlsBootstrapToken
      if (!token)
        throw new QuorateError('BadUsage', 'cannot authenticate to the cluster without a bootstrap token', {
          remedy: 'Pass --token or --tls-bootstrap-token.',
        })
      const { server, caPem } = await cluster()
      const transport = transportWithRetries(wire(server, caPem, token), {
        clock,
        timeout: join.timeouts.kubernetesAPICall,
        warn: printWarning,
      })
      return (client ??= restClient(dryRun ? dryTransport(transport, print) : transport))
    },
    keys: () => (keys ??= context.configuration().then((given) => keysFor('join', given))),
    configuration: () => (configuration ??= context.client().then(readClusterConfiguration)),
    endpoint: () => (endpoint ??= context.client().then(readEndpointConfiguration)),
    // A dry run does not write the admin kubeconfig.
    admin: async () =>
      dryRun ? context.client() : (admin ??= clusterClient(files, [kubeconfigPath('admin')], { timeout: join.timeouts.kubernetesAPICall })),
    etcdVersion: machineEtcd,
    async requestCertificate(server) {
      if (dryRun) return print("[dryrun] Would request the kubelet's client certificate")
      await bootstrapForKubelet({ files, clock, join, server })
    },
  }
  try {
    if (path === undefined)
      await runSetup(joinSetup(context), context, async (recorded) => {
        await runPhases(joinPhases, recorded, skipped)
        if (!dryRun) print(joinedText(join, join.controlPlane ? await context.configuration() : undefined))
      })
    else await runPhases([findPhase(joinPhases, path)], context)
    report()
  } finally {
    await Promise.all([client?.close(), admin?.close()])
  }
}

function controlPlaneOf(flags: JoinFlags): Record<string, unknown> {
  const localAPIEndpoint = defined({ advertiseAddress: flags.apiserverAdvertiseAddress, bindPort: flags.apiserverBindPort })
  return defined({ localAPIEndpoint, certificateKey: flags.certificateKey })
}

/** Converts the flags to overrides of the JoinConfiguration. */
function overridesOf(endpoint: string | undefined, flags: JoinFlags): Record<string, unknown> {
  const token = flags.discoveryToken ?? flags.token
  const bootstrapToken = defined({
    apiServerEndpoint: endpoint,
    token,
    caCertHashes: flags.discoveryTokenCaCertHash,
    unsafeSkipCAVerification: flags.discoveryTokenUnsafeSkipCaVerification,
  })
  return defined({
    nodeRegistration: defined({ name: flags.nodeName, criSocket: flags.criSocket }),
    controlPlane: flags.controlPlane ? controlPlaneOf(flags) : undefined,
    discovery: defined({
      bootstrapToken: Object.keys(bootstrapToken).length > 0 ? bootstrapToken : undefined,
      file: flags.discoveryFile === undefined ? undefined : { kubeConfigPath: flags.discoveryFile },
      tlsBootstrapToken: flags.tlsBootstrapToken ?? flags.token,
    }),
  })
}
