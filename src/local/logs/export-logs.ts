/** Copies the logs of a cluster's processes, nodes and pods to a directory. It reads only files, so it works while the cluster is down. */
import { chmodSync, copyFileSync, existsSync, readdirSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { makeDirectory, writeFileAtomically } from '../../base/node/files.js'
import type { LocalCluster } from '../cluster.js'

export async function exportLogs(cluster: LocalCluster, directory: string): Promise<void> {
  const status = await cluster.status()
  writeFileAtomically(join(directory, 'status.json'), `${JSON.stringify(status, null, 2)}\n`)
  copyLogs(cluster.paths.run, join(directory, 'processes'))
  for (const node of cluster.nodes) {
    copyLogs(node.podLogs(), join(directory, node.name, 'pods'))
    if (!cluster.capabilities.hosts) continue
    const journal: string[] = []
    const { signal } = new AbortController()
    await cluster.logs({ target: node.name, follow: false, tail: undefined, signal, write: (text) => journal.push(text) })
    writeFileAtomically(join(directory, node.name, 'journal.log'), journal.join(''))
  }
}

/** Skips symbolic links, which a pod could point at any file of this machine. */
function copyLogs(source: string, target: string): void {
  if (!existsSync(source)) return
  for (const entry of readdirSync(source, { withFileTypes: true })) {
    const [from, to] = [join(source, entry.name), join(target, entry.name)]
    try {
      if (entry.isDirectory()) copyLogs(from, to)
      else if (entry.isFile() && entry.name.includes('.log')) copyPrivately(from, to)
    } catch (error) {
      // The kubelet removes the logs of a deleted pod at any time.
      if ((error as NodeJS.ErrnoException).code !== 'ENOENT') throw error
    }
  }
}

function copyPrivately(from: string, to: string): void {
  makeDirectory(dirname(to))
  copyFileSync(from, to)
  chmodSync(to, 0o600)
}
