/** `quorate kind create cluster` and `quorate kind delete`. */
import { type Command, Option } from 'commander'
import { QuorateError } from '../../base/errors.js'
import { escapeLine } from '../../base/terminal-text.js'
import { withExamples } from '../../component-base/help-examples.js'
import { runtimes } from '../../local/capabilities.js'
import { openCluster, removeCluster } from '../../local/clusters.js'
import { kindEntriesOwner } from '../../local/config/kind/context-entries.js'
import { firstImage } from '../../local/config/kind/node-image.js'
import { driverKinds } from '../../local/config/options.js'
import { Engine } from '../../local/engine/engine.js'
import { canRunLab } from '../../local/engine/info.js'
import { hasLabFormat, listClusterNames } from '../../local/home/cluster-state.js'
import { missingNeeds, thisContainerMachine } from '../../local/linux/container-needs.js'
import { labMachine } from '../../local/linux/upstream-needs.js'
import { type DistributionFlags, isDistributionChosen } from '../../local/upstream/choice.js'
import { imageVersion } from '../../local/upstream/version.js'
import { removeIfVanished } from '../../local/vanished.js'
import { localContext } from '../local/context.js'
import { withDistributionOptions } from '../local/distribution-options.js'
import { chooseDriver } from '../local/driver-choice.js'
import { warnIgnored } from '../local/ignored-warning.js'
import { silentProgress, terminalProgress } from '../local/progress.js'
import type { UpFlags } from '../local/up-flags.js'
import { readKindFile } from '../local/up-kind-file.js'
import { startCluster } from '../local/up.js'
import { waitOption } from '../local/values.js'
import { exportContext } from './export-context.js'
import { ignoredVariables } from './ignored-variables.js'
import { obtainImageRelease, versionReport, withDistributionHint } from './image-release.js'
import { asksForLab, labFlagsOf } from './lab-variables.js'
import { chooseNodes, type Surroundings } from './node-choice.js'
import { defaultKindName, givenName, inform, isQuiet, kindCommand, type KindFlags, nameOf, nameOption } from './options.js'

type CreateFlags = KindFlags & DistributionFlags & Pick<UpFlags, 'config' | 'image' | 'runtime' | 'driver' | 'nodeImage' | 'wait'>

export function addCreate(kind: Command): void {
  const command = kindCommand(kindCommand(kind, 'create', 'Create a cluster'), 'cluster', 'Create a cluster that runs real containers')
    .addOption(nameOption())
    .option('--config <file>', 'kind configuration file, or - for standard input')
    .option(
      '--image <image>',
      'Node image, such as kindest/node:v1.34.0. The cluster runs the upstream release that its tag names, if that is available',
    )
    .option('--retain', 'Accepted as in kind. A cluster that does not become Ready is always kept')
    .addOption(
      waitOption(
        'Maximum time without progress while waiting for all nodes to be Ready, or 0 to wait only for the control plane, as compact nodes do by default',
      ),
    )
    .option('--kubeconfig <file>', 'Kubeconfig file to add the context to (default: $KUBECONFIG or ~/.kube/config)')
    .addOption(
      new Option('--runtime <kind>', 'Runtime for pods, as in `quorate up` (default: cri, unless a driver is used)')
        .choices(runtimes)
        .env('QUORATE_KIND_RUNTIME'),
    )
    .addOption(
      new Option(
        '--driver <driver>',
        "Driver of the nodes, as in `quorate up`. With docker or podman, they are containers with kind's names " +
          '(default: $QUORATE_DRIVER, or an engine that responds if --runtime cri cannot run)',
      ).choices(driverKinds),
    )
    .option('--node-image <image>', 'With Docker or Podman, a prebuilt Quorate node image to use instead of building one')
    .action(create)
  withExamples(withDistributionOptions(command), [
    ['quorate kind create cluster --name e2e --config kind.yaml', 'Create the cluster "e2e" from a kind configuration'],
    ['quorate kind create cluster --driver docker', 'Run the node in a container named kind-control-plane'],
    ['quorate kind create cluster --image kindest/node:v1.34.0', 'Run the control plane of Kubernetes v1.34.0'],
  ])
}

