/** The paths between hosts. Except for the path to the kubelets, they come from files, so they are known while the API is down. */
import { joinHostPort } from '../../../../base/host-port.js'
import { probeTargets } from '../../../checks/network/container-ports.js'
import { componentSubject, etcdMemberSubject, machineSubject, networkSubject, processSubject } from '../../../objects/subject.js'
import { etcdAnswers } from '../../control-plane/etcd/survey.js'
import { hasWorkingEndpoint } from '../../host.js'
import { type Instance, listFlag } from '../../control-plane/instances.js'
import { ifReadable } from '../../per-host.js'
import { kubeletServer, serverIn } from '../../worker/kubeconfig.js'
import { podAddressOf } from '../node-context.js'
import type { Layout, PathSource } from './layout.js'
import type { Path } from './path.js'
import { clientAt, connectionTo, holds, remoteStation, type Station } from './stations.js'

const instanceOn = ({ instances }: Station, name: string): Instance | undefined => instances.find(({ component }) => component === name)

const flagOn = (station: Station, component: string, flag: string): readonly string[] => listFlag(instanceOn(station, component), flag)

const stationAt = ({ stations }: Layout, address: string): Station =>
  stations.find((each) => holds(each, address)) ?? remoteStation(address)

/** Returns the paths from a host to some URLs. `name` is completed with the server's address. */
export async function toUrls(
  { stations }: Layout,
  client: Station,
  urls: readonly (string | undefined)[],
  path: Pick<Path, 'name' | 'about' | 'need'>,
): Promise<readonly Path[]> {
  const connections = await Promise.all(urls.map((url) => connectionTo(client, url, stations)))
  return connections.flatMap((each) =>
    each ? { ...path, ...each, name: `${path.name} at ${joinHostPort(each.to.addresses[0] ?? '', each.port)}` } : [],
  )
}

/** Returns the paths of all items. */
export async function fromEach<T>(items: readonly T[], pathsOf: (item: T) => Promise<readonly Path[]>): Promise<readonly Path[]> {
  return (await Promise.all(items.map(pathsOf))).flat()
}

/** Returns the hosts of the API servers. An API server can use a tunnel, so only its flags show that it connects to nodes directly. */
export function apiServers(layout: Layout): readonly { readonly station: Station; readonly need: Path['need'] }[] {
  const published = (layout.apiEndpoints?.endpoints ?? [])
    .flatMap(({ addresses }) => addresses)
    .map((address) => stationAt(layout, address))
  return [...new Set([...layout.stations.filter((each) => instanceOn(each, 'kube-apiserver')), ...published])].map((station) => ({
    station,
    need: instanceOn(station, 'kube-apiserver')?.flags.has('egress-selector-config-file') === false ? 'always' : 'doubtful',
  }))
}

export const apiServerToEtcd: PathSource = (layout) =>
  fromEach(layout.stations, (station) =>
    toUrls(layout, station, flagOn(station, 'kube-apiserver', 'etcd-servers'), {
      name: "the API server's connections to etcd",
      about: [componentSubject('kube-apiserver', station.node ?? ''), componentSubject('etcd', layout.here.node), processSubject('store')],
    }),
  )

/** --initial-cluster can list members that have since been removed, so the peers come from etcd and from the other hosts. */
export const etcdPeers: PathSource = async (layout) => {
  const { here, stations, hosts } = layout
  const urlsOf = (station: Station) => flagOn(station, 'etcd', 'initial-advertise-peer-urls')
  if (urlsOf(here).length === 0) return []
  const members = (await etcdAnswers(hosts)).flatMap(({ status }) => status?.members ?? [])
  const urls = new Set([...stations.flatMap(urlsOf), ...members.flatMap(({ peerUrls }) => peerUrls)])
  const path = { name: "etcd's peer connections to the member", about: [componentSubject('etcd', here.node), etcdMemberSubject(here.node)] }
  const others = [...urls].filter((url) => !urlsOf(here).includes(url))
  const outgoing = await toUrls(layout, here, others, path)
  return [
    ...outgoing,
    ...(await fromEach(outgoing, ({ to }) => toUrls(layout, stationAt(layout, to.addresses[0] ?? ''), urlsOf(here), path))),
  ]
}

const serverUrls = (station: Station): readonly string[] =>
  flagOn(station, 'kube-apiserver', 'advertise-address').map(
    (address) => `https://${joinHostPort(address, flagOn(station, 'kube-apiserver', 'secure-port')[0] ?? 6443)}`,
  )

export const nodesToApi: PathSource = (layout) =>
  fromEach(layout.stations, async (station) => {
    const { node = '', view, kubelet, object } = station
    if (!object && !kubelet?.kubeconfigPath) return []
    const { here, hosts } = layout
    const name = 'connections to the API server'
    const about = [machineSubject(node), networkSubject('ApiPath', node), networkSubject('Traffic', node)]
    if (!hasWorkingEndpoint(hosts) && instanceOn(here, 'kube-apiserver')) about.push(processSubject('load balancer'))
    const servers = await Promise.all([
      view && kubelet && ifReadable(kubeletServer(view, kubelet)),
      ...station.instances.map(async ({ flags, view }) => {
        const file = flags.get('kubeconfig')
        return file && serverIn(await ifReadable(view.file(file)))
      }),
    ])
    // Pods bypass the endpoint and connect to each API server. Their traffic may or may not be masqueraded.
    const pod = (object && podAddressOf(object)) ?? []
    const direct = station === here ? [] : await toUrls(layout, station, serverUrls(here), { name, about })
    return [
      ...(await toUrls(layout, station, servers, { name, about })),
      ...direct.map((path) => ({ ...path, from: { node, addresses: [path.from.addresses, pod].flat() } })),
    ]
  })

/** Load balancers and users have unknown addresses. Their path matters if the doctor cannot reach an API server that runs. */
export const clientsToApiServer: PathSource = (layout) => {
  const { here, hosts } = layout
  if (hasWorkingEndpoint(hosts) || !here.components.some(({ name, isServing }) => name === 'kube-apiserver' && isServing)) return []
  const about = [processSubject('load balancer'), machineSubject(here.node)]
  return toUrls(layout, remoteStation(undefined), serverUrls(here), { name: 'connections to the API server', about, need: 'doubtful' })
}

export const staticPodProbes: PathSource = (layout) =>
  fromEach(layout.here.instances, ({ manifest, component, host: { node } }) => {
    const urls = (manifest ? probeTargets(manifest.container) : []).map(({ host, port }) => host && `http://${joinHostPort(host, port)}`)
    return toUrls(layout, layout.here, urls, { name: `the kubelet's probes of ${component}`, about: [componentSubject(component, node)] })
  })

export const apiServerToKubelets: PathSource = (layout) =>
  apiServers(layout).flatMap(({ station, need }) =>
    layout.stations.flatMap(({ node = '', address, object }): Path | [] => {
      if (!address) return []
      const port = object?.status?.daemonEndpoints?.kubeletEndpoint?.Port ?? 10_250
      return {
        name: `connections to the kubelet's port ${port}`,
        from: clientAt(station, address),
        to: { node, addresses: [address] },
        port,
        need: flagOn(station, 'kube-apiserver', 'kubelet-preferred-address-types')[0] === 'InternalIP' ? need : 'doubtful',
        about: [networkSubject('KubeletPort', node)],
      }
    }),
  )
