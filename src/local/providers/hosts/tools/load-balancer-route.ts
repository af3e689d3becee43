/**
 * Lets a host reach the loopback addresses of LoadBalancer Services. kube-proxy redirects such a connection to a pod, but the kernel sends
 * no packet out whose source is 127.0.0.1. A route therefore chooses the host's address as the source. Unlike route_localnet, it does not
 * open the host's loopback services to its neighbors. The route also makes the kubelet route the range out of each pod.
 */
import { addRangeArguments, isRoutableLoopback } from '../../../../manifests/load-balancer-range.js'
import type { ImageFile } from '../../../images/tar.js'

const unit = 'quorate-lab-load-balancers.service'
const path = `etc/systemd/system/${unit}`

/** Returns the unit that adds the route at each boot. It adds none if all Services share 127.0.0.1. */
export function loadBalancerRouteUnit(cidr: string, hostIp: string): ImageFile {
  const content = `[Unit]
Description=Route to the LoadBalancer addresses of a Quorate lab

[Service]
Type=oneshot
RemainAfterExit=yes
ExecStart=${isRoutableLoopback(cidr) ? `ip ${addRangeArguments(cidr).join(' ')} src ${hostIp}` : 'true'}

[Install]
WantedBy=multi-user.target
`
  return { path, content }
}

/** Returns the enabled unit. A host always has it, because a restore on another machine can give the lab a range. */
export function loadBalancerRouteFiles(cidr: string, hostIp: string): ImageFile[] {
  return [loadBalancerRouteUnit(cidr, hostIp), { path: `etc/systemd/system/multi-user.target.wants/${unit}`, target: `/${path}` }]
}

export const loadBalancerRouteScript = `if [ -e /${path} ]; then systemctl start ${unit}; fi`
