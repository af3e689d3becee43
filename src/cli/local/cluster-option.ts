import { Argument, Option } from 'commander'
import { impliedClusterName, type LocalContext } from '../../local/context.js'

const implied = '(default: the only cluster if there is just one, otherwise "default")'

/** For commands whose arguments name something in a cluster. */
export function clusterOption(): Option {
  return new Option('-c, --cluster <name>', `Name of the local cluster ${implied}`)
}

/** For commands about a cluster as a whole. */
export function clusterArgument(): Argument {
  return new Argument('[cluster]', `Name of the local cluster ${implied}`)
}

export function clusterOf(context: LocalContext, given: string | undefined): string {
  return given ?? impliedClusterName(context)
}
