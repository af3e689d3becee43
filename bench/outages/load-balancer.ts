/**
 * Runs keepalived and HAProxy as services of the control plane nodes. Their checks, times and priorities are those of
 * docs/ha-considerations.md in kubernetes/kubeadm, at commit 1ee9603. Logging and the options for HTTP proxies are left out.
 */
import { virtualIpOf } from '../../src/local/providers/hosts/addresses.js'
import type { Host } from '../../src/local/providers/hosts/driver.js'
import type { Lab } from '../../src/local/providers/hosts/lab.js'
import { curl } from './control-plane.js'

export const balancerPort = 8443
const preferredHolder = 'cp-1'
const statistics = '127.0.0.1:8404'
const checkFile = '/etc/keepalived/check-api'
const checkScript = `#!/bin/sh
exec curl --silent --fail --insecure --max-time 2 --output /dev/null https://localhost:${balancerPort}/healthz
`

function keepalivedConfig(address: string, isPreferred: boolean): string {
  return `vrrp_script api {
  script "${checkFile}"
  interval 3
  fall 10
  rise 2
  weight -2
}
vrrp_instance endpoint {
  interface eth0
  virtual_router_id 51
  state ${isPreferred ? 'MASTER' : 'BACKUP'}
  priority ${isPreferred ? 101 : 100}
  authentication {
    auth_type PASS
    auth_pass bench
  }
  virtual_ipaddress {
    ${address}
  }
  track_script {
    api
  }
}
`
}

function haproxyConfig(hosts: readonly Host[]): string {
  return `defaults
  retries 1
  option redispatch
  timeout connect 5s
  timeout check 10s
  timeout queue 20s
  timeout client 35s
  timeout server 35s

listen api
  bind *:${balancerPort}
  mode tcp
  balance roundrobin
  option httpchk
  http-check connect ssl
  http-check send meth GET uri /healthz
  http-check expect status 200
${hosts.map(({ name, ip }) => `  server ${name} ${ip}:6443 check verify none`).join('\n')}

listen statistics
  bind ${statistics}
  mode http
  stats uri /
`
}

export async function startBalancer(lab: Lab, host: Host): Promise<void> {
  await host.write(checkFile, checkScript, 0o700)
  await host.write('/etc/keepalived/keepalived.conf', keepalivedConfig(virtualIpOf(lab.state), host.name === preferredHolder))
  await host.write('/etc/haproxy/haproxy.cfg', haproxyConfig(lab.hosts()))
  await host.must(['systemctl', 'enable', '--now', 'haproxy', 'keepalived'])
}

/** Throws until keepalived has moved the address back, and every HAProxy uses every API server. */
export async function checkBalancers(lab: Lab, holder: Host): Promise<void> {
  if (holder.name !== preferredHolder) throw new Error(`${holder.name} has the virtual IP instead of ${preferredHolder}`)
  const hosts = lab.hosts()
  for (const host of hosts) {
    const servers = (await host.must([...curl, `http://${statistics}/;csv`])).match(/^api,cp-.*,UP,/gm) ?? []
    if (servers.length < hosts.length) throw new Error(`HAProxy on ${host.name} uses only ${servers.length} API servers`)
  }
}
