import { Argument, type Command } from 'commander'
import { QuorateError } from '../../base/errors.js'
import { sh } from '../../base/shell-word.js'
import { escapeLine } from '../../base/terminal-text.js'
import { withExamples } from '../../component-base/help-examples.js'
import type { SaveReport } from '../../local/saved/save.js'
import { namedCluster, withClusterArgument } from './cluster-option.js'
import { localContext } from './context.js'
import { withInterruption } from './interruption.js'
import { outputOption } from './output.js'

const details = `
The file has the cluster's objects, volumes, images and changed node files, but
not the files in your mounts. It also has the cluster's keys and Secrets, so
anyone who can read it can administer the cluster.

A lab is frozen while its disks are copied, and its memory is not saved. If an
application writes its data only when it stops, run \`quorate down\` first.`

export function addSave(program: Command): void {
  const command: Command = withClusterArgument(program.command('save'), new Argument('[cluster]', 'Name of the local cluster'))
    .usage('[options] <cluster> <file>')
    .summary('Save a local cluster to a file')
    .description('Save a simulated cluster, or a lab in Docker or Podman, to a file for `quorate up --restore`')
    .argument('[file]', 'File to write, such as prepared.tar.gz')
    .option('--best-effort', 'Only warn if a volume has files in memory, which are not saved')
    .addOption(outputOption())
    .addHelpText('after', details)
    .action(async () => {
      const { name, file } = operands(command)
      const { output, bestEffort } = command.opts<{ output?: 'json'; bestEffort?: true }>()
      const { saveCluster } = await import('../../local/saved/save.js')
      const context = localContext()
      const out = output === 'json' ? process.stderr : process.stdout
      const report = await withInterruption(context.clock, out, (work) => saveCluster(context, name, file, { ...work, bestEffort }))
      if (output !== 'json') console.log(summary(name, file, report))
      console.error(
        "The file has the cluster's keys and Secrets. Only you can read it, and anyone who gets a copy can administer the cluster.",
      )
      if (output === 'json') console.log(json(name, file, report))
    })
  withExamples(command, [
    ['quorate save dev prepared.tar.gz', 'Save the cluster "dev", which keeps running'],
    ['quorate save dev prepared.tar.gz -o json', "Also print the file's size and the ready workloads as JSON"],
  ])
}

/** The cluster has no default, because a single argument could be either the cluster or the file. */
function operands(command: Command): { readonly name: string; readonly file: string } {
  const file = command.args.at(-1)
  const name = command.args.length > 1 ? namedCluster(command) : command.opts<{ cluster?: string }>().cluster
  if (name !== undefined && file !== undefined) return { name, file }
  throw new QuorateError('BadUsage', 'save needs a cluster and a file', {
    remedy: 'Specify both, as in `quorate save dev prepared.tar.gz`.',
  })
}

function summary(name: string, file: string, { sizeBytes, canCopy, needsTrust }: SaveReport): string {
  const restore = escapeLine(sh`quorate up ${canCopy ? 'NAME' : name} --restore ${file}`) + (needsTrust ? ' --trust' : '')
  const purpose = canCopy ? 'To start a copy' : 'To restore it after it has been deleted'
  return `Saved cluster "${name}" (${(sizeBytes / 2 ** 20).toFixed(1)} MiB). ${purpose}, run \`${restore}\`.`
}

function json(cluster: string, file: string, { manifest, sizeBytes, needsTrust }: SaveReport): string {
  const { format, savedAt, health } = manifest
  const mounts = manifest.cluster.nodes.flatMap(({ name: node, settings }) =>
    (settings?.mounts ?? []).map(({ source, target }) => ({ node, source, target })),
  )
  return JSON.stringify({ cluster, file, sizeBytes, format, savedAt, workloads: health?.workloads ?? {}, mounts, needsTrust })
}
