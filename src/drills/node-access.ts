/** Tells the user how to reach the nodes. All drills on a cluster get the same words, so that they do not reveal a cause. */
import { dirname, join } from 'node:path'
import { sh } from '../base/shell-word.js'
import type { LocalCluster } from '../local/cluster.js'
import type { Drill } from './drill.js'
import { disruptionOf } from './fit.js'

/** Returns the instructions for a drill that kubectl alone may not solve, or undefined for any other drill. */
export function nodeAccessOf(drill: Drill, cluster: LocalCluster): string | undefined {
  if (disruptionOf(drill) !== 'components') return undefined
  const flag = sh`-c ${cluster.name}`
  if (cluster.capabilities.hosts)
    return `To reach the nodes, use \`quorate ssh NODE\`, \`quorate status\` and \`quorate start NODE\`. Pass \`${flag}\` to each.`
  const commands = 'The nodes have no shell, so use `quorate status`, `quorate logs`, `quorate start` and `quorate etcd`.'
  const [node] = cluster.controlPlanes
  const files = node && `The files of a control plane node are in ${join(dirname(cluster.node(node).root()), 'NODE')}`
  return [`${commands} Pass \`${flag}\` to each.`, files].filter(Boolean).join(' ')
}

/** Returns the drill with the instructions at the end of its complaint. */
export function withNodeAccess(drill: Drill, access: string | undefined): Drill {
  return access === undefined ? drill : { ...drill, complaint: `${drill.complaint}\n${access}` }
}
