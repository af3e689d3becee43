/** Builds the transformers of an EncryptionConfiguration, and connects to its KMS plugins. */
import { coversResource, type EncryptionConfiguration, keyBytes, type ProviderConfiguration } from './configuration.js'
import type { Counter } from '../../base/metrics.js'
import { GrpcClient } from '../../base/node/grpc/client.js'
import { aesCbc, aesGcm, keyed, secretbox } from '../../storage/encryption/ciphers.js'
import { KmsProvider } from '../../storage/encryption/kms.js'
import { firstOf, identity, type Transformer } from '../../storage/encryption/transformer.js'
import type { HostedDeps } from '../../client/hosted.js'

/** The providers of one version of the file. */
export interface Providers {
  transformerOf(resource: string): Transformer
  readonly kms: readonly KmsProvider[]
}

/** Rejects if a KMS plugin does not respond. */
export async function openProviders({ resources }: EncryptionConfiguration, deps: HostedDeps, misses: Counter): Promise<Providers> {
  const kms: KmsProvider[] = []
  const entries = resources.map((entry) => ({
    patterns: entry.resources,
    transformers: entry.providers.map((provider) => transformerOf(provider, deps, misses, kms)),
  }))
  try {
    await Promise.all(kms.map((one) => one.start()))
  } catch (error) {
    for (const one of kms) one.close()
    throw error
  }
  const known = new Map<string, Transformer>()
  return {
    kms,
    transformerOf(resource) {
      let found = known.get(resource)
      if (!found) {
        const pattern = entries.flatMap(({ patterns }) => patterns).find((one) => coversResource(one, resource))
        const transformers = entries.flatMap((entry) => (pattern && entry.patterns.includes(pattern) ? entry.transformers : []))
        known.set(resource, (found = firstOf(transformers.length > 0 ? transformers : [identity])))
      }
      return found
    },
  }
}

function transformerOf(
  { aesgcm, aescbc, secretbox: box, kms }: ProviderConfiguration,
  { clock, resolvePath }: HostedDeps,
  misses: Counter,
  opened: KmsProvider[],
): Transformer {
  const keysOf = ({ keys }: NonNullable<typeof aesgcm>) =>
    keys.map(({ name, secret }) => ({ name, secret: keyBytes(secret) ?? new Uint8Array() }))
  if (aesgcm) return keyed('k8s:enc:aesgcm:v1:', keysOf(aesgcm), aesGcm)
  if (aescbc) return keyed('k8s:enc:aescbc:v1:', keysOf(aescbc), aesCbc)
  if (box) return keyed('k8s:enc:secretbox:v1:', keysOf(box), secretbox)
  if (!kms) return identity
  const client = new GrpcClient({ socketPath: resolvePath(kms.endpoint.slice('unix://'.length)), clock })
  const provider = new KmsProvider({ name: kms.name, timeoutMs: kms.timeout, client, clock, onCacheMiss: () => misses.inc() })
  opened.push(provider)
  return provider
}
