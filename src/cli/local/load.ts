import type { Command } from 'commander'
import { QuorateError } from '../../base/errors.js'
import { escapeLine } from '../../base/terminal-text.js'
import { withExamples } from '../../component-base/help-examples.js'
import type { LoadedRelease } from '../../local/cluster.js'
import { openCluster } from '../../local/clusters.js'
import { isEngine } from '../../local/engine/engine.js'
import { isArchive, type LoadOptions, type LoadResult, loadSources } from '../../local/images/load-sources.js'
import type { ReleaseRequest } from '../../local/upstream/obtain.js'
import { aptSourceFile } from '../../manifests/host-paths.js'
import { announceCluster } from './announce-cluster.js'
import { clusterOption } from './cluster-option.js'
import { localContext } from './context.js'
import { outputOption } from './output.js'
import { terminalProgress } from './progress.js'

interface LoadFlags {
  readonly cluster?: string
  readonly output?: 'json'
  readonly kubernetesVersion?: string
  readonly kubernetesDir?: string
}

export function addLoad(program: Command): void {
  const load = program
    .command('load')
    .description('Load container images into a lab, or a cluster created with `--runtime cri`')
    .argument('[source...]', 'Name of an image in Docker or Podman, an archive from `docker save`, or - for standard input')
    .option(
      '--kubernetes-version <version>',
      'Upstream release whose binaries and images to put on the hosts of an upstream lab, for `kubeadm upgrade`',
    )
    .option('--kubernetes-dir <dir>', 'Directory with the binaries of that release, to use instead of a download')
    .addOption(clusterOption())
    .addOption(outputOption())
    .action(async (sources: string[], { cluster, output, kubernetesVersion: version, kubernetesDir: directory }: LoadFlags) => {
      const isRelease = version !== undefined || directory !== undefined
      if (isRelease && sources.length > 0) load.error('error: --kubernetes-version and --kubernetes-dir cannot be combined with an image')
      if (!isRelease && sources.length === 0) load.error("error: missing required argument 'source'")
      const of = announceCluster(localContext(), { cluster, output })
      if (isRelease) return loadRelease(of, { version, directory }, output)
      const result = await loadWithProgress(of, sources, isArchive)
      console.log(output === 'json' ? JSON.stringify({ cluster: of, images: result.images }) : loadText(result))
    })
  withExamples(load, [
    ['quorate load app:dev', 'Load an image from Docker or Podman, for pods with imagePullPolicy: IfNotPresent'],
    ['nerdctl save app:dev | quorate load -', 'Load an image from another tool'],
    ['quorate load images.tar -c dev', 'Load an archive into the cluster "dev"'],
    ['quorate load --kubernetes-version 1.34', 'Prepare the hosts of an upstream lab for an upgrade to Kubernetes 1.34'],
  ])
}

async function loadRelease(name: string, request: ReleaseRequest, output: LoadFlags['output']): Promise<void> {
  const context = localContext()
  const cluster = openCluster(context, name)
  if (!cluster.loadRelease)
    throw new QuorateError(
      'NotSupported',
      `cannot load a Kubernetes release into cluster "${name}": it is not a lab of the upstream distribution`,
      {
        remedy: 'Run `quorate up NAME --driver docker --distribution upstream` to create one.',
      },
    )
  const progress = terminalProgress(context.clock, process.stderr)
  const loaded = await cluster.loadRelease(request, { progress, signal: new AbortController().signal }).finally(progress.end)
  const { version, directory } = loaded
  if (output === 'json') console.log(JSON.stringify({ cluster: name, ...loaded }))
  else
    console.log(`Loaded the images of Kubernetes ${version}, and copied its binaries to ${directory} on each node.
To start the upgrade, run this on a control plane node:

  ${kubeadmInstallation(loaded).join('\n  ')}
  kubeadm upgrade plan ${version}`)
}

/** Returns the commands that install the release's kubeadm on a node. */
function kubeadmInstallation({ version, directory, packageVersion }: LoadedRelease): string[] {
  if (packageVersion === undefined) return [`install ${directory}/kubeadm /usr/bin/`]
  return [
    `sed -i 's|/v[0-9.]*/deb|/${version.split('.', 2).join('.')}/deb|' ${aptSourceFile}`,
    'apt-mark unhold kubeadm',
    'apt-get update',
    `apt-get install -y kubeadm=${packageVersion}`,
  ]
}

/** `nodeNames` defaults to all nodes that run containers. */
export async function loadWithProgress(
  name: string,
  sources: readonly string[],
  isFile: LoadOptions['isArchive'],
  nodeNames?: readonly string[],
): Promise<LoadResult> {
  const context = localContext()
  const cluster = openCluster(context, name)
  const nodes = await cluster.imageNodes(nodeNames)
  const engine = isEngine(cluster.driver) ? cluster.driver : undefined
  const { working, end } = terminalProgress(context.clock, process.stderr)
  const options = { platform: context.platform, nodes, engine, directory: cluster.paths.dir, isArchive: isFile, working }
  return loadSources(sources, options).finally(end)
}

export function loadText({ images, unchanged }: LoadResult): string {
  const loaded = images.filter((name) => !unchanged.includes(name))
  const sentence = (start: string, names: readonly string[]): string[] => (names.length > 0 ? [`${start} ${names.join(', ')}.`] : [])
  return escapeLine([...sentence('Loaded', loaded), ...sentence('The nodes already have', unchanged)].join(' '))
}
