import { Argument, Option } from 'commander'
import { impliedClusterName, type LocalContext } from '../../local/context.js'

const implied = '(default: the only cluster if there is just one, otherwise "default")'

/** Returns the --cluster flag, for commands whose arguments name something inside a cluster. */
export function clusterOption(): Option {
  return new Option('-c, --cluster <name>', `Name of the local cluster ${implied}`)
}

/** Returns the cluster argument, for commands that act on a whole cluster. */
export function clusterArgument(): Argument {
  return new Argument('[cluster]', `Name of the local cluster ${implied}`)
}

export function clusterOf(context: LocalContext, given: string | undefined): string {
  return given ?? impliedClusterName(context)
}
