/** A lab in namespaces keeps the user's mounted files, and the data of earlier releases. CI covers the previous release. */
import { describe, it } from 'vitest'
import { clusterForTest } from '../../support/cluster-for-test.js'
import { missingForHosts } from '../../support/hosts/hosts.js'
import { expectPlantedFilesKept } from '../../support/hosts/planted-files.js'
import { expectHostPathLabWhole, expectStoredLabWhole } from '../../support/hosts/stored-lab.js'
import { labReleases, missingRelease } from '../../support/releases.js'

const why = missingForHosts('kubectl', 'nft', 'conntrack', 'etcd', 'etcdctl', 'systemctl', 'curl')
const flags = ['--runtime=hosts', '--offline']

describe.skipIf(why !== undefined)(`a lab (skipped: ${why ?? 'no'})`, { timeout: 1_200_000 }, () => {
  it('changes no file that the user has mounted', () => expectPlantedFilesKept(clusterForTest('planted'), ...flags))

  it('of 40b15ef0, which has no provisioner, starts with everything whole', async ({ skip }) => {
    const missing = missingRelease('40b15ef0')
    if (missing) skip(missing)
    await expectHostPathLabWhole(clusterForTest('stored'), '40b15ef0', flags)
  })

  it.for(labReleases.slice(0, -1))('of %s starts with everything whole', async (release, { skip }) => {
    const missing = missingRelease(release)
    if (missing) skip(missing)
    await expectStoredLabWhole(clusterForTest('stored'), release, flags)
  })
})
