import { resources } from '../../client/resources.js'
import {
  type Attempt,
  attemptText,
  hasFailed,
  lookupText,
  tryLookups,
  tryPodsAcrossNodes,
  tryPodsOnOneNode,
  tryServices,
} from '../../test-pods/attempts.js'
import { type E2eCheck, eventually, Skipped } from '../check.js'

const endpointsMs = 30_000

export const endpoints: E2eCheck = {
  id: 'endpoints',
  area: 'services',
  needs: ['pod'],
  async run(context) {
    const { client, namespace } = context
    const { metadata, status } = await context.pod()
    const name = 'endpoints'
    await client
      .resource(resources.services)
      .create({ metadata: { name, namespace }, spec: { selector: { app: metadata.name ?? '' }, ports: [{ port: 80 }] } })
    await eventually(context, endpointsMs, async () => {
      const { items } = await client
        .resource(resources.endpointSlices)
        .list({ namespace, labelSelector: `kubernetes.io/service-name=${name}` })
      const ready = items.flatMap((slice) => slice.endpoints ?? []).filter(({ conditions }) => conditions?.ready)
      return ready.some(({ targetRef }) => targetRef?.name === metadata.name)
        ? undefined
        : `no EndpointSlice lists the ready pod ${status?.podIP}`
    })
    return "a Service's EndpointSlice lists its ready pod"
  },
}

export const sameNode: E2eCheck = {
  id: 'same-node',
  area: 'network',
  needs: ['exec'],
  async run(context) {
    if (context.runtime === 'processes') throw new Skipped('needs real containers, but the nodes run pods as processes')
    return summary(await tryPodsOnOneNode(context, await context.stations()), 'connections between pods on one node', attemptText)
  },
}

export const crossNode: E2eCheck = {
  id: 'cross-node',
  area: 'network',
  needs: ['same-node'],
  async run(context) {
    const stations = await context.stations()
    if (stations.length < 2) throw new Skipped('needs two nodes that run containers and accept test pods')
    return summary(await tryPodsAcrossNodes(context, stations), 'connections between pods on different nodes', attemptText)
  },
}

export const clusterIp: E2eCheck = {
  id: 'cluster-ip',
  area: 'services',
  needs: ['same-node', 'endpoints'],
  run: async (context) =>
    summary(await tryServices(context, await context.stations()), "connections to a Service's cluster IP", attemptText),
}

export const lookup: E2eCheck = {
  id: 'lookup',
  area: 'dns',
  // Pods reach the DNS server through a Service.
  needs: ['cluster-ip'],
  run: async (context) => summary(await tryLookups(context, await context.stations()), "lookups of a Service's name", lookupText),
}

/** Throws if an attempt has failed. */
function summary<T extends Attempt>(attempts: readonly T[], noun: string, textOf: (attempt: T) => string): string {
  const failed = attempts.filter(hasFailed)
  if (failed[0]) throw new Error(`${failed.length} of ${attempts.length} ${noun} failed, such as ${textOf(failed[0])}`)
  return `${attempts.length} of ${attempts.length} ${noun} succeeded`
}
