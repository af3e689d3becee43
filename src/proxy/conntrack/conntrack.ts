/**
 * Deletes stale UDP entries with the conntrack tool. Without the tool, a client that keeps its source port must wait for them to expire.
 */
import type { IpFamily } from '../../api/ip.js'
import { ProgramError, type RunProgram } from '../program.js'
import { type Flow, flowsOf, type LiveEndpoints, staleFlows } from './flows.js'

/** Up to this many destinations are queried separately, because the whole conntrack table can be very large. */
const singleMax = 8

/** Returns the number of deleted entries. */
export async function deleteStaleFlows(
  run: RunProgram,
  family: IpFamily,
  live: LiveEndpoints,
  nodeIps: ReadonlySet<string>,
): Promise<number> {
  const list = ['-L', '-f', family === 'IPv4' ? 'ipv4' : 'ipv6', '-p', 'udp']
  const questions = live.size > singleMax ? [[]] : [...live.keys()].map(filterOf)
  let deleted = 0
  for (const question of questions) {
    for (const flow of staleFlows(flowsOf(await run('conntrack', [...list, ...question])), live, nodeIps)) {
      await deleteFlow(run, family, flow)
      deleted++
    }
  }
  return deleted
}

/** Converts "IP . PORT" or "PORT" to conntrack arguments. */
function filterOf(destination: string): string[] {
  const [first = '', port] = destination.split(' . ')
  return port === undefined ? ['--orig-port-dst', first] : ['--orig-dst', first, '--orig-port-dst', port]
}

async function deleteFlow(run: RunProgram, family: IpFamily, { source, destination, sourcePort, port }: Flow): Promise<void> {
  const ports = ['--orig-port-src', sourcePort, '--orig-port-dst', port]
  try {
    await run('conntrack', [
      '-D',
      '-f',
      family === 'IPv4' ? 'ipv4' : 'ipv6',
      '-p',
      'udp',
      '--orig-src',
      source,
      '--orig-dst',
      destination,
      ...ports,
    ])
  } catch (error) {
    // Exit code 1 means that the entry has already expired.
    if (!(error instanceof ProgramError) || error.exitCode !== 1) throw error
  }
}
