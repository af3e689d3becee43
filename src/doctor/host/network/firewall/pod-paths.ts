/** The IPv4 paths to and from pods. They come from the API's objects. */
import { isReady } from '../../../../api/conditions.js'
import type { Pod } from '../../../../api/types/core-v1.js'
import { dnsServiceSubject, usesPodCidr } from '../../../checks/network/addons/addons.js'
import { probeTargets } from '../../../checks/network/container-ports.js'
import { apiServiceSubject, networkSubject, specSubject, type Subject, subjectOf, subjectText } from '../../../objects/subject.js'
import { isLoopback } from '../../control-plane/urls.js'
import { ifReadable } from '../../per-host.js'
import { podAddressOf, podCidrOf } from '../node-context.js'
import { nameserversIn } from '../resolver.js'
import { apiServers, fromEach, toUrls } from './host-paths.js'
import type { Layout, PathSource } from './layout.js'
import type { Backend } from './objects.js'
import type { End, Path } from './path.js'
import { clientAt, holds, type Station } from './stations.js'

const endOf = ({ spec, status }: Pod): End => ({ node: spec?.nodeName, addresses: [status?.podIP ?? ''], isPod: true })
const traffic = ({ here }: Layout, ...ends: readonly End[]): readonly Subject[] =>
  [here, ...ends].flatMap(({ node }) => (node ? networkSubject('Traffic', node) : []))
const peersOf = ({ here, stations }: Layout): readonly Station[] => stations.filter((each) => each !== here && each.address)
const isOf = ({ service }: Backend, { namespace, name }: Pick<Subject, 'namespace' | 'name'>): boolean =>
  service.metadata.namespace === namespace && service.metadata.name === name

/** Returns whether pod traffic is known to pass through netfilter. Other add-ons can bypass it with eBPF or Open vSwitch. */
const usesNetfilter = ({ addons }: Layout): boolean => addons.some(usesPodCidr)

/** Returns a pod that stands for all pods of another node. */
function podOn(layout: Layout, { node, object }: Station): End | undefined {
  const address = usesNetfilter(layout)
    ? object && podAddressOf(object)
    : layout.pods.find(({ spec }) => spec?.nodeName === node)?.status?.podIP
  return address ? { node, addresses: [address], isPod: true } : undefined
}

function ownPod(layout: Layout): End | undefined {
  const { here, pods } = layout
  if (!here.object || !usesNetfilter(layout)) return undefined
  const running = pods.find(({ spec, status }) => spec?.nodeName === here.node && here.routeTo(status?.podIP)?.dst !== 'default')
  if (running) return endOf(running)
  // Rules often name the pods' bridge, which a node has only after its first pod.
  return here.routeTo(podAddressOf(here.object))?.dst === podCidrOf(here.object) ? podOn(layout, here) : undefined
}

function throughService(from: End, { service, servicePort, to, protocol, port }: Backend): Omit<Path, 'name' | 'about'> {
  const address = service.spec?.clusterIP
  return { from, to, protocol, port, service: address?.includes('.') ? { node: from.node, address, port: servicePort.port } : undefined }
}

export const overlay: PathSource = (layout) => {
  const { node, address, links, routeTo } = layout.here
  if (!address) return []
  return peersOf(layout).flatMap((peer) => {
    const device = routeTo(podOn(layout, peer)?.addresses[0])?.dev?.replace('cilium_host', 'cilium_vxlan')
    const vxlan = links.find(({ ifname, linkinfo }) => ifname === device && linkinfo?.info_kind === 'vxlan')
    const { port, local = address } = vxlan?.linkinfo?.info_data ?? {}
    if (!port) return []
    const own = { node, addresses: [local] }
    // The overlay can use another network than that of the InternalIPs.
    const other = { node: peer.node, addresses: local === address ? [peer.address ?? ''] : [] }
    const path = {
      name: `the pod network's VXLAN traffic on port ${port}/UDP`,
      protocol: 'udp',
      port,
      isOneWay: true,
      about: traffic(layout, other),
    } as const
    return [
      { ...path, from: other, to: own },
      { ...path, from: own, to: other },
    ]
  })
}

export const podForwarding: PathSource = (layout) => {
  const own = ownPod(layout)
  if (!own) return []
  return peersOf(layout)
    .flatMap((peer) => podOn(layout, peer) ?? [])
    .flatMap((other) => [
      { name: 'forwarded traffic from its pods', from: own, to: other, about: traffic(layout) },
      { name: 'forwarded traffic to its pods', from: other, to: own, about: traffic(layout) },
    ])
}

