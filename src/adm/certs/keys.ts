/** Counts the keys that a command needs, so that they can be generated in parallel. */
import { KeyPool } from '../../pki/key-pool.js'
import type { ClusterConfiguration } from '../config/types.js'
import { caSpecs, isOwn, leaves } from './specs.js'

/** The number of additional keys: the ServiceAccount signing key, and one for each kubeconfig. */
const additional = { init: 1 + 5, join: 3 }

export function keysFor(verb: 'init' | 'join', cluster: ClusterConfiguration): KeyPool {
  const signed = leaves.filter(({ authority }) => isOwn(authority, cluster)).length
  const made = verb === 'init' ? caSpecs.filter(({ name }) => isOwn(name, cluster)).length : 0
  return new KeyPool(cluster.encryptionAlgorithm, signed + made + additional[verb])
}
