/**
 * Compares Quorate's own gRPC client and server with a tuned @grpc/grpc-js on etcd's work: transactions with 5 KB values, and watch events.
 * Each side runs in a process of its own, and the sides take turns, so that both see the same load. Every figure is a median of the rounds.
 */
import { type ChildProcess, fork } from 'node:child_process'
import { once } from 'node:events'
import * as rpc from '../src/storage/etcd/rpc.js'
import { etcdMissing, startEtcd } from '../src/storage/etcd/testdata/etcd-process.js'
import { type Caller, callers, servers, type Side } from './grpc-sides.js'
import { clock, end, figure, median, until } from './processes.js'
import { record } from './results/record.js'

const sides: readonly Side[] = ['own', 'library']
const warmUpRounds = 2
const rounds = 7
const value = new Uint8Array(5_000).fill(120)

interface Workload {
  readonly kind: 'write' | 'watch'
  readonly count: number
  readonly inFlight: number
}

const workloads: Readonly<Record<string, Workload>> = {
  'transactions, 1 in flight': { kind: 'write', count: 600, inFlight: 1 },
  'transactions, 64 in flight': { kind: 'write', count: 2_000, inFlight: 64 },
  'watch events of 1 writer': { kind: 'watch', count: 600, inFlight: 1 },
  'watch events of 64 writers': { kind: 'watch', count: 2_000, inFlight: 64 },
}

/** An update as the API server sends it: one comparison, a put if it holds, and a read if it does not. */
const transactions = Array.from({ length: 64 }, (_, i) => {
  const key = Buffer.from(`/registry/pods/default/pod-${i}`)
  const compare = [{ key, target: rpc.compareTarget.mod, result: rpc.compareResult.notEqual, modRevision: 1 }]
  return rpc.txnRequest.encode({ compare, success: [{ put: { key, value } }], failure: [{ range: { key } }] })
})

async function write(caller: Caller, { count, inFlight }: Workload): Promise<void> {
  let next = 0
  const writer = async () => {
    while (next < count) await caller.unary(rpc.methods.txn, transactions[next++ % transactions.length] as Uint8Array)
  }
  await Promise.all(Array.from({ length: inFlight }, writer))
}

function watch(caller: Caller, count: number, onCreated: () => void): Promise<void> {
  const request = rpc.watchRequest.encode({ create: { key: Buffer.from('/registry/pods/'), rangeEnd: Buffer.from('/registry/pods0') } })
  let seen = 0
  return caller.stream(rpc.methods.watch, request, (bytes) => {
    const { created, events } = rpc.watchResponse.decode(bytes)
    if (created) onCreated()
    seen += events.length
    return seen < count
  })
}

// The child processes.

type Command = 'cpu' | Workload

function reply(message: number | object): void {
  process.send?.(message)
}

function cpuMicroseconds(): number {
  const { user, system } = process.cpuUsage()
  return user + system
}

async function runChild(role: string, side: Side, port: number): Promise<void> {
  process.once('disconnect', () => process.exit())
  if (role === 'server') {
    process.on('message', () => reply(cpuMicroseconds()))
    return reply(await servers[side]())
  }
  const [rssBefore, cpuBefore] = [process.memoryUsage.rss(), cpuMicroseconds()]
  const caller = await callers[side](port)
  await write(caller, { kind: 'write', count: 1, inFlight: 1 })
  process.on('message', (command: Command) => {
    if (command === 'cpu') return reply(cpuMicroseconds())
    const work = command.kind === 'write' ? write(caller, command) : watch(caller, command.count, () => reply(0))
    void work.then(() => reply(0))
  })
  reply({ cpuMs: (cpuMicroseconds() - cpuBefore) / 1000, rssMiB: (process.memoryUsage.rss() - rssBefore) / 2 ** 20 })
}

// The parent process.

const children: ChildProcess[] = []

async function nextReply<T = number>(child: ChildProcess): Promise<T> {
  const [message] = await once(child, 'message', { signal: AbortSignal.timeout(120_000) })
  return message as T
}

function ask(child: ChildProcess, command: Command): Promise<number> {
  child.send(command)
  return nextReply(child)
}

async function startChild<T>(role: 'client' | 'server', side: Side, port = 0): Promise<{ child: ChildProcess; ready: T }> {
  const child = fork(process.argv[1] as string, [role, side, String(port)])
  children.push(child)
  return { child, ready: await nextReply<T>(child) }
}

/** A client and the port of its server. `measured` is the process whose CPU time counts: the client or the server. */
interface Setup {
  readonly client: ChildProcess
  readonly measured: ChildProcess
  readonly port: number
}

