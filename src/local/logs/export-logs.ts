/** Copies the logs of a cluster's processes, nodes and pods to a directory. It reads only files, so it works while the cluster is down. */
import { chmodSync, copyFileSync, existsSync, readdirSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { makeDirectory, writeFileWhole } from '../../base/node/files.js'
import { nodeNames } from '../home/cluster-state.js'
import { type LocalContext, openCluster } from '../context.js'
import { openLab } from '../providers/hosts/lab.js'
import { operationsFor, usesHosts } from '../operations.js'
import { clusterPaths } from '../home/paths.js'

export async function exportLogs(context: LocalContext, name: string, directory: string): Promise<void> {
  const operations = operationsFor(context, name)
  const status = await operations.status(context, name)
  writeFileWhole(join(directory, 'status.json'), `${JSON.stringify(status, null, 2)}\n`)
  copyLogs(clusterPaths(context.home, name).run, join(directory, 'processes'))
  if (!usesHosts(context, name)) {
    const { state, paths } = openCluster(context, name)
    for (const node of nodeNames(state)) copyLogs(join(paths.node(node), 'var/log/pods'), join(directory, node, 'pods'))
    return
  }
  for (const host of openLab(context, name).hosts()) {
    copyLogs(host.diskPath('/var/log/pods'), join(directory, host.name, 'pods'))
    const journal: string[] = []
    const { signal } = new AbortController()
    await operations.logs(context, name, { target: host.name, follow: false, tail: undefined, signal, write: (text) => journal.push(text) })
    writeFileWhole(join(directory, host.name, 'journal.log'), journal.join(''))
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
