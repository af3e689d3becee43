/** Creates, lists and deletes the bootstrap tokens of a cluster. */
import type { ConfigMap, Secret } from '../../api/types/core-v1.js'
import { hasReason } from '../../api/status.js'
import { QuorateError } from '../../base/errors.js'
import type { Client } from '../../client/client.js'
import { resources } from '../../client/resources.js'
import { currentCluster, parseKubeconfig } from '../../client/kubeconfig/config.js'
import type { BootstrapToken } from '../config/types.js'
import { type KnownToken, tokenOf, tokenSecret, tokenSecretName, tokenSecretType } from '../objects/bootstrap-token.js'

const namespace = 'kube-system'

export async function createToken(client: Client, token: BootstrapToken, nowMs: number): Promise<void> {
  try {
    await client.resource<Secret>(resources.secrets).create(tokenSecret(token, nowMs))
  } catch (error) {
    if (!hasReason(error, 'AlreadyExists')) throw error
    throw new QuorateError('TokenExists', `a token with id ${token.token.split('.')[0] ?? ''} already exists`, {
      remedy: 'Delete the existing token with "quorate token delete", or omit the token to generate a random one.',
    })
  }
}

export async function listTokens(client: Client): Promise<KnownToken[]> {
  const { items } = await client.resource<Secret>(resources.secrets).list({ namespace, fieldSelector: `type=${tokenSecretType}` })
  return items.flatMap((secret) => tokenOf(secret) ?? [])
}

/** `token` is a full token or only its ID. */
export async function deleteToken(client: Client, token: string): Promise<void> {
  const id = token.split('.')[0] ?? ''
  if (!/^[a-z0-9]{6}$/.test(id))
    throw new QuorateError('BadUsage', 'the argument must be a token ([a-z0-9]{6}.[a-z0-9]{16}) or a token ID ([a-z0-9]{6})')
  try {
    await client.resource<Secret>(resources.secrets).delete(namespace, tokenSecretName(token))
  } catch (error) {
    if (hasReason(error, 'NotFound'))
      throw new QuorateError('TokenUnknown', `bootstrap token "${id}" not found`, {
        remedy: 'Run "quorate token list" to see the existing tokens.',
      })
    throw error
  }
}

/** Returns the API server endpoint and the CA from kube-public/cluster-info. */
export async function clusterInfo(client: Client): Promise<{ endpoint: string; caPem: string }> {
  const { data } = await client.resource<ConfigMap>(resources.configMaps).get('kube-public', 'cluster-info')
  const cluster = currentCluster(parseKubeconfig(data?.kubeconfig ?? '', 'kube-public/cluster-info'))?.value
  const { server, 'certificate-authority-data': caPem } = cluster ?? {}
  if (!server || !caPem)
    throw new QuorateError(
      'ClusterInfoUnusable',
      'the ConfigMap kube-public/cluster-info does not contain an API server address and a CA certificate',
      {
        remedy: 'Run "quorate init phase bootstrap-token" on a control plane node.',
      },
    )
  return { endpoint: new URL(server).host, caPem }
}
