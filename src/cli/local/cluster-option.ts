import { Argument, type Command, Option } from 'commander'
import { QuorateError } from '../../base/errors.js'
import type { LocalContext } from '../../local/context.js'
import { impliedClusterName } from '../../local/implied-cluster.js'

const implied = '(default: the only cluster if there is just one, otherwise "default")'

/** Returns the --cluster flag, for commands whose arguments name something inside a cluster. */
export function clusterOption(): Option {
  return new Option('-c, --cluster <name>', `Name of the local cluster ${implied}`)
}

/** Adds the cluster argument of a command that acts on a whole cluster, and --cluster as its synonym. Read them with `namedCluster`. */
export function withClusterArgument(
  command: Command,
  argument = new Argument('[cluster]', `Name of the local cluster ${implied}`),
): Command {
  return command.addArgument(argument).option('-c, --cluster <name>', 'Name of the cluster, as an alternative to the argument')
}

/** Returns the name in the argument or in --cluster, without any default. Throws QuorateError if they differ. */
export function namedCluster(command: Command): string | undefined {
  const [argument] = command.args
  const { cluster } = command.opts<{ cluster?: string }>()
  if (argument === undefined || cluster === undefined || argument === cluster) return argument ?? cluster
  throw new QuorateError('BadUsage', `the argument names cluster "${argument}", but --cluster names "${cluster}"`, {
    remedy: 'Specify the cluster only once.',
  })
}

/** Returns the cluster of a command that only reads. */
export function clusterOf(context: LocalContext, given: string | undefined): string {
  return given ?? impliedClusterName(context)
}
