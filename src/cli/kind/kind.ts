/** `quorate kind`, which the executable `quorate-kind` also runs: kind's commands and flags, for scripts and Makefiles written for kind. */
import { mkdtempSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join, resolve } from 'node:path'
import type { Command } from 'commander'
import { writeYaml } from '../../api/codec/yaml/write-yaml.js'
import { QuorateError } from '../../base/errors.js'
import { escapeLine } from '../../base/terminal-text.js'
import { withExamples } from '../../component-base/help-examples.js'
import { debugging } from '../../component-base/ignored/ignored-settings.js'
import { type ClusterFiles, ownKubeconfig } from '../../local/api/user-kubeconfig.js'
import type { LocalCluster } from '../../local/cluster.js'
import { openCluster } from '../../local/clusters.js'
import { withKindEntries } from '../../local/config/kind/context-entries.js'
import { Engine, isEngine } from '../../local/engine/engine.js'
import { exportLogs } from '../../local/logs/export-logs.js'
import { existingClusterNames, isVanished } from '../../local/vanished.js'
import { announceCluster } from '../local/announce-cluster.js'
import { localContext } from '../local/context.js'
import { warnIgnored } from '../local/ignored-warning.js'
import { loadText, loadWithProgress } from '../local/load.js'
import { repeated } from '../repeated-flag.js'
import { addCreate, addDelete } from './create.js'
import { exportContext } from './export-context.js'
import { givenName, inform, isQuiet, kindCommand, type KindFlags, nameOf, nameOption } from './options.js'
import { checkKindCluster, isKindCluster } from './own-clusters.js'
import { addVersion, versionLine } from './version.js'

interface KubeconfigFlags extends KindFlags {
  readonly internal?: true
}

const internalHelp = "Use the address at which other containers in the nodes' Docker or Podman network reach the API"

export function addKind(program: Command): void {
  const kind = kindCommand(program, 'kind', "Manage local clusters with kind's commands and flags")
  for (const add of [addCreate, addDelete, addGet, addLoad, addExport, addVersion, addUnsupported]) add(kind)
  kind.hook('preAction', (_, command) => {
    // As in kind, --quiet silences the log that --verbosity would extend.
    if (Number(command.optsWithGlobals<{ verbosity?: string }>().verbosity ?? 0) !== 0 && !isQuiet(command))
      warnIgnored([
        {
          field: '--verbosity',
          reason: 'the commands have one level of detail. For more, run `quorate kind export logs`',
          impact: debugging,
        },
      ])
  })
}

function addUnsupported(kind: Command): void {
  const remedies = {
    build: 'To run your own build of Kubernetes, pass --kubernetes-dir to `create cluster`, or set QUORATE_KUBERNETES_DIR.',
    completion: 'Run `quorate completion`, whose script also completes `quorate kind`.',
  }
  for (const [name, remedy] of Object.entries(remedies))
    kind
      .command(name, { hidden: true })
      .argument('[argument...]')
      .allowUnknownOption()
      .action(() => {
        throw new QuorateError('BadUsage', `kind's ${name} command is not supported`, { remedy })
      })
}

function addGet(kind: Command): void {
  const get = kindCommand(kind, 'get', 'List clusters or nodes, or print a kubeconfig')
  const clusters = kindCommand(get, 'clusters', 'List the clusters that come from quorate-kind or a kind configuration').action(
    async (_: unknown, command: Command) => {
      const names = await kindClusterNames()
      if (names.length > 0) console.log(names.join('\n'))
      else inform(command, 'No kind clusters found.')
    },
  )
  withExamples(clusters, [['quorate kind get clusters', 'Print one name on each line']])
  const nodes = kindCommand(get, 'nodes', "List the names of a cluster's nodes")
    .addOption(nameOption())
    .option('-A, --all-clusters', 'List the nodes of all clusters that `get clusters` lists')
    .action(async (flags: KindFlags & { allClusters?: true }, command: Command) => {
      const context = localContext()
      const given = nameOf(flags)
      // Scripts test for a cluster by this empty list.
      if (!flags.allClusters && (!isKindCluster(context, given) || (await isVanished(context, given))))
        return inform(command, escapeLine(`No kind nodes found for cluster ${JSON.stringify(given)}.`))
      const names = flags.allClusters ? await kindClusterNames() : [given]
      if (names.length === 0) inform(command, 'No kind nodes for any cluster.')
      for (const name of names) {
        const cluster = openCluster(context, name)
        // Scripts pass these names to `docker exec`.
        const containers = new Map(cluster.nodes.map((node) => [node.name, node.kindName]))
        for (const node of (await cluster.status()).nodes) console.log(containers.get(node.name) ?? node.name)
      }
    })
  withExamples(nodes, [['quorate kind get nodes --name e2e', 'Print the nodes of the cluster "e2e"']])
  const kubeconfig = kindCommand(get, 'kubeconfig', "Print a cluster's kubeconfig")
    .addOption(nameOption())
    .option('--internal', internalHelp)
    .action(async (flags: KubeconfigFlags) => {
      const server = serverOf(flags)
      const { state, paths } = await filesOf(flags)
      process.stdout.write(writeYaml(withKindEntries(ownKubeconfig(paths, server), state, server)))
    })
  withExamples(kubeconfig, [['quorate kind get kubeconfig --name e2e > e2e.conf', 'Save the kubeconfig to a file']])
}

