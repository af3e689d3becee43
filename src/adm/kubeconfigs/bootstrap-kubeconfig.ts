/** Builds bootstrap-kubelet.conf, whose token lets a kubelet request its client certificate. */
import { writeYaml } from '../../api/codec/yaml/write-yaml.js'
import type { FoundCluster } from '../discovery/discovery.js'

const user = 'tls-bootstrap-token-user'

export function bootstrapKubeconfigText({ server, caPem }: FoundCluster, token: string, clusterName = 'kubernetes'): string {
  return writeYaml({
    apiVersion: 'v1',
    kind: 'Config',
    clusters: [{ name: clusterName, cluster: { server, 'certificate-authority-data': Buffer.from(caPem).toString('base64') } }],
    users: [{ name: user, user: { token } }],
    contexts: [{ name: `${user}@${clusterName}`, context: { cluster: clusterName, user } }],
    'current-context': `${user}@${clusterName}`,
  })
}
