import { checkDefaultOutput } from '../../../base/node/default-output.js'
import { loadKubeconfig } from '../../../client/kubeconfig/files.js'
import type { HostsFile } from './hosts-file.js'

/** Throws QuorateError FileExists if the file has anything but the administrator's credentials for a cluster on these hosts. */
export function checkKubeconfigOutput(path: string, hosts: HostsFile): void {
  checkDefaultOutput(path, () => isAdminKubeconfig(path, hosts), 'Specify the file to write with --kubeconfig.')
}

function isAdminKubeconfig(path: string, { controlPlanes, config }: HostsFile): boolean {
  const { clusters, users } = loadKubeconfig(path)
  if (clusters.length !== 1 || users.length !== 1 || users[0]?.name !== 'kubernetes-admin') return false
  const { hostname, host } = new URL(clusters[0]?.value.server ?? '')
  // A virtual IP or the address of a load balancer is a value in the configuration.
  const known = [...controlPlanes.map(({ address }) => address), ...config.toLowerCase().split(/[\s"',{}/]+/)]
  return [host, `${hostname}:443`, hostname.replace(/[[\]]/g, '')].some((each) => known.includes(each))
}
