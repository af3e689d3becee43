/** Calls a node's own API server and etcd member, so that managing a fault never depends on the virtual IP. */
import type { Host } from '../../src/local/providers/hosts/driver.js'

export const adminKubeconfig = '/etc/kubernetes/admin.conf'
export const curl: readonly string[] = ['curl', '--silent', '--show-error', '--fail-with-body', '--max-time', '10']
const pki = '/etc/kubernetes/pki'

export interface MemberStatus {
  readonly header: { readonly member_id: string }
  readonly leader: string
  readonly version: string
}

export function kubectl(host: Host, args: readonly string[], stdin = ''): Promise<string> {
  return host.must(['kubectl', `--kubeconfig=${adminKubeconfig}`, `--server=https://${host.ip}:6443`, ...args], { stdin })
}

/** Throws unless the node's API server is ready. */
export async function checkReady(host: Host): Promise<void> {
  await host.must([...curl, '--cacert', `${pki}/ca.crt`, `https://${host.ip}:6443/readyz`])
}

/** Calls etcd's Maintenance service through its JSON gateway, because etcdctl cannot raise an alarm. */
export function maintain(host: Host, method: 'status' | 'alarm' | 'transfer-leadership', body: object): Promise<string> {
  const client = `${pki}/etcd/healthcheck-client`
  const tls = ['--cacert', `${pki}/etcd/ca.crt`, '--cert', `${client}.crt`, '--key', `${client}.key`]
  return host.must([...curl, ...tls, '--data', JSON.stringify(body), `https://${host.ip}:2379/v3/maintenance/${method}`])
}

export async function memberStatus(host: Host): Promise<MemberStatus> {
  return JSON.parse(await maintain(host, 'status', {})) as MemberStatus
}
