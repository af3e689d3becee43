import { type Command, Option } from 'commander'
import { clusterIpFamilies } from '../../api/ip-families.js'
import { pathArgument, sh } from '../../base/shell-word.js'
import { escapeLine } from '../../base/terminal-text.js'
import { withExamples } from '../../component-base/help-examples.js'
import { runtimes } from '../../local/capabilities.js'
import { upCluster } from '../../local/clusters.js'
import { createMountSource } from '../../local/config/kind/mounts.js'
import type { IgnoredField } from '../../local/config/kind/review.js'
import { driverKinds } from '../../local/config/options.js'
import { defaultClusterName } from '../../local/context.js'
import { storeKinds, apiUrl, contextName } from '../../local/home/cluster-state.js'
import type { UpOutcome } from '../../local/providers/provider.js'
import { distributionOf } from '../../local/status/distribution.js'
import { obtainRelease } from '../../local/upstream/obtain.js'
import { clusterKinds } from '../help-layout.js'
import { repeated } from '../repeated-flag.js'
import { localContext } from './context.js'
import { withDistributionOptions } from './distribution-options.js'
import { labSubnet } from './driver-choice.js'
import { registryAddress, registryMirrors, zoneList } from './layout-values.js'
import { outputOption } from './output.js'
import { silentProgress, terminalProgress } from './progress.js'
import { type KindFile, readKindFile, type UpFlags, type UpRequest, upRequest } from './up-request.js'
import { portNumber, waitOption, wholeNumber, withChoices } from './values.js'

const description = `Create or start a local cluster. There are three kinds:

${clusterKinds()}

Modifiers change its size, store and version. A copy always uses Quorate's own
store and version. Most clusters need none of the advanced flags.`

const modifiersHeading = 'Modifiers:'

const details = `
If the cluster already exists, this command starts any stopped processes and
renews certificates that have expired or expire within 30 days. In a lab, renew
certificates on the nodes, as in a cluster on real hosts.`

