/** Counts the keys that a command needs, so that they can be generated in parallel. */
import { KeyStock } from '../../pki/key-stock.js'
import type { ClusterConfiguration } from '../config/types.js'
import { authorities, isOwn, leaves } from './specs.js'

/** The number of additional keys: the ServiceAccount signing key, and one for each kubeconfig. */
const further = { init: 1 + 5, join: 3 }

export function keysFor(verb: 'init' | 'join', cluster: ClusterConfiguration): KeyStock {
  const signed = leaves.filter(({ authority }) => isOwn(authority, cluster)).length
  const made = verb === 'init' ? authorities.filter(({ name }) => isOwn(name, cluster)).length : 0
  return new KeyStock(cluster.encryptionAlgorithm, signed + made + further[verb])
}
