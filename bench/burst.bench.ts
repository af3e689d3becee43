/** Measures whether a default cluster returns its memory after 120 MB of objects are written and deleted. IDLE_SECONDS sets the wait. */
import { sendConcurrently } from './load.js'
import { clock, figure, rssMiB, total } from './processes.js'
import { check } from './requirements.js'
import { record } from './results/record.js'
import { setting } from './settings.js'
import { UpCluster } from './up-cluster.js'

const idleSeconds = setting('IDLE_SECONDS', 300)
/** A new cluster has returned the memory of its start by then. */
const settleSeconds = Math.min(idleSeconds, 60)
const configMaps = '/api/v1/namespaces/default/configmaps'
const objects = 1_200
const objectBytes = 100_000
const writers = 8
const growthMax = 1.25

async function writeAndDelete(cluster: UpCluster): Promise<void> {
  const data = { text: 'x'.repeat(objectBytes) }
  await sendConcurrently(objects, writers, (i) => cluster.request('POST', configMaps, { metadata: { name: `burst-${i}` }, data }))
  await sendConcurrently(objects, writers, (i) => cluster.request('DELETE', `${configMaps}/burst-${i}`))
}

async function measure(cluster: UpCluster): Promise<void> {
  await cluster.up()
  const pids = await cluster.pids()
  await clock.sleep(settleSeconds * 1000)
  const before = total(pids, rssMiB)
  figure('memory before the burst', before, 'MiB')
  await writeAndDelete(cluster)
  const peak = total(pids, rssMiB)
  figure('memory right after the burst', peak, 'MiB')
  await clock.sleep(idleSeconds * 1000)
  const after = total(pids, rssMiB)
  figure(`memory ${idleSeconds} idle seconds later`, after, 'MiB')
  check('growth', after / before, 'times', 'at most', growthMax)
  record('before the burst', [before], 'MiB', 'Memory')
  record('right after the burst', [peak], 'MiB', 'Memory')
  record('after the idle time', [after], 'MiB', 'Memory')
  record('growth', [after / before], 'times', 'Memory', `at most ${growthMax}`)
}

async function main(): Promise<void> {
  const cluster = new UpCluster('burst')
  try {
    await measure(cluster)
  } finally {
    await cluster.remove()
  }
}

main().catch((error: unknown) => {
  console.error(error)
  process.exitCode = 1
})
