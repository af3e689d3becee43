/** Copies the logs of a cluster's processes, nodes and pods to a directory. It reads only files, so it works while the cluster is down. */
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { checkDefaultOutput } from '../../base/node/default-output.js'
import { writeFileAtomically } from '../../base/node/files.js'
import type { LocalCluster } from '../cluster.js'
import { copyLogs } from './copy-logs.js'

export async function exportLogs(cluster: LocalCluster, directory: string): Promise<void> {
  const statusFile = join(directory, 'status.json')
  checkDefaultOutput(statusFile, () => isClusterStatus(statusFile), 'Specify another directory.')
  const status = await cluster.status()
  writeFileAtomically(statusFile, `${JSON.stringify(status, null, 2)}\n`)
  copyLogs(cluster.paths.run, join(directory, 'processes'))
  for (const node of cluster.nodes) {
    await node.copyPodLogs(join(directory, node.name, 'pods'))
    if (!cluster.capabilities.hosts) continue
    const journal: string[] = []
    const { signal } = new AbortController()
    await cluster.logs({ target: node.name, follow: false, tail: undefined, signal, write: (text) => journal.push(text) })
    writeFileAtomically(join(directory, node.name, 'journal.log'), journal.join(''))
  }
}

function isClusterStatus(file: string): boolean {
  const found = JSON.parse(readFileSync(file, 'utf8')) as object
  return ['name', 'nodes', 'store'].every((key) => key in found)
}
