/** The faults of a round. Each one is injected, lasts a while and is healed before the next. */
import { setTimeout as sleep } from 'node:timers/promises'
import type { Random } from '../../../src/base/random.js'
import type { Cluster, Member, Process, Server } from './cluster.js'

export interface FaultContext {
  readonly cluster: Cluster
  readonly random: Random
  /** Resolves when clients have had this many more writes acknowledged, on any server. */
  writes(count: number): Promise<void>
  /** Compacts the store's history as far as the checker has read it. */
  compact(): Promise<void>
}

type Fault = (context: FaultContext) => Promise<void>

export const pick = <T>(random: Random, items: readonly T[]): T => items[Math.floor(random.next() * items.length)] as T

/** Waits for the duration of a fault. It is usually short, but ranges from less than an election to more than a write's timeout. */
const lasting = (random: Random): Promise<void> => sleep(300 + random.next() ** 3 * 6_000)

async function restart(target: Process, random: Random): Promise<void> {
  await target.kill()
  await sleep(random.next() * 1_000)
  target.start()
}

async function pause(target: Process, random: Random): Promise<void> {
  target.signal('SIGSTOP')
  await lasting(random)
  target.signal('SIGCONT')
}

/** Cuts one API server off from the store while the others take writes. */
async function disconnect({ cluster, random, writes }: FaultContext, meanwhile?: () => Promise<void>): Promise<void> {
  const { proxies } = pick(random, cluster.servers)
  for (const proxy of proxies) proxy.block()
  await writes(40)
  await meanwhile?.()
  for (const proxy of proxies) proxy.heal()
}

async function loseResponses({ proxies }: Server): Promise<void> {
  for (const proxy of proxies) proxy.dropResponses()
  await sleep(100)
  for (const proxy of proxies) proxy.reset()
}

/** Picks the leader three times out of four, and otherwise any member. */
async function memberOf({ cluster, random }: FaultContext): Promise<Member> {
  const [isLeader, any] = [random.next() < 0.75, pick(random, cluster.members)]
  return isLeader ? cluster.leader() : any
}

const onBothStores: Readonly<Record<string, Fault>> = {
  'kill an API server': ({ cluster, random }) => restart(pick(random, cluster.servers).process, random),
  'pause an API server': ({ cluster, random }) => pause(pick(random, cluster.servers).process, random),
  'kill a store member': async (context) => restart((await memberOf(context)).process, context.random),
  'pause a store member': async (context) => pause((await memberOf(context)).process, context.random),
  'disconnect an API server': (context) => disconnect(context),
  'disconnect an API server and compact': (context) => disconnect(context, context.compact),
  async 'partition an API server'({ cluster, random }) {
    const { proxies } = pick(random, cluster.servers)
    for (const proxy of proxies) proxy.freeze()
    await lasting(random)
    for (const proxy of proxies) proxy.heal()
  },
  async 'lose the responses of the store'({ cluster, writes }) {
    for (const server of [...cluster.servers, ...cluster.servers]) {
      await loseResponses(server)
      await writes(20)
    }
  },
  async 'deliver requests to the store late'({ cluster, writes }) {
    for (const { proxies } of cluster.servers) {
      for (const proxy of proxies) proxy.holdRequests()
      await sleep(100)
      for (const proxy of proxies) proxy.reset()
      await writes(20)
      for (const proxy of proxies) proxy.deliverLate()
      await writes(5)
      for (const proxy of proxies) proxy.heal()
    }
  },
}

/** The member stays reachable for API servers. Members name their own peer URL when they connect, which identifies its outgoing links. */
async function partitionMember(context: FaultContext): Promise<void> {
  const { members } = context.cluster
  const isolated = await memberOf(context)
  for (const member of members) member.peerProxy?.block(member === isolated ? '' : `${isolated.peerProxy?.url}\r\n`)
  await context.writes(40)
  await lasting(context.random)
  for (const { peerProxy } of members) peerProxy?.heal()
}

/** Returns every fault that applies to the cluster, in random order. */
export function shuffledFaults(cluster: Cluster, random: Random): [name: string, fault: Fault][] {
  const faults = Object.entries(onBothStores)
  if (cluster.members.length > 1) faults.push(['partition an etcd member', partitionMember])
  return faults
    .map((fault) => ({ fault, order: random.next() }))
    .sort((a, b) => a.order - b.order)
    .map(({ fault }) => fault)
}
