/** Builds a kubeconfig for an additional user (kubeadm kubeconfig user), with a new client certificate or an existing token. */
import { writeYaml } from '../../api/codec/yaml/write-yaml.js'
import { dayMs, parseDurationMs } from '../../base/duration.js'
import { QuorateError } from '../../base/errors.js'
import { createKubeconfig, kubeconfigText } from '../../pki/kubeconfig.js'
import type { CertificateDirectory } from '../certs/directory.js'
import type { ClusterConfiguration } from '../config/types.js'

export interface UserKubeconfig {
  readonly clientName: string
  /** The user's groups in the certificate. */
  readonly organizations: readonly string[]
  /** The validity period of the certificate, such as "8760h0m0s". */
  readonly validityPeriod: string
  readonly token?: string
}

/** `server` has the form https://HOST:PORT. */
export async function userKubeconfigText(
  user: UserKubeconfig,
  { server, cluster, nowMs }: { server: string; cluster: ClusterConfiguration; nowMs: number },
  certificates: CertificateDirectory,
): Promise<string> {
  const validMs = parseDurationMs(user.validityPeriod)
  if (!validMs || validMs < 0)
    throw new QuorateError('BadUsage', `--validity-period: ${JSON.stringify(user.validityPeriod)} is not a positive duration`, {
      remedy: 'Specify a duration such as 720h.',
    })
  if (user.token)
    return tokenKubeconfigText(
      { ...user, token: user.token },
      { server, clusterName: cluster.clusterName, caPem: certificates.pemOf('ca') },
    )
  return kubeconfigText(
    await createKubeconfig({
      ca: certificates.authority('ca'),
      server,
      user: user.clientName,
      groups: user.organizations,
      nowMs,
      clusterName: cluster.clusterName,
      keys: cluster.encryptionAlgorithm,
      days: validMs / dayMs,
    }),
  )
}

function tokenKubeconfigText(
  { clientName, token }: { clientName: string; token: string },
  { server, clusterName, caPem }: { server: string; clusterName: string; caPem: string },
): string {
  const context = `${clientName}@${clusterName}`
  return writeYaml({
    apiVersion: 'v1',
    kind: 'Config',
    clusters: [{ name: clusterName, cluster: { server, 'certificate-authority-data': Buffer.from(caPem).toString('base64') } }],
    users: [{ name: clientName, user: { token } }],
    contexts: [{ name: context, context: { cluster: clusterName, user: clientName } }],
    'current-context': context,
  })
}
