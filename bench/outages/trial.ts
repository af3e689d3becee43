/** Measures one fault, from a state that is the same in every round. */
import { retry } from '../../src/base/poll.js'
import { Fabric } from '../../src/local/linux/namespaces/fabric.js'
import { virtualIpOf } from '../../src/local/providers/hosts/addresses.js'
import type { Host } from '../../src/local/providers/hosts/driver.js'
import { fabricDirectory } from '../../src/local/providers/hosts/lab-state.js'
import { clock } from '../processes.js'
import { machineTimeMs, withClient } from './client.js'
import { checkReady, maintain, memberStatus } from './control-plane.js'
import { deadlineMs, isCalm, isComplete, type Sample } from './rule.js'
import type { Scenario } from './scenarios.js'
import type { RunningSide } from './side.js'

type NextSample = () => Promise<Sample>

const baselineMs = 2000
const settleTimeoutMs = 180_000

/** Returns the holder of the virtual IP. Throws unless the cluster is healthy, and another node is etcd's leader. */
async function settledHolder({ lab, checkSettled }: RunningSide): Promise<Host> {
  const hosts = lab.hosts()
  for (const host of hosts) await checkReady(host)
  const addresses = await Promise.all(hosts.map((host) => host.must(['ip', 'address', 'show', 'to', `${virtualIpOf(lab.state)}/32`])))
  const holders = hosts.filter((_, at) => addresses[at])
  const [holder] = holders
  if (!holder || holders.length > 1) throw new Error(`${holders.length} nodes hold the virtual IP`)
  await checkSettled?.(lab, holder)
  const { header, leader } = await memberStatus(holder)
  if (leader !== header.member_id) return holder
  const successor = await memberStatus(hosts.findLast((host) => host !== holder) as Host)
  await maintain(holder, 'transfer-leadership', { targetID: successor.header.member_id })
  throw new Error(`${holder.name} holds the virtual IP, and is also etcd's leader`)
}

/** Waits for a settled cluster in which the client's requests succeed, and returns the holder. */
function settle(side: RunningSide, next: NextSample): Promise<Host> {
  const samples: Sample[] = []
  return retry({ clock, timeoutMs: settleTimeoutMs, intervalMs: 500, signal: side.signal }, async () => {
    const holder = await settledHolder(side)
    const nowMs = machineTimeMs()
    while ((samples.at(-1)?.sentAtMs ?? 0) < nowMs) samples.push(await next())
    if (!isCalm(samples, baselineMs)) throw new Error('requests fail without a fault. Run the benchmark on an idle machine.')
    return holder
  })
}

/** Injects and repairs a fault, and returns the samples that count. */
export function runTrial(side: RunningSide, scenario: Scenario, minimumMs: number): Promise<Sample[]> {
  const { lab, port, kubeconfig, signal } = side
  const { title, isFailover, writeDelayMs } = scenario
  const plan = { server: `https://${virtualIpOf(lab.state)}:${port}`, kubeconfig, writeDeadlineMs: deadlineMs + (writeDelayMs ?? 0) }
  return withClient(new Fabric({ dir: fabricDirectory(lab.paths), clock }), plan, async (next) => {
    const holder = await settle(side, next)
    await scenario.inject(holder, lab.hosts())
    const injectedAtMs = machineTimeMs()
    const early: Sample[] = []
    const samples: Sample[] = []
    while (!isComplete(samples, minimumMs, isFailover)) {
      signal.throwIfAborted()
      const sample = await next()
      if (sample.sentAtMs < injectedAtMs) early.push(sample)
      else samples.push(sample)
    }
    await scenario.repair(holder, lab.hosts())
    // A failover starts during its injection. The other faults never end automatically, so they need windows of equal length.
    if (isFailover) return [...early, ...samples]
    const lastWriteMs = samples.at(-1)?.writes ?? Infinity
    if (lastWriteMs < (writeDelayMs ?? Infinity)) throw new Error(`the fault "${title}" had no effect: a write took ${lastWriteMs} ms`)
    return samples
  })
}
