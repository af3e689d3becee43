/** Reads the registry credentials that a pod's imagePullSecrets name. */
import { createHash } from 'node:crypto'
import type { Pod, Secret } from '../../../api/types/core-v1.js'
import type { Client } from '../../../client/client.js'
import { resources } from '../../../client/resources.js'
import { type Credential, credentialsInSecret, type PullSecrets } from './credentials.js'

/** A missing Secret is reported but does not stop the pull, as in Kubernetes. */
export async function pullSecrets(client: Client, { spec, metadata }: Pod): Promise<PullSecrets> {
  const { namespace = '' } = metadata
  const secrets = client.resource<Secret>(resources.secrets)
  const names = (spec?.imagePullSecrets ?? []).map(({ name = '' }) => name).filter(Boolean)
  const found = await Promise.all(names.map((name) => secrets.get(namespace, name).catch(() => undefined)))
  return { credentials: found.flatMap((secret) => (secret ? credentialsIn(secret) : [])), missing: names.filter((_, at) => !found[at]) }
}

function credentialsIn({ data, metadata }: Secret): Credential[] {
  const { uid = '', namespace = '', name = '' } = metadata
  const found = credentialsInSecret((key) => (data?.[key] === undefined ? undefined : Buffer.from(data[key], 'base64')))
  return found.map((credential) => ({ ...credential, secret: { uid, namespace, name, credentialHash: hashOf(credential.auth) } }))
}

function hashOf(value: object): string {
  return createHash('sha256').update(JSON.stringify(value)).digest('hex')
}