export const webhooks: PathSource = (layout) =>
  fromEach(apiServers(layout), ({ station, need }) =>
    fromEach(layout.webhooks, async ({ name, rules, configuration, clientConfig: { service, url } }) => {
      const path = { name: `the API server's calls to webhook ${name}`, about: [configuration], need }
      if (!rules?.length) return []
      if (!service) return toUrls(layout, station, [url], path)
      return layout.backends
        .filter((each) => isOf(each, service) && each.servicePort.port === (service.port ?? 443))
        .filter(({ to }) => !to.isPod || usesNetfilter(layout))
        .map((backend) => {
          // The source is the node's address until kube-proxy masquerades it.
          const addresses = station.view ? [clientAt(station, backend.to.addresses[0] ?? '').addresses, station.address ?? []].flat() : []
          return { ...path, ...throughService({ node: station.node, addresses }, backend), name: `${path.name} on port ${backend.port}` }
        })
    }),
  )

export const podsToServices: PathSource = (layout) => {
  const own = ownPod(layout)
  if (!own) return []
  // podForwarding covers the differences between peers, so one of them is enough.
  const [peer] = peersOf(layout)
  const clients = [own, (peer && podOn(layout, peer)) ?? []].flat()
  return layout.backends.flatMap((backend): readonly Path[] => {
    const { to, port, protocol } = backend
    if (isOf(backend, apiServiceSubject)) {
      const server = { ...to, node: layout.stations.find((each) => holds(each, to.addresses[0] ?? ''))?.node }
      return [
        {
          ...throughService(own, backend),
          to: server,
          name: `its pods' connections to the API server on port ${port}`,
          about: traffic(layout),
        },
      ]
    }
    const service = subjectOf('Service', backend.service)
    const isDns = isOf(backend, dnsServiceSubject) && protocol === 'udp'
    return (to.isPod ? clients : []).map((from) => ({
      ...throughService(from, backend),
      name: `${isDns ? 'the DNS queries of pods' : `pod traffic to ${subjectText(service)}`} on port ${port}/${protocol.toUpperCase()}`,
      need: isDns ? 'always' : 'optional',
      about: [service, ...(isDns ? traffic(layout, from) : [])],
    }))
  })
}

/** CoreDNS fails over between its servers, so the path is blocked only if all of them are. */
export const upstreamDns: PathSource = async (layout) => {
  const { here, addons, pods, forwarders } = layout
  const pod = addons
    .flatMap((addon) => (addon.role === 'dns' ? addon.pods : []))
    .find((each) => each.spec?.nodeName === here.node && pods.includes(each))
  if (!pod || !usesNetfilter(layout)) return []
  const inherited = (await ifReadable(nameserversIn(here.view, here.kubelet?.setting('resolvConf')?.value ?? '/etc/resolv.conf'))) ?? []
  const addresses = forwarders
    .flatMap((each) => (each === '/etc/resolv.conf' ? inherited : each.replace(/:53$/, '')))
    .filter((each) => /^[\d.]+$/.test(each) && !isLoopback(each))
  if (addresses.length === 0) return []
  const to = { addresses, node: addresses.some((each) => holds(here, each)) ? here.node : undefined }
  const name = `the queries of CoreDNS to the upstream DNS server ${addresses.join(', ')} on port 53/UDP`
  return [{ name, from: endOf(pod), to, protocol: 'udp', port: 53, need: 'optional', about: traffic(layout) }]
}

/** Returns the paths of probes. It skips a pod that is ready and has never restarted, whose probes evidently arrive. */
export const podProbes: PathSource = ({ here, pods }) =>
  pods
    .filter((pod) => pod.spec?.nodeName === here.node)
    .filter((pod) => !isReady(pod) || pod.status?.containerStatuses?.some(({ restartCount }) => restartCount > 0))
    .flatMap((pod) =>
      (pod.spec?.containers ?? [])
        .flatMap(probeTargets)
        .filter(({ host }) => !host)
        .map(({ port }) => ({
          name: `the kubelet's probes of pods on port ${port}`,
          from: clientAt(here, pod.status?.podIP ?? ''),
          to: endOf(pod),
          port,
          about: [specSubject(subjectOf('Pod', pod)), subjectOf('Pod', pod), networkSubject('Traffic', here.node)],
        })),
    )

/** kube-proxy translates a NodePort in prerouting, so rules in an input chain do not affect it. Another node stands for the clients. */
export const nodePorts: PathSource = (layout) => {
  const { node, address } = layout.here
  if (!address || !usesNetfilter(layout)) return []
  const from = { addresses: [peersOf(layout)[0]?.address ?? []].flat() }
  return layout.backends.flatMap(({ service, servicePort: { nodePort }, to, protocol, port }): Path | [] => {
    // Many load balancers do not use the NodePorts of their Services.
    if (!nodePort || service.spec?.type !== 'NodePort' || (service.spec?.externalTrafficPolicy === 'Local' && to.node !== node)) return []
    const subject = subjectOf('Service', service)
    const name = `connections to NodePort ${nodePort} of ${subjectText(subject)}`
    return {
      name,
      from,
      to,
      protocol,
      port,
      service: { node, address, port: nodePort },
      need: 'optional',
      about: [{ ...subject, kind: 'NodePort' }],
    }
  })
}
