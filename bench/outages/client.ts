/** The client, which is a process in the lab's network. It sends on a fixed schedule, so a request that hangs delays no other. */
import { spawn } from 'node:child_process'
import { readFileSync } from 'node:fs'
import { Agent, request } from 'node:https'
import { createInterface } from 'node:readline'
import { createSecureContext } from 'node:tls'
import { accessOf } from '../../src/client/kubeconfig/access.js'
import { parseKubeconfig } from '../../src/client/kubeconfig/config.js'
import type { Fabric } from '../../src/local/linux/namespaces/fabric.js'
import { clock, end } from '../processes.js'
import { deadlineMs, intervalMs, type Sample } from './rule.js'

export interface ClientPlan {
  readonly server: string
  readonly kubeconfig: string
  readonly writeDeadlineMs: number
}

export const clientRole = 'client'
const configMaps = '/api/v1/namespaces/default/configmaps'
const newConfigMap = JSON.stringify({ apiVersion: 'v1', kind: 'ConfigMap', metadata: { generateName: 'sample-' } })

/** Unlike `clock.monotonic`, this time is the same in all processes. */
export const machineTimeMs = (): number => Number(process.hrtime.bigint() / 1_000_000n)

/** Returns the duration of a GET, or of a POST with the body, or null unless it succeeds in time. */
function timeRequest(agent: Agent, url: string, timeoutMs: number, body?: string): Promise<number | null> {
  const sentAtMs = machineTimeMs()
  const options = { agent, method: body ? 'POST' : 'GET', headers: { 'content-type': 'application/json' } }
  return new Promise((resolve) => {
    request(url, { ...options, signal: AbortSignal.timeout(timeoutMs) }, (response) => {
      const isAccepted = response.statusCode === (body ? 201 : 200)
      response.once('close', () => resolve(isAccepted && response.complete ? machineTimeMs() - sentAtMs : null)).resume()
    })
      .on('error', () => resolve(null))
      .end(body)
  })
}

/** Prints a line for each sample, in the order of sending, until the standard input closes. */
export async function runClient({ server, kubeconfig, writeDeadlineMs }: ClientPlan): Promise<never> {
  process.stdin.once('end', () => process.exit()).resume()
  const { ca, cert, key } = accessOf(parseKubeconfig(readFileSync(kubeconfig), kubeconfig))
  const agent = new Agent({ secureContext: createSecureContext({ ca, cert, key }), keepAlive: false, maxCachedSessions: 0 })
  let printed = Promise.resolve()
  for (let sentAtMs = machineTimeMs(); ; sentAtMs += intervalMs) {
    await clock.sleep(Math.max(0, sentAtMs - machineTimeMs()))
    const read = timeRequest(agent, `${server}${configMaps}/kube-root-ca.crt`, deadlineMs)
    const write = timeRequest(agent, `${server}${configMaps}`, writeDeadlineMs, newConfigMap)
    printed = Promise.all([read, write, printed]).then(([reads, writes]) => {
      console.log(JSON.stringify({ sentAtMs, reads, writes } satisfies Sample))
    })
  }
}

/** Runs the client during `work`, which gets a function that returns the next sample. */
export async function withClient<T>(network: Fabric, plan: ClientPlan, work: (next: () => Promise<Sample>) => Promise<T>): Promise<T> {
  const [program = '', ...args] = network.command([process.execPath, process.argv[1] as string, clientRole, JSON.stringify(plan)])
  const child = spawn(program, args, { stdio: ['pipe', 'pipe', 'inherit'] })
  const lines = createInterface(child.stdout)[Symbol.asyncIterator]()
  try {
    return await work(async () => {
      const line = await lines.next()
      if (line.done) throw new Error('the client exited during the measurement')
      return JSON.parse(line.value) as Sample
    })
  } finally {
    await end(child)
  }
}
