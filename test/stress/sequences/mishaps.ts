/** The accidents of one etcd member. Unlike a fault, each lasts until the doctor's advice repairs it. */
import { join } from 'node:path'
import { pollUntil } from '../../../src/base/poll.js'
import { realClock } from '../../../src/base/real-clock.js'
import { must, type Run } from '../../support/programs.js'
import type { Cluster } from './cluster.js'

type Mishap = (cluster: Cluster, member: string) => Promise<unknown>

/** etcd rejects a removal for five seconds after a member has connected. */
const retrying = { clock: realClock(), timeoutMs: 20_000, intervalMs: 1_000 }
/** The member keeps running, so a file can vanish. Such a copy is still a disk that can return. */
const copyScript = 'rm -rf sequences-copy; cp -a --sparse=always member sequences-copy || test -d sequences-copy'
const returnScript = 'if [ -d sequences-copy ]; then rm -r member; mv sequences-copy member; fi'
const damageScript = 'dd if=/dev/zero of=member/snap/db bs=4096 count=4 conv=notrunc'

export const mishaps: Readonly<Record<string, Mishap>> = {
  damage: (cluster, member) => whileStopped(cluster, member, damageScript),
  'copy-disk': (cluster, member) => inDataDirectory(cluster, member, copyScript),
  'return-disk': (cluster, member) => whileStopped(cluster, member, returnScript),
  retire,
}

/** Stops a member, runs a script in its data directory, and starts it again. */
export async function whileStopped(cluster: Cluster, member: string, script: string): Promise<void> {
  const { isLab, isCompact, isExternal } = cluster.shape
  if (!isLab) {
    await cluster.must(['stop', member])
    await inDataDirectory(cluster, member, script)
    // This can fail, because the member may exit.
    await cluster.run(['quorate', 'start', member])
    return
  }
  const host = cluster.lab().host(member)
  const service = isExternal ? 'etcd' : 'kubelet'
  await host.must(['systemctl', 'stop', service])
  // This fails if the member has already exited. On a compact node, it has stopped with the kubelet.
  if (!isCompact && !isExternal) await cluster.run(['quorate', 'kill', `etcd/${member}`])
  await inDataDirectory(cluster, member, script)
  await host.must(['systemctl', 'start', '--no-block', service])
}

function inDataDirectory(cluster: Cluster, member: string, script: string): Promise<string> {
  const { shape, paths } = cluster
  const args = ['-ec', `cd "$1"; ${script}`, 'sh']
  if (shape.isLab)
    return cluster
      .lab()
      .host(member)
      .must(['sh', ...args, '/var/lib/etcd'])
  return must('sh', [...args, shape.isExternal ? join(paths.store, member) : join(paths.node(member), 'var/lib/etcd')])
}

/** Removes a lab's member through another one. Its host keeps the certificates and the data. */
async function retire(cluster: Cluster, member: string): Promise<void> {
  const other = cluster.shape.members.find((name) => name !== member) ?? ''
  const etcd = (words: string): Promise<Run> => cluster.run(['quorate', 'ssh', other, '-c', cluster.name, '--', `quorate etcd ${words}`])
  const isRemoved = await pollUntil(retrying, async () => {
    if ((await etcd(`member remove ${member}`)).code === 0) return true
    const { code, stdout } = await etcd('members')
    return code === 0 && !stdout.includes(member)
  })
  if (!isRemoved) throw new Error(`Cannot remove the member ${member} through ${other}.`)
}
