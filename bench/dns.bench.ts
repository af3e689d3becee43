/**
 * Measures cluster DNS over UDP: peak throughput, CPU cost, and latency at 15,000 queries per second when cold, when warm and while objects
 * change. An echo server is the baseline. With two cores and `taskset`, the server and the load generator get one core each.
 */
import { type ChildProcess, execFileSync, fork } from 'node:child_process'
import { availableParallelism } from 'node:os'
import { type Load, loads, type Measured } from './dns-load.js'
import { echo, serve, services } from './dns-server.js'
import { cpuSeconds, figure, rssMiB } from './processes.js'
import { record } from './results/record.js'

const targetRate = 15_000

const roles = { serve, echo, loads } as const

/** Forks this file, pins the child to a core if possible, and returns it with its first message. */
async function start<T>(role: keyof typeof roles, core: number): Promise<{ child: ChildProcess; said: T }> {
  const child = fork(process.argv[1] as string, [role], { execArgv: [], stdio: ['ignore', 'inherit', 'inherit', 'ipc'] })
  const said = await answer<T>(child)
  try {
    if (availableParallelism() > 1) execFileSync('taskset', ['-a', '-p', '-c', String(core), String(child.pid)], { stdio: 'ignore' })
  } catch {
    // Without taskset, the processes share the cores.
  }
  return { child, said }
}

function answer<T>(child: ChildProcess): Promise<T> {
  return new Promise((resolve, reject) => {
    child.once('message', (message) => resolve(message as T))
    child.once('exit', () => reject(new Error('a process of the benchmark ended early')))
  })
}

async function measure(): Promise<void> {
  const { child: loader } = await start('loads', 0)
  const ask = (load: Load) => {
    const measured = answer<Measured>(loader)
    loader.send(load)
    return measured
  }
  const paced = async (what: string, port: number) => {
    const { perSecond, p50, p99, lost } = await ask({ port, rate: targetRate, seconds: 5 })
    figure(`dns: answers/s at ${targetRate} queries/s, ${what}`, perSecond, '/s')
    figure('dns:   p50', p50, 'ms')
    figure('dns:   p99', p99, 'ms')
    figure('dns:   without an answer', lost, '')
    record('median', [p50], 'ms', what)
    record('99th percentile', [p99], 'ms', what)
    // An overloaded server drops queries, which the latencies do not show.
    record('lost', [lost], 'queries', what)
  }
  const bare = await start<{ port: number }>('echo', 1)
  await paced('echo server', bare.said.port)
  bare.child.send('end')

  const { child: server, said } = await start<{ port: number }>('serve', 1)
  const { port } = said
  const pid = server.pid as number
  await paced('just started', port)
  await paced('warmed up', port)
  server.send('change')
  await paced('200 changes/s', port)
  const before = cpuSeconds(pid)
  const closed = await ask({ port, window: 64, seconds: 5 })
  figure('dns: queries/s, 64 under way', closed.perSecond, '/s')
  figure('dns:   p99', closed.p99, 'ms')
  figure("dns: queries per second of the server's core", (closed.perSecond * 5) / (cpuSeconds(pid) - before), '/s')
  figure(`dns: RSS with ${services} services`, rssMiB(pid), 'MiB')
  for (const child of [server, loader]) child.send('end')
}

const role = process.argv[2]
if (role === undefined) void measure()
else void roles[role as keyof typeof roles]()
