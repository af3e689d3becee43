/** Measures the start of three control plane nodes with three members of the same etcd binary on both sides. */
import { delimiter, dirname } from 'node:path'
import { isOnPath } from '../test/support/programs.js'
import { compareClusters } from './cluster-comparison.js'
import { upstreamCommands } from './commands.js'
import { secondsSince } from './processes.js'
import { skip } from './requirements.js'
import { addNodes, deploy } from './workload.js'

const rows = { available: ['first app Available', 's'] } as const

async function main(): Promise<void> {
  const [etcd] = upstreamCommands(['etcd'])?.('etcd') ?? []
  if (etcd) process.env['PATH'] = `${dirname(etcd)}${delimiter}${process.env['PATH']}`
  if (!isOnPath('etcd')) return skip('this benchmark needs go or etcd on the PATH')
  await compareClusters(
    rows,
    async (cluster) => {
      const startedAtMs = await cluster.start(3)
      await addNodes(cluster, 2)
      await deploy(cluster, 2)
      return { available: secondsSince(startedAtMs) }
    },
    ['--etcd=stacked'],
  )
}

main().catch((error: unknown) => {
  console.error(error)
  process.exitCode = 1
})
