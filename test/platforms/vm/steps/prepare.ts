/** Prepares guests as docs/hosts/deploy.md says, and checks that they are the kind of host that the test is about. */
import assert from 'node:assert/strict'
import { busyboxImage } from '../../../support/hosts/images.js'
import { preparation } from '../../stock/guide.js'
import { testImage } from '../api.js'
import type { Guest } from '../guest.js'

/** The image and `Build` have already done what these commands do. */
const needsNetwork = /^(apt-get|npm install) .*$/gm

export async function checkKernel(guest: Guest): Promise<void> {
  await guest.attempt('systemctl is-system-running --wait')
  assert.match(await guest.shell('uname -v'), /Debian/)
  assert.equal(await guest.shell('stat -f -c %T /sys/fs/cgroup'), 'cgroup2fs\n')
  assert.equal(await guest.read('/sys/module/apparmor/parameters/enabled'), 'Y\n')
  assert.match(await guest.read('/proc/swaps'), /swapfile/)
  const versions = await guest.shell(`uname -r; dpkg-query -W systemd containerd runc etcd-server nodejs docker.io`)
  console.log(`  ${guest.name}: Linux ${versions.trim().replaceAll('\t', ' ').replaceAll('\n', ', ')}`)
}

/** The worker skips the guide's step for the systemd cgroup driver, so that the cluster has a node with each driver. */
export async function prepareHosts(controlPlane: Guest, worker: Guest): Promise<void> {
  const scripts = preparation({ debian: '13', isControlPlane: true })
  const prepare = async (guest: Guest, chosen: readonly string[]) => {
    await checkKernel(guest)
    for (const script of chosen) await guest.shell(script.replaceAll(needsNetwork, ''))
    await guest.shell('ctr -n k8s.io images import -', { input: busyboxImage(testImage) })
  }
  await Promise.all([
    prepare(controlPlane, scripts),
    prepare(
      worker,
      scripts.filter((script) => !script.includes('SystemdCgroup')),
    ),
  ])
}