export function addUp(program: Command): void {
  const command = program
    .command('up')
    .summary('Create or start a local cluster')
    .description(description)
    .argument('[cluster]', 'Name of the cluster', defaultClusterName)
    .optionsGroup('Kind of cluster:')
    .addOption(
      new Option(
        '--driver <driver>',
        'Create a lab, whose nodes are hosts with systemd and containerd. They are containers of Docker or Podman, ' +
          'or namespaces of this machine, which need Linux and root (default: $QUORATE_DRIVER)',
      ).choices(driverKinds),
    )
    .option(
      '--from <source>',
      'Create a simulated copy of a file, directory, archive or - for standard input (can be repeated), or else of a kubeconfig context',
      repeated,
    )
    .optionsGroup(modifiersHeading)
    .option('--control-planes <count>', 'Number of control plane nodes: 1, 3, 5, 7 or 9 (default: 3)', wholeNumber)
    .option(
      '--workers <count>',
      'Number of workers, which are simulated except in a lab (default: 2, or 0 if --runtime is cri or process)',
      wholeNumber,
    )
    .option('--zones <zones>', 'Number or comma-separated names of the zones to spread the nodes over', zoneList)
    .addOption(
      new Option(
        '--etcd <kind>',
        'Store for cluster data. "embedded" is Quorate\'s single-process store, "stacked" runs an etcd member on each control plane node, ' +
          'and "external" runs three separate etcd members. The last two download etcd if it is not on your PATH (default: embedded, or stacked for labs and upstream)',
      ).choices([...storeKinds]),
    )
    .option('--config <file>', 'kind configuration file that describes the cluster, or - for standard input')
    .optionsGroup('Advanced flags for pods and images:')
    .addOption(runtimeOption())
    .option(
      '--permissive',
      'Let charts install on simulated pods: skip their webhooks, and start them although a Secret or ConfigMap is missing',
    )
    .option(
      '--registry <host:port>',
      'In a lab or with --runtime cri, a registry with plain HTTP that the nodes pull from, such as localhost:5001',
      registryAddress,
    )
    .option(
      '--registry-mirror <[registry=]url>',
      'In a lab or with --runtime cri, a mirror of docker.io or of the named registry. Can be repeated',
      registryMirrors,
    )
    .optionsGroup('Advanced flags for the network and the API:')
    .addOption(
      new Option(
        '--ip-family <family>',
        'IP family of nodes, pods and Services. "dual" gives them both IPv4 and IPv6 addresses (default: ipv4)',
      ).choices(clusterIpFamilies),
    )
    .option('--api-port <port>', 'Port of the Kubernetes API on 127.0.0.1, or 0 to choose a free port (default: 0)', portNumber)
    .option('--kubeconfig <file>', 'Kubeconfig file to add the context to (default: $KUBECONFIG or ~/.kube/config)')
    .option('--faults', 'Serve the FaultRule resource, with which tests make API requests fail')
    .optionsGroup('Advanced flags for labs:')
    .option('--node-image <image>', 'With Docker or Podman, a prebuilt node image to use instead of building one')
    .option('--subnet <cidr>', 'With Docker or Podman, the /24 network of the hosts (default: a free one in 10.89.0.0/16)', labSubnet)
    .option(
      '--allow-kernel-modules',
      "With Docker or Podman, let pods have the SYS_MODULE capability, with which they can load code into the kernel of the engine's machine",
    )
    .addOption(controlPlaneOption())
    .option('--no-init', 'Leave the hosts prepared but empty, so that you can run init and join yourself')
    .option('--no-pod-network', 'Leave out the built-in pod network, so that you can install another one')
    .option('--offline', 'Block all outbound network access of the hosts, even to pull images')
    .option('--host-root <dir>', "With --no-init, boot the hosts from this Linux distribution's root directory")
  withDistributionOptions(command.optionsGroup('Advanced flags for upstream Kubernetes:'), modifiersHeading)
    .optionsGroup('Options:')
    .addOption(waitOption('Maximum time without progress while waiting for all nodes to be Ready, or 0 to wait only for the control plane'))
    .addOption(outputOption())
    .addHelpText('after', details)
    .action((name: string, flags: UpFlags, { args }: Command) =>
      runUp(args.length > 0 ? name : undefined, flags, flags.config === undefined ? undefined : readKindFile(flags.config)),
    )
  withExamples(command, [
    ['quorate up', 'Create a simulated cluster with three control plane nodes and two workers'],
    ['quorate up lab --driver docker', 'Create a lab in Docker, with the context quorate-lab'],
    ['quorate up copy --from prod', 'Create a simulated copy of the cluster of the context "prod"'],
    ['quorate up big --workers 1000 --zones 3', 'Simulate 1,000 workers in zone-a, zone-b and zone-c'],
    ['quorate up --etcd stacked', 'Replicate the data with an etcd member on each control plane node'],
    ['quorate up --kubernetes-version 1.34', 'Download Kubernetes 1.34 and run its own control plane'],
    ['quorate up --config kind.yaml', 'Create the cluster that a kind configuration describes'],
    ['quorate up --driver docker --control-plane compact --control-planes 1 --workers 0', 'Start one compact node in Docker'],
    ['quorate up --runtime cri', 'Run real containers on Linux, without Docker'],
  ])
}

/** Returns --runtime. Other tools use that word for a container engine or a container runtime. */
function runtimeOption(): Option {
  const option = new Option(
    '--runtime <kind>',
    'Runtime for pods. "sim" simulates them, "cri" adds a node that runs real containers with containerd (Linux only, root is optional), ' +
      '"process" adds a node that runs each container\'s command as a local process, ' +
      'and "hosts" creates a lab with the first of the drivers namespaces, docker and podman that works (default: sim)',
  )
  return withChoices(option, runtimes, (value) => {
    if (driverKinds.some((driver) => driver === value)) return `--driver ${value}`
    if (['lab', 'kind', 'container', 'containers'].includes(value)) return '--driver docker'
    if (['containerd', 'cri-o', 'crio'].includes(value)) return '--driver docker or --runtime cri, which both run containerd'
    return undefined
  })
}

/** Returns --control-plane. A number as its value is most likely a typo of --control-planes. */
function controlPlaneOption(): Option {
  const option = new Option(
    '--control-plane <kind>',
    'How the API server, controller manager, scheduler and kube-proxy run: as pods, as systemd services, ' +
      'or in the process of the kubelet ("compact"), which starts fastest (default: pods)',
  )
  return withChoices(option, ['pods', 'services', 'compact'], (value) => (/^\d+$/.test(value) ? `--control-planes ${value}` : undefined))
}

