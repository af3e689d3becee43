/** The gray failures, for which Quorate has no command. Each one affects only the cluster's own processes, hosts and file systems. */
import { once } from 'node:events'
import { existsSync, readFileSync, rmSync, statfsSync, writeFileSync } from 'node:fs'
import { type AddressInfo, createServer } from 'node:net'
import { dirname, join } from 'node:path'
import { readControl, removeGroup } from '../../../src/base/node/cgroup-removal.js'
import { Cgroups } from '../../../src/local/linux/namespaces/cgroups.js'
import { must, run } from '../../support/programs.js'
import { type Cluster, homeBytes } from './cluster.js'
import { whileStopped } from './mishaps.js'
import { api, callMember } from './requests.js'
import type { State } from './state.js'

export type Undo = () => Promise<unknown>
/** Returns undefined if the cluster's state does not allow the fault. */
type Fault = (cluster: Cluster, state: State, node: string) => Promise<Undo | undefined>

const webhooks = '/apis/admissionregistration.k8s.io/v1/validatingwebhookconfigurations'
export const webhookPath = `${webhooks}/dead`
const labWebhookPort = 9443
/** Microseconds of CPU time in each period of 100 ms. A host also runs the probes of `status` and the suite. */
const scarceQuota = { process: 10_000, host: 20_000 }

export const faults: Readonly<Record<string, Fault>> = {
  'drop-in': (cluster, _, node) => dropPackets(cluster, [node], 'input', `ip saddr { ${peersOf(cluster, node)} }`),
  'drop-out': (cluster, _, node) => dropPackets(cluster, [node], 'output', `ip daddr { ${peersOf(cluster, node)} }`),
  'slow-writes': addDeadWebhook,
  nospace: raiseAlarm,
  'fill-disk': (cluster, _, node) => (cluster.shape.isLab ? fillMemberDisk(cluster, node) : fillHome(cluster)),
  starve: (cluster, _, node) => (cluster.shape.isLab ? starveHost(cluster, node) : starveProcess(cluster, node)),
}

function peersOf(cluster: Cluster, node: string): string {
  return cluster
    .lab()
    .hosts()
    .flatMap(({ name, ip }) => (name === node ? [] : ip))
    .join(', ')
}

/** The rules end when a host loses power. */
async function dropPackets(cluster: Cluster, nodes: readonly string[], hook: string, match: string): Promise<Undo> {
  const rules = `table ip sequences { chain ${hook} { type filter hook ${hook} priority 0; ${match} drop; }; }`
  for (const node of nodes) await cluster.lab().host(node).must(['nft', rules])
  return async () => {
    for (const host of cluster
      .lab()
      .hosts()
      .filter(({ name }) => nodes.includes(name))) {
      if ((await host.power()) === 'paused') await cluster.must(['resume', host.name])
      if ((await host.power()) === 'on') await host.must(['nft', 'add table ip sequences; delete table ip sequences'])
    }
  }
}

/** Delays every write by three seconds. The repair deletes the webhook, because that needs a working API. */
async function addDeadWebhook(cluster: Cluster, { controlPlanes, power }: State): Promise<Undo> {
  const running = controlPlanes.filter((node) => power[node] === 'on')
  const { port, undo } = cluster.shape.isLab
    ? { port: labWebhookPort, undo: await dropPackets(cluster, running, 'input', `tcp dport ${labWebhookPort}`) }
    : await listenSilently()
  const webhook = {
    name: 'dead.sequences.example',
    admissionReviewVersions: ['v1'],
    sideEffects: 'None',
    failurePolicy: 'Ignore',
    timeoutSeconds: 3,
    clientConfig: { url: `https://127.0.0.1:${port}/` },
    rules: [{ apiGroups: ['*'], apiVersions: ['*'], operations: ['CREATE', 'UPDATE'], resources: ['*'] }],
  }
  const { status } = await api(cluster, 'POST', webhooks, { metadata: { name: 'dead' }, webhooks: [webhook] })
  cluster.note(`Creating the webhook returned status ${status}`)
  return undo
}

/** The port stays reserved until the suite exits, because a restore can bring the webhook back. */
async function listenSilently(): Promise<{ port: number; undo: Undo }> {
  let isSilent = true
  const server = createServer((socket) => (isSilent ? socket.on('error', () => undefined).resume() : socket.destroy()))
  await once(server.listen(0, '127.0.0.1').unref(), 'listening')
  const undo = async (): Promise<void> => {
    isSilent = false
  }
  return { port: (server.address() as AddressInfo).port, undo }
}