async function create({ runtime, ...flags }: CreateFlags, command: Command): Promise<void> {
  const file = flags.config ? readKindFile(flags.config) : { config: {}, source: 'the default configuration' }
  const name = givenName(flags) ?? (file.config.name || defaultKindName)
  const isOverridden = flags.driver && command.getOptionValueSource('runtime') === 'env'
  const given = { runtime: isOverridden ? undefined : runtime, driver: flags.driver }
  const labFlags = labFlagsOf({ ...flags, ...given }, process.env, console.error)
  await checkNameFree(name, command)
  const nodes = await chooseNodes(given, surroundingsOf(command), asksForLab(process.env))
  // kind waits only on request. Scripts that already use other nodes may rely on the wait.
  const wait = labFlags.controlPlane === 'compact' && command.getOptionValueSource('wait') === 'default' ? 0 : flags.wait
  const upFlags: UpFlags = { ...flags, ...labFlags, ...nodes, wait, kindNames: true }
  const image = flags.image || firstImage(file.config)
  const wanted = image ? imageVersion(image) : undefined
  const out = isQuiet(command) ? undefined : process.stderr
  const versioned = await withImageVersion(upFlags, wanted, out)
  const { cluster, text } = await startCluster(name, versioned, { ...file, image }, out).catch((error: unknown) => {
    throw versioned.kubernetesVersion === flags.kubernetesVersion ? error : withDistributionHint(error)
  })
  warnIgnored(ignoredVariables(process.env, openCluster(localContext(), name).driver))
  inform(command, text)
  await exportContext(cluster, flags.kubeconfig, command)
  if (!image) return
  const report = versionReport(wanted, cluster.state.settings?.upstream, hasLabFormat(cluster.state))
  if (report.isWarning) console.error(report.text)
  else inform(command, report.text)
}

/** Scripts rely on this failure to find out that a cluster exists. */
async function checkNameFree(name: string, command: Command): Promise<void> {
  const context = localContext()
  if (!listClusterNames(context.home).includes(name)) return
  if (!(await removeIfVanished(context, name)))
    throw new QuorateError('ClusterExists', `cluster "${name}" already exists`, {
      remedy: `Start it with \`quorate up ${name}\`, or delete it with \`quorate delete ${name}\`.`,
    })
  inform(command, `Replacing cluster "${name}", whose containers and volumes have been removed.`)
}

/** Returns the flags with the upstream release for a node image's version, unless the user has chosen the components. */
async function withImageVersion(flags: UpFlags, wanted: string | undefined, out: NodeJS.WriteStream | undefined): Promise<UpFlags> {
  if (wanted === undefined || flags.controlPlane === 'compact' || isDistributionChosen(flags, process.env)) return flags
  const context = localContext()
  const progress = out ? terminalProgress(context.clock, out) : silentProgress
  const driver = await chooseDriver(context, flags, undefined, silentProgress)
  const machine = driver || flags.runtime === 'hosts' ? await labMachine(context.clock, driver) : undefined
  const work = { progress, signal: new AbortController().signal }
  const { version, obstacle } = await obtainImageRelease(context, wanted, machine, work).finally(() => progress.end())
  if (obstacle)
    console.error(
      escapeLine(`Warning: cannot run Kubernetes ${wanted}: ${obstacle}. To make this an error, set QUORATE_DISTRIBUTION=upstream.`),
    )
  // With the image, `startCluster` would repeat that warning.
  const { image: _image, ...others } = flags
  return version === undefined ? others : { ...others, kubernetesVersion: version }
}

function surroundingsOf(command: Command): Surroundings {
  const { platform, clock } = localContext()
  return {
    env: process.env,
    criObstacle: () => missingNeeds(thisContainerMachine(platform))[0]?.cause,
    isUsable: (kind) => canRunLab(new Engine(kind, clock)),
    inform: (message) => inform(command, message),
  }
}

export function addDelete(kind: Command): void {
  const group = kindCommand(kind, 'delete', 'Delete clusters')
  const kubeconfigHelp = 'Accepted as in kind. The context is removed from every file that it was added to'
  const one = kindCommand(group, 'cluster', 'Delete a cluster. It is not an error if the cluster does not exist')
    .addOption(nameOption())
    .option('--kubeconfig <file>', kubeconfigHelp)
    .action((flags: KindFlags, command: Command) => deleteClusters([nameOf(flags)], flags, command))
  withExamples(one, [['quorate kind delete cluster --name e2e', 'Delete the cluster "e2e"']])
  const several = kindCommand(group, 'clusters', 'Delete several clusters')
    .argument('[name...]', 'Names of the clusters')
    .option('-A, --all', 'Delete all local clusters, including those of `quorate up`')
    .option('--kubeconfig <file>', kubeconfigHelp)
    .action((names: string[], { all, ...flags }: KindFlags & { all?: true }, command: Command) => {
      if (!all && names.length === 0) throw new QuorateError('BadUsage', 'no cluster is named', { remedy: 'Specify names, or pass --all.' })
      return deleteClusters(all ? listClusterNames(localContext().home) : names, flags, command)
    })
  withExamples(several, [['quorate kind delete clusters e2e dev', 'Delete two clusters']])
}

async function deleteClusters(names: readonly string[], { kubeconfig }: KindFlags, command: Command): Promise<void> {
  const context = localContext()
  for (const name of names) {
    const existed = await removeCluster(context, name)
    inform(command, existed ? `Deleted cluster "${name}".` : `Cluster "${name}" does not exist.`)
    if (kubeconfig && kindEntriesOwner(kubeconfig, name))
      warnIgnored([{ field: '--kubeconfig', reason: `Quorate did not add the entries of "${name}" to ${kubeconfig}, so it leaves them` }])
  }
}