interface Sample {
  readonly cpuUs: number
  readonly perSecond: number
}

async function sample({ client, measured, port }: Setup, workload: Workload): Promise<Sample> {
  const caller = await callers.own(port)
  const cpuBefore = await ask(measured, 'cpu')
  const startedAtMs = clock.monotonic()
  await ask(client, workload)
  if (workload.kind === 'watch') await Promise.all([nextReply(client), write(caller, workload)])
  const seconds = (clock.monotonic() - startedAtMs) / 1000
  const cpuUs = ((await ask(measured, 'cpu')) - cpuBefore) / workload.count
  // Without compaction, the history would grow by hundreds of megabytes.
  const { header } = rpc.txnResponse.decode(await caller.unary(rpc.methods.txn, rpc.txnRequest.encode({})))
  await caller.unary(rpc.methods.compact, rpc.compactionRequest.encode({ revision: header?.revision, physical: true }))
  caller.close()
  return { cpuUs, perSecond: workload.count / seconds }
}

/** With `publishAs`, it records the ratios in the columns of that role. */
async function compare(title: string, setups: Readonly<Record<Side, Setup>>, publishAs?: 'Client' | 'Server'): Promise<void> {
  for (const [name, workload] of Object.entries(workloads)) {
    const pairs: Record<Side, Sample>[] = []
    for (let round = -warmUpRounds; round < rounds; round++) {
      const pair = {} as Record<Side, Sample>
      for (const side of round % 2 === 0 ? sides : sides.toReversed()) pair[side] = await sample(setups[side], workload)
      if (round >= 0) pairs.push(pair)
    }
    console.log(`${title}: ${name}`)
    for (const [key, what, unit] of [
      ['cpuUs', 'CPU time', 'µs each'],
      ['perSecond', 'rate', '/s'],
    ] as const) {
      for (const side of sides) figure(`  ${what}, ${side}`, median(pairs.map((pair) => pair[side][key])), unit)
      const ratios = pairs.map(({ own, library }) => library[key] / own[key])
      figure(`  ${what}, library / own`, median(ratios), 'x')
      if (publishAs) record(name, ratios, 'times', `${publishAs} ${what}`)
    }
  }
}

async function compareClients(title: string, port: number, publishAs?: 'Client'): Promise<void> {
  const setup = async (side: Side): Promise<Setup> => {
    const { child } = await startChild('client', side, port)
    return { client: child, measured: child, port }
  }
  await compare(title, { own: await setup('own'), library: await setup('library') }, publishAs)
}

async function compareServers(): Promise<void> {
  const setup = async (side: Side): Promise<Setup> => {
    const { child: measured, ready: port } = await startChild<number>('server', side)
    return { client: (await startChild('client', 'own', port)).child, measured, port }
  }
  await compare('servers', { own: await setup('own'), library: await setup('library') }, 'Server')
}

async function compareFirstCalls(port: number): Promise<void> {
  console.log('loading the client and making one call')
  for (const side of sides) {
    const costs: { cpuMs: number; rssMiB: number }[] = []
    for (let round = 0; round < rounds; round++) {
      const { child, ready } = await startChild<(typeof costs)[number]>('client', side, port)
      costs.push(ready)
      await end(child)
    }
    figure(`  CPU time, ${side}`, median(costs.map(({ cpuMs }) => cpuMs)), 'ms')
    figure(`  resident memory, ${side}`, median(costs.map(({ rssMiB }) => rssMiB)), 'MiB')
  }
}

async function compareOnRealEtcd(): Promise<void> {
  if (etcdMissing) return console.log(`real etcd: not measured, ${etcdMissing}`)
  const etcd = await startEtcd(1)
  const url = etcd.endpoints[0] as string
  try {
    await until('etcd is healthy', 30_000, async () => (await fetch(`${url}/health`)).ok)
    await compareClients('clients of real etcd', Number(new URL(url).port), 'Client')
  } finally {
    await etcd.end()
  }
}

async function runParent(): Promise<void> {
  try {
    await compareOnRealEtcd()
    const { ready: port } = await startChild<number>('server', 'own')
    await compareClients("clients of Quorate's etcd server", port)
    await compareServers()
    await compareFirstCalls(port)
  } finally {
    await Promise.all(children.map(end))
  }
}

const [role, side, port] = process.argv.slice(2)
const running = role ? runChild(role, side as Side, Number(port)) : runParent()
running.catch((error: unknown) => {
  console.error(error)
  process.exit(1)
})
