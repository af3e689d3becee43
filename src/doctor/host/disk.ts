import { statfs } from 'node:fs/promises'
import type { Check } from '../check.js'
import { machineSubject } from '../subject.js'
import type { Hosts } from './host.js'

/** Below this etcd and the kubelet are in trouble: the kubelet evicts at 10 %, and a write-ahead log needs room for its next file. */
const freeShareMin = 0.02

export const disk: Check<Hosts> = {
  id: 'host-disk',
  area: 'node',
  title: 'full disks on local control plane nodes',
  async run({ hosts }) {
    const found = await Promise.all(
      hosts.map(async (host) => {
        if (host.root === undefined) return []
        const { blocks, bavail, bsize } = await statfs(host.root)
        if (bavail >= blocks * freeShareMin) return []
        return [
          {
            cause: `the disk of ${host.node} is full`,
            about: [machineSubject(host.node)],
            evidence: [
              `${Math.round((bavail * bsize) / 2 ** 20)} MiB of ${Math.round((blocks * bsize) / 2 ** 30)} GiB free at ${host.root}`,
            ],
            remedy: 'Free up disk space, for example by removing unused images: crictl rmi --prune',
          },
        ]
      }),
    )
    return found.flat()
  },
}
