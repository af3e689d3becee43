import type { Command } from 'commander'
import { escapeLine } from '../../base/terminal-text.js'
import { withExamples } from '../../component-base/help-examples.js'
import { isArchive, type LoadOptions, loadSources } from '../../local/images/load-sources.js'
import { clusterOf, clusterOption } from './cluster-option.js'
import { localContext } from './context.js'
import { outputOption } from './output.js'
import { terminalProgress } from './progress.js'

export function addLoad(program: Command): void {
  const load = program
    .command('load')
    .description('Load container images into a local cluster created with `--runtime cri` or `--runtime hosts`')
    .argument('<source...>', 'Name of an image in Docker or Podman, an archive from `docker save`, or - for standard input')
    .addOption(clusterOption())
    .addOption(outputOption())
    .action(async (sources: string[], { cluster, output }: { cluster?: string; output?: 'json' }) => {
      const of = clusterOf(localContext(), cluster)
      const images = await loadWithProgress(of, sources, isArchive)
      console.log(output === 'json' ? JSON.stringify({ cluster: of, images }) : `Loaded ${escapeLine(images.join(', '))}.`)
    })
  withExamples(load, [
    ['quorate load app:dev', 'Load an image from Docker or Podman, for pods with imagePullPolicy: IfNotPresent'],
    ['nerdctl save app:dev | quorate load -', 'Load an image from another tool'],
    ['quorate load images.tar -c dev', 'Load an archive into the cluster "dev"'],
  ])
}

/** Returns the names of the loaded images. */
export function loadWithProgress(cluster: string, sources: readonly string[], isFile: LoadOptions['isArchive']): Promise<string[]> {
  const context = localContext()
  const progress = terminalProgress(context.clock, process.stderr)
  return loadSources(context, cluster, sources, { isArchive: isFile, working: progress.working }).finally(progress.end)
}
