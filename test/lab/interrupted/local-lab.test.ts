/** Kills the commands of a one-host lab at a few points, because each step of a lab takes seconds. */
import { expect, it } from 'vitest'
import { missingForHosts } from '../../support/hosts/hosts.js'
import { clusterForTest, expectDeleted, killAfter, processesOf, readNote, saveNote, upSmallest, writeNote } from './local-cluster.js'

const why = missingForHosts('kubectl', 'nft', 'conntrack', 'etcd', 'etcdctl', 'systemctl')
const up = [...upSmallest, '--runtime=hosts', '--offline']
const long = { timeout: 1_200_000 }

it.skipIf(why !== undefined)(`finishes the killed commands of a lab (skipped: ${why ?? 'no'})`, long, async () => {
  const lab = clusterForTest()
  for (const at of [/fabric\.pid/, /spawn gateway/, /spawn .*supervisor\.sh/, /spawn .*quorate init/, /write kubeconfig$/])
    await killAfter(lab, at, ...up)
  await lab.quorate(...up)
  expect(await lab.kubectl('get', 'storageclasses')).toContain('(default)')

  const restore = await saveNote(lab)
  await writeNote(lab, 'later')
  await killAfter(lab, /spawn .*snapshot restore/, ...restore)
  // The second restore gets as far as shutting the host down.
  await killAfter(lab, /signal host/, ...restore)
  await lab.quorate(...up)
  expect(await readNote(lab)).toBe('saved')

  for (const at of [/signal host/, /write \.deleted/]) await killAfter(lab, at, 'delete', 'dev')
  await lab.quorate('delete', 'dev')
  expectDeleted(lab)
  expect(processesOf(lab)).toEqual([])
})

it.skipIf(why !== undefined)(`finishes adding and removing an empty host (skipped: ${why ?? 'no'})`, long, async () => {
  const lab = clusterForTest()
  await lab.quorate(...up, '--no-init')
  await killAfter(lab, /write cluster\.json/, 'node', 'add')
  expect(await lab.quorate('node', 'add')).toBe('Added worker-1.\n')
  await killAfter(lab, /remove nodes\/worker-1$/, 'node', 'remove', 'worker-1')
  await lab.quorate('node', 'remove', 'worker-1')
  await killAfter(lab, /signal host/, 'down')
  await lab.quorate('down')
  expect(processesOf(lab)).toEqual([])
})
