import type { Command } from 'commander'
import { escapeLine } from '../../base/terminal-text.js'
import { operationsFor } from '../../local/operations.js'
import { clusterOf, clusterOption, withExamples } from './cluster-option.js'
import { localContext } from './context.js'
import { outputOption } from './output.js'

export function addLoad(program: Command): void {
  const load = program
    .command('load')
    .description('Load container images into a local cluster created with `--runtime cri` or `--runtime hosts`')
    .argument('<archive>', 'Image archive from `docker save`, or - for standard input')
    .addOption(clusterOption())
    .addOption(outputOption())
    .action(async (archive: string, { cluster, output }: { cluster?: string; output?: 'json' }) => {
      const context = localContext()
      const of = clusterOf(context, cluster)
      const images = await operationsFor(context, of).load(context, of, archive)
      console.log(output === 'json' ? JSON.stringify({ cluster: of, images }) : `Loaded ${escapeLine(images.join(', '))}.`)
    })
  withExamples(load, [
    ['docker save app:dev | quorate load -', 'Load a local image, for pods with imagePullPolicy: IfNotPresent'],
    ['quorate load images.tar -c dev', 'Load an archive into the cluster "dev"'],
  ])
}
