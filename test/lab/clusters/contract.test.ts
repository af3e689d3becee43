/** Runs the contract of local clusters on a lab whose hosts are Linux namespaces. */
import { describe } from 'vitest'
import { clusterContract } from '../../../src/local/cluster.contract.js'
import { missingForHosts } from '../../support/hosts/hosts.js'

const why = missingForHosts('nft', 'conntrack', 'etcd', 'etcdctl', 'systemctl', 'curl')

describe.skipIf(why !== undefined)(`a lab (skipped: ${why ?? 'no'})`, () => {
  clusterContract('namespaces', { runtime: 'hosts', offline: true })
  clusterContract('compact nodes in namespaces', { runtime: 'hosts', offline: true, layout: { settings: { compact: true } } })
})