/** Raises the alarm as a member at its quota does. Only the doctor's advice disarms it. */
async function raiseAlarm(cluster: Cluster, { synced: [member] }: State): Promise<Undo | undefined> {
  if (member === undefined) return undefined
  const [, memberID] = /"member_id":\s*"(\d+)"/.exec((await callMember(cluster, member, '/v3/maintenance/status', {})).body) ?? []
  if (memberID === undefined) return undefined
  const { status } = await callMember(cluster, member, '/v3/maintenance/alarm', { action: 'ACTIVATE', memberID, alarm: 'NOSPACE' })
  cluster.note(`Raising the alarm returned status ${status}`)
  return async () => undefined
}

/** All members, logs and state files of a local cluster share one disk. Shrinking it first keeps the filler small. */
async function fillHome({ home }: Cluster): Promise<Undo> {
  const resize = (bytes: number): Promise<string> => must('mount', ['-o', `remount,size=${bytes}`, home])
  const { blocks, bfree, bsize } = statfsSync(home)
  const filler = join(home, 'filler')
  await resize((blocks - bfree) * bsize + 128 * 2 ** 20)
  await run('dd', ['if=/dev/zero', `of=${filler}`, 'bs=1M', 'count=512'])
  return async () => {
    rmSync(filler, { force: true })
    await resize(homeBytes)
  }
}

/** Moves a member's data to a full tmpfs. Undo it before the host can lose power. */
async function fillMemberDisk(cluster: Cluster, node: string): Promise<Undo> {
  // A sparse copy releases the space that etcd has reserved for its log.
  const script = `cd ..; mv etcd/member sequences-member
    mount -t tmpfs -o size=256m,mode=700 tmpfs etcd
    cp -a --sparse=always sequences-member etcd/member; rm -r sequences-member
    ! dd if=/dev/zero of=etcd/filler bs=1M count=257`
  await whileStopped(cluster, node, script)
  return () => whileStopped(cluster, node, 'cd ..; cp -a etcd/member sequences-member; umount --lazy etcd; mv sequences-member etcd/member')
}

async function starveHost(cluster: Cluster, node: string): Promise<Undo> {
  const limit = async (quota: number): Promise<void> => {
    if (cluster.shape.kind === 'docker') await must('docker', ['update', `--cpu-quota=${quota}`, `quorate-${cluster.name}-${node}`])
    else setQuota(new Cgroups(cluster.paths.node(node)), quota)
  }
  await limit(scarceQuota.host)
  return () => limit(-1)
}

async function starveProcess(cluster: Cluster, name: string): Promise<Undo> {
  const cgroups = new Cgroups(cluster.paths.node(name))
  cgroups.create()
  const group = setQuota(cgroups, scarceQuota.process)
  if (!group) throw new Error('Cannot limit the CPU time of a process: this machine has no CPU cgroup controller.')
  const { pid } = JSON.parse(readFileSync(cluster.paths.record(name), 'utf8')) as { pid: number }
  const children = (await run('ps', ['-o', 'pid=', '--ppid', String(pid)])).stdout.match(/\d+/g) ?? []
  moveTo(group, [pid, ...children.map(Number)])
  return async () => {
    const own = readControl('/proc/self/cgroup')
    const [, path = ''] = /[:,]cpu(?:,\w+)*:(.*)/.exec(own) ?? /^0::(.*)/m.exec(own) ?? []
    setQuota(cgroups, -1)
    moveTo(join(dirname(dirname(group)), path), cgroups.processes())
    for (const each of cgroups.paths) if (removeGroup(each)) removeGroup(dirname(each))
  }
}

/** Returns the group that has the CPU controller. A host that is off has none. A quota of -1 removes the limit. */
function setQuota({ paths }: Cgroups, quota: number): string | undefined {
  const file = paths.flatMap((path) => [join(path, 'cpu.max'), join(path, 'cpu.cfs_quota_us')]).find((each) => existsSync(each))
  if (file) writeFileSync(file, quota < 0 && file.endsWith('max') ? 'max' : String(quota))
  return file && dirname(file)
}

function moveTo(group: string, pids: readonly number[]): void {
  for (const pid of pids)
    try {
      writeFileSync(join(group, 'cgroup.procs'), String(pid))
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code !== 'ESRCH') throw error
    }
}