async function runUp(name: string | undefined, flags: UpFlags, file: KindFile | undefined): Promise<void> {
  const outcome = await startCluster(name, flags, file, flags.output === 'json' ? process.stderr : process.stdout)
  console.log(flags.output === 'json' ? outcomeJson(outcome) : outcome.text)
}

interface Outcome extends UpOutcome, Pick<UpRequest, 'ignored' | 'applied'> {
  readonly text: string
}

/** Creates or starts a cluster, and writes its progress to `out`, if given. Ignored fields of the file go to standard error. */
export async function startCluster(
  name: string | undefined,
  flags: UpFlags,
  file: KindFile | undefined,
  out: NodeJS.WriteStream | undefined,
): Promise<Outcome> {
  const context = localContext()
  const interrupted = new AbortController()
  const interrupt = () => {
    if (interrupted.signal.aborted) process.exit(130)
    interrupted.abort()
  }
  process.on('SIGINT', interrupt)
  process.on('SIGTERM', interrupt)
  const progress = out ? terminalProgress(context.clock, out) : silentProgress
  try {
    const work = { progress, signal: interrupted.signal }
    const {
      options: requested,
      ignored,
      applied,
      missingDirectories,
      binaries,
    } = flags.from === undefined
      ? await upRequest(context, name, flags, file, work)
      : await (await import('./up-from.js')).copyRequest(context, name, flags, work)
    progress.end()
    warnIgnored(ignored)
    const release = requested.layout?.settings?.upstream
    if (release) await obtainRelease(context, release, binaries, work)
    for (const directory of missingDirectories) {
      createMountSource(directory)
      console.error(escapeLine(`Created the empty directory ${directory} for extraMounts.`))
    }
    const outcome = await upCluster(context, { ...requested, ...work })
    progress.end()
    const dropped = reportApiAddress(requested.layout?.settings?.apiAddress, outcome.cluster.state.settings?.apiAddress)
    const ready = outcome.hasKubeconfig ? `${readyText(requested.name, flags)}\n` : ''
    return { ...outcome, text: ready + outcome.note, ignored: [...ignored, ...dropped], applied }
  } finally {
    progress.end()
    process.off('SIGINT', interrupt)
    process.off('SIGTERM', interrupt)
    if (interrupted.signal.aborted) process.exitCode = 130
  }
}

function warnIgnored(fields: readonly IgnoredField[]): void {
  for (const { field, reason } of fields) console.error(escapeLine(`Warning: ${field} is not honored: ${reason.replace(/\.$/, '')}.`))
}

/** Warns if the API is exposed, or if it does not use the requested address. In the second case, it returns the ignored field. */
function reportApiAddress(requested: string | undefined, used: string | undefined): IgnoredField[] {
  const field = 'networking.apiServerAddress'
  if (used && used !== '::1' && !used.startsWith('127.'))
    console.error(`Warning: ${field} publishes the API on ${used}, where other machines may reach it.`)
  if (!requested || used) return []
  const ignored = [{ field, reason: `the engine cannot listen on ${requested}, so the API uses 127.0.0.1` }]
  warnIgnored(ignored)
  return ignored
}

function outcomeJson({ cluster: { state, paths }, created, started, renewed, nodes, ignored, applied }: Outcome): string {
  return JSON.stringify({
    name: state.name,
    created,
    started,
    renewed,
    server: apiUrl(state),
    context: contextName(state.name),
    kubeconfig: paths.kubeconfig,
    directory: paths.dir,
    nodes: nodes.map((node) => node.name),
    ignored,
    applied,
    ...distributionOf(state.settings),
  })
}

function readyText(name: string, { kubeconfig }: UpFlags): string {
  // Without --kubeconfig, the context is in kubectl's default file.
  const kubectl = kubeconfig === undefined ? 'kubectl' : sh`kubectl --kubeconfig ${pathArgument(kubeconfig)}`
  return `\nCluster "${name}" is up (context ${contextName(name)}). Try \`${kubectl} get nodes\` or \`${statusCommand(name)}\`.`
}

/** Returns the status command for a cluster. It needs the name, because `quorate status` ignores kubectl's current context. */
function statusCommand(name: string): string {
  return name === defaultClusterName ? 'quorate status' : `quorate status ${name}`
}
