/** Moves the LoadBalancer addresses of a restored lab to its own range. The old ones can lead to the cluster that was saved. */
import { contains, parseCidr, parseIp } from '../../api/ip.js'
import { ignoreNotFound } from '../../api/status.js'
import type { Client } from '../../client/client.js'
import { resources } from '../../client/resources.js'

export interface RangeMove {
  readonly from: string
  readonly to: string
}

/** Changes the range in any text that configures it: a manifest, a systemd unit or kubeadm's configuration. */
export function withNewRange(text: string, { from, to }: RangeMove): string {
  const flag = new RegExp(String.raw`(load-balancer-cidr(?:=|\s+value: "?))${from.replaceAll('.', String.raw`\.`)}`, 'g')
  return text.replace(flag, `$1${to}`)
}

/** It is safe to repeat. */
export async function moveLoadBalancers(client: Client, move: RangeMove, signal: AbortSignal): Promise<void> {
  const configMaps = client.resource(resources.configMaps)
  const config = await ignoreNotFound(configMaps.get('kube-system', 'kubeadm-config', { signal }))
  const text = config?.data?.ClusterConfiguration ?? ''
  if (config && withNewRange(text, move) !== text)
    await configMaps.update({ ...config, data: { ...config.data, ClusterConfiguration: withNewRange(text, move) } }, { signal })
  // With the upstream distribution, this Deployment assigns the addresses.
  const deployments = client.resource(resources.deployments)
  const controllers = JSON.stringify(await ignoreNotFound(deployments.get('kube-system', 'quorate-controllers', { signal }))) ?? ''
  if (withNewRange(controllers, move) !== controllers) await deployments.update(JSON.parse(withNewRange(controllers, move)), { signal })
  const services = client.resource(resources.services)
  for (const service of (await services.list({ signal })).items) {
    const [{ ip = '' } = {}] = service.status?.loadBalancer?.ingress ?? []
    const moved = movedAddress(ip, move)
    if (moved === ip) continue
    // Without an address, the Service gets a free one from the controller.
    const loadBalancer = { ingress: moved === undefined ? [] : [{ ip: moved, ipMode: 'VIP' as const }] }
    await services.updateStatus({ ...service, status: { ...service.status, loadBalancer } }, { signal })
  }
}

/** Keeps an address's place in its range. Returns undefined if one of the ranges is a single address. */
export function movedAddress(address: string, { from, to }: RangeMove): string | undefined {
  const [ip, range] = [parseIp(address), parseCidr(from)]
  if (!ip || !range || !contains(range, ip)) return address
  return from.endsWith('/16') && to.endsWith('/16') ? [...to.split('.', 2), ...address.split('.').slice(2)].join('.') : undefined
}