async function kindClusterNames(): Promise<string[]> {
  const context = localContext()
  return (await existingClusterNames(context)).filter((name) => isKindCluster(context, name))
}

/** Returns the cluster that a command reads or loads images into. Only a name that the user gave can select any local cluster. */
function clusterOf(flags: KindFlags): string {
  if (givenName(flags) === undefined) checkKindCluster(localContext(), nameOf(flags))
  return nameOf(flags)
}

/** Returns the URL that --internal asks for, or undefined without that flag. */
function serverOf(flags: KubeconfigFlags): string | undefined {
  if (!flags.internal) return undefined
  const { name, internalApiUrl } = openCluster(localContext(), nameOf(flags))
  if (internalApiUrl) return internalApiUrl
  throw new QuorateError('NotSupported', `--internal is not supported: cluster "${name}" has no address in a Docker network`, {
    remedy:
      "Create the cluster with --driver docker. Or omit --internal, and run the container in this machine's network (--network host).",
  })
}

function filesOf(flags: KindFlags): Promise<ClusterFiles> {
  return openCluster(localContext(), clusterOf(flags)).files()
}

function addLoad(kind: Command): void {
  const load = kindCommand(kind, 'load', 'Load images into a cluster')
  const add = (name: string, description: string, argument: string, isArchive: boolean): Command =>
    kindCommand(load, name, description)
      .argument(argument, isArchive ? 'Archives from `docker save`' : 'Names of the images')
      .addOption(nameOption())
      .option('--nodes <names>', 'Comma-separated nodes to load the images into (default: all nodes that run containers)', repeated)
      .action(async (sources: string[], flags: KindFlags & { nodes?: string[] }, command: Command) => {
        const cluster = clusterOf(flags)
        if (!isQuiet(command)) announceCluster(localContext(), { cluster })
        inform(command, loadText(await loadWithProgress(cluster, sources, () => isArchive, nodeNames(cluster, flags.nodes))))
      })
  withExamples(add('docker-image', 'Load images from Docker or Podman', '<image...>', false), [
    ['quorate kind load docker-image app:dev --name e2e', 'Load an image into the cluster "e2e"'],
  ])
  withExamples(add('image-archive', 'Load image archives', '<archive...>', true), [
    ['quorate kind load image-archive images.tar', 'Load an archive into the cluster "kind"'],
  ])
}

/** Returns undefined if the flags name no node. Scripts pass the names that `get nodes` prints. */
function nodeNames(cluster: string, lists: readonly string[] = []): string[] | undefined {
  const given = lists.flatMap((list) => list.split(',')).filter(Boolean)
  if (given.length === 0) return undefined
  const { nodes } = openCluster(localContext(), cluster)
  return [...new Set(given.map((name) => nodes.find(({ kindName }) => kindName === name)?.name ?? name))]
}

/** Returns the files that kind writes next to the nodes' directories. */
async function machineReports({ driver }: LocalCluster): Promise<Record<string, string>> {
  const version = { 'kind-version.txt': versionLine() }
  if (!isEngine(driver)) return version
  const { stdout, stderr } = await new Engine(driver, localContext().clock).run(['info'])
  return { ...version, [`${driver}-info.txt`]: stdout + stderr }
}

function addExport(kind: Command): void {
  const group = kindCommand(kind, 'export', "Export a cluster's logs or kubeconfig")
  const logs = kindCommand(group, 'logs', "Copy the logs of a cluster's processes, nodes and pods, and print the directory")
    .argument('[directory]', 'Directory to write to (default: a new temporary directory)')
    .addOption(nameOption())
    .action(async (given: string | undefined, flags: KindFlags) => {
      await filesOf(flags)
      const directory = given === undefined ? mkdtempSync(join(tmpdir(), 'quorate-logs-')) : resolve(given)
      const cluster = openCluster(localContext(), nameOf(flags))
      await exportLogs(cluster, directory, await machineReports(cluster))
      console.log(directory)
    })
  withExamples(logs, [['quorate kind export logs ./logs --name e2e', 'Save the logs after a failed test']])
  const kubeconfig = kindCommand(group, 'kubeconfig', "Add a cluster's context to a kubeconfig file and switch to it")
    .addOption(nameOption())
    .option('--kubeconfig <file>', 'Kubeconfig file to add the context to (default: $KUBECONFIG or ~/.kube/config)')
    .option('--internal', internalHelp)
    .action(async (flags: KubeconfigFlags, command: Command) => exportContext(await filesOf(flags), flags, command, serverOf(flags)))
  withExamples(kubeconfig, [['quorate kind export kubeconfig --name e2e', 'Point kubectl at the cluster "e2e"']])
}
