import type { Service } from '../../../api/types/core-v1.js'
import { type Call, type Hop, hopOf } from '../../../dependencies/calls.js'
import { selectsPod } from '../../../dependencies/graph.js'
import type { Check, Finding } from '../../findings/check.js'
import { storesIn } from '../../snapshot/config-maps.js'
import { pathsIn } from '../../errors/error-paths.js'
import { type LoggedRequest, requestOf } from '../../logs/kinds.js'
import type { Snapshot } from '../../snapshot/snapshot.js'
import { spells } from '../../objects/typos.js'
import { grouped } from '../../objects/workloads.js'
import { connectionsSubject } from '../application/failed-calls.js'
import { workloadLogs } from '../application/workload-logs.js'

const requestsMin = 5
const recentMs = 10 * 60_000
/** A route has its path and its backend within this many lines, in either order. */
const routeLines = 3

/** Scanners also get 404, so a route counts only if its path spells another Service to which the proxy has no route at all. */
export const proxyRoutes: Check = {
  id: 'proxy-routes',
  area: 'network',
  title: 'routes in the configuration of a proxy or API gateway that lead to the wrong Service',
  explanation: {
    reads: 'Pods, their logs and ConfigMaps, and Services.',
    manually: "Find the paths that always get 404 in the access log, and look up their backend in the proxy's configuration.",
    commands: ['kubectl logs POD -n NAMESPACE', 'kubectl describe configmap NAME -n NAMESPACE'],
  },
  async run(cluster) {
    const ready = (await workloadLogs(cluster)).filter(({ isReady }) => isReady)
    const findings = grouped(ready, ({ pods }) => pods[0].metadata.namespace ?? '').map(async (workloads) => {
      const entries = workloads.flatMap(({ digests }) => digests.flatMap((digest) => digest.entries))
      const rejected = entries.filter(({ ms, kind }) => kind === 'client' && cluster.nowMs - ms < recentMs)
      if (rejected.filter(({ text }) => requestOf(text)?.status === 404).length < requestsMin) return []
      const requests = entries.toSorted((a, b) => a.ms - b.ms).flatMap(({ text }) => requestOf(text) ?? [])
      const stores = await storesIn(cluster, workloads[0].pods[0].metadata.namespace ?? '')
      return workloads.flatMap(({ pods }) => wrongRoutes(cluster, hopOf(cluster.graph, pods[0], stores), requests))
    })
    return (await Promise.all(findings)).flat()
  },
}

function wrongRoutes(cluster: Snapshot, { pod, containers, calls }: Hop, requests: readonly LoggedRequest[]): readonly Finding[] {
  const lines = containers.flatMap(({ files }) => files.flatMap((file) => file.lines))
  const unrouted = cluster.graph.served
    .map(({ service }) => service)
    .filter(
      (each) =>
        each.metadata.namespace === pod.metadata.namespace && !selectsPod(each, pod) && !calls.some(({ service }) => service === each),
    )
  return lines.flatMap(({ value = '' }, at) => {
    const [prefix] = pathsIn(value)
    const latest = requests.filter(({ path }) => prefix && `${path}/`.startsWith(`${prefix}/`)).slice(-requestsMin)
    if (!prefix || latest.length < requestsMin || latest.some(({ status }) => status !== 404)) return []
    const distanceOf = ({ setting }: Call): number =>
      setting && lines.includes(setting) ? Math.abs(lines.indexOf(setting) - at) : Number.POSITIVE_INFINITY
    const [{ service, setting } = {}] = calls.filter((call) => distanceOf(call) <= routeLines).sort((a, b) => distanceOf(a) - distanceOf(b))
    const isSpelled = ({ metadata }: Service): boolean => prefix.split('/').some((segment) => spells(segment, metadata.name ?? ''))
    const meant = unrouted.find(isSpelled)
    if (!service || !meant || isSpelled(service)) return []
    return {
      cause: `${cluster.ownerText(pod)} routes ${prefix} to Service ${service.metadata.name}, and those requests get 404, while no route leads to Service ${meant.metadata.name}`,
      mentions: [{ role: 'value', text: prefix }],
      about: [connectionsSubject(pod), cluster.workloadOf(pod)],
      evidence: [`the last ${latest.length} requests for that path got 404`],
      remedy: `Check the backend in ${setting?.source}. The route is probably meant for Service ${meant.metadata.name}.`,
    }
  })
}
