/** Copies the logs of a cluster's processes, nodes and pods to a directory, in kind's layout. It also works while the cluster is down. */
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { kubernetesVersion } from '../../api/version.js'
import { messageOf, QuorateError } from '../../base/errors.js'
import { checkDefaultOutput } from '../../base/node/default-output.js'
import { writeFileAtomically } from '../../base/node/files.js'
import type { LocalCluster, LocalNode } from '../cluster.js'
import { filesIn } from './log-files.js'
import { writeNodeLogs, writePrivately } from './write-logs.js'

/** `reports` has the contents of additional files by name. If a node fails, it exports the others before it throws QuorateError. */
export async function exportLogs(cluster: LocalCluster, directory: string, reports: Readonly<Record<string, string>> = {}): Promise<void> {
  const statusFile = join(directory, 'status.json')
  checkDefaultOutput(statusFile, () => isClusterStatus(statusFile), 'Specify another directory.')
  const status = await cluster.status()
  writeFileAtomically(statusFile, `${JSON.stringify(status, null, 2)}\n`)
  for (const [name, text] of Object.entries(reports)) writeFileAtomically(join(directory, name), text)
  for await (const file of filesIn(cluster.paths.run))
    if ('content' in file && file.path.includes('.log')) await writePrivately(join(directory, 'processes', file.path), file.content)
  const failures: string[] = []
  await Promise.all(
    cluster.nodes.map((node) => exportNode(cluster, node, directory).catch((error) => failures.push(`${node.name}: ${messageOf(error)}`))),
  )
  if (failures.length > 0)
    throw new QuorateError('NoLog', `cannot export all logs of ${failures.join('\nand of ')}`, {
      remedy: `The other logs are in ${directory}. Fix the cause, then run the command again.`,
    })
}

async function exportNode({ state, capabilities }: LocalCluster, node: LocalNode, parent: string): Promise<void> {
  const directory = join(parent, node.kindName ?? node.name)
  await writeNodeLogs(node.logFiles(), directory)
  if (capabilities.hosts)
    await writePrivately(join(directory, 'kubernetes-version.txt'), [state.settings?.upstream?.version ?? kubernetesVersion])
}

function isClusterStatus(file: string): boolean {
  const found = JSON.parse(readFileSync(file, 'utf8')) as object
  return ['name', 'nodes', 'store'].every((key) => key in found)
}
