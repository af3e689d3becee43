/**
 * HAProxy and keepalived as the way to the API servers (kubeadm documentation: options for software load balancing), on machines of their own
 * or on the control planes: the same files on each of them.
 */
import { nodeFilePod } from './pods.js'

export interface LoadBalancerOptions {
  /** The address that keepalived moves between the machines, and the port that HAProxy listens on. */
  readonly virtualIp: string
  readonly port: number
  readonly servers: readonly { readonly name: string; readonly address: string }[]
  /** The link that the address is put on: "eth0". */
  readonly interface: string
  /** 1 to 255: one a pair of programs in a network. */
  readonly routerId: number
  /** As static pods of control planes; else for the packages of the machine. */
  readonly staticPods: boolean
}

export interface ConfigFile {
  readonly path: string
  readonly text: string
}

const haproxyPath = '/etc/haproxy/haproxy.cfg'
const keepalivedPath = '/etc/keepalived/keepalived.conf'

export function loadBalancerFiles(options: LoadBalancerOptions): ConfigFile[] {
  const files = [
    { path: haproxyPath, text: haproxyText(options) },
    { path: keepalivedPath, text: keepalivedText(options) },
  ]
  if (!options.staticPods) return files
  return [
    ...files,
    nodeFilePod({ name: 'haproxy', image: 'docker.io/library/haproxy:2.8', file: haproxyPath, at: '/usr/local/etc/haproxy/haproxy.cfg' }),
    nodeFilePod({
      name: 'keepalived',
      image: 'docker.io/osixia/keepalived:2.0.20',
      file: keepalivedPath,
      at: '/usr/local/etc/keepalived/keepalived.conf',
      capabilities: ['NET_ADMIN', 'NET_BROADCAST', 'NET_RAW'],
    }),
  ]
}

/** Watches may be silent for long, so idle connections are kept; those of a server that falls are ended at once. */
function haproxyText({ port, servers, staticPods }: LoadBalancerOptions): string {
  const lines = servers.map(({ name, address }) => `    server ${name} ${address}`)
  return `global
    log ${staticPods ? 'stdout format raw' : '/dev/log'} local0
    maxconn 20000

defaults
    mode tcp
    log global
    option tcplog
    option dontlognull
    timeout connect 2s
    timeout client 1h
    timeout server 1h
    timeout check 2s

frontend apiserver
    bind *:${port}
    default_backend apiservers

backend apiservers
    balance leastconn
    option httpchk GET /readyz
    http-check expect status 200
    default-server check check-ssl verify none inter 1s fall 2 rise 1 on-marked-down shutdown-sessions
${lines.join('\n')}
`
}

/** All begin alike: the protocol chooses, and who returns does not take the address from one that has it. */
function keepalivedText({ virtualIp, port, interface: link, routerId }: LoadBalancerOptions): string {
  const check = `/usr/bin/curl --silent --insecure --fail --max-time 2 --output /dev/null https://127.0.0.1:${port}/readyz`
  return `global_defs {
    script_user root
    enable_script_security
    vrrp_version 3
}

vrrp_script apiserver {
    script "${check}"
    interval 1
    timeout 3
    fall 2
    rise 1
}

vrrp_instance apiserver {
    state BACKUP
    nopreempt
    interface ${link}
    virtual_router_id ${routerId}
    priority 100
    advert_int 0.2
    virtual_ipaddress {
        ${virtualIp}
    }
    track_script {
        apiserver
    }
}
`
}
