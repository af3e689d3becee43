/** The `lab` and `docker` suites cover the other releases and labs in containers. */
import { it } from 'vitest'
import { clusterForTest } from '../support/cluster-for-test.js'
import { missingForHosts } from '../support/hosts/hosts.js'
import { expectStoredLabWhole } from '../support/hosts/stored-lab.js'
import { missingRelease, previousRelease } from '../support/releases.js'

const why = missingRelease(previousRelease) ?? missingForHosts('kubectl', 'nft', 'conntrack', 'etcd', 'etcdctl', 'systemctl', 'curl')

it.skipIf(why !== undefined)(
  `starts a lab of ${previousRelease} with everything whole (skipped: ${why ?? 'no'})`,
  { timeout: 900_000 },
  () => expectStoredLabWhole(clusterForTest('stored'), previousRelease, ['--runtime=hosts', '--offline']),
)
