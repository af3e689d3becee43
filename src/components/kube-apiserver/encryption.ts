/** --encryption-provider-config: the store's values encrypted, by keys of the file or of KMS plugins. */
import {
  coversResource,
  type EncryptionConfiguration,
  keyBytes,
  type ProviderConfiguration,
  readEncryptionConfiguration,
} from '../../apiserver/encryption/configuration.js'
import type { Health } from '../../apiserver/health.js'
import { resourceOfKeys } from '../../apiserver/registry/store-keys.js'
import type { Counter, Metrics } from '../../base/metrics.js'
import { GrpcClient } from '../../base/node/grpc/client.js'
import { aesCbc, aesGcm, keyed, secretbox } from '../../storage/encryption/ciphers.js'
import { encryptedStore } from '../../storage/encryption/encrypted-store.js'
import { KmsProvider } from '../../storage/encryption/kms.js'
import { firstOf, identity, type Transformer } from '../../storage/encryption/transformer.js'
import type { Store } from '../../storage/store.js'
import type { Flags } from '../../node/flags/flags.js'
import type { HostedDeps } from '../../client/hosted.js'
import { readFlagFile } from '../../node/flags/flag-files.js'
import { watchFile } from './watched-file.js'

export const encryptionFlags = ['encryption-provider-config', 'encryption-provider-config-automatic-reload']

export interface Encryption {
  over(store: Store): Store
  /** kms-provider-N, or kms-providers where the file is read again. */
  addChecks(health: Health): void
  close(): void
}

/** The providers of one reading of the file. */
interface Providers {
  transformerOf(resource: string): Transformer
  readonly kms: readonly KmsProvider[]
}

/** undefined without the flag. Rejects for a file that is wrong and a KMS plugin that does not answer. */
export async function openEncryption(flags: Flags, deps: HostedDeps, metrics: Metrics): Promise<Encryption | undefined> {
  const { clock, logger, resolvePath } = deps
  const flag = 'encryption-provider-config'
  const text = readFlagFile(flags, flag, resolvePath)
  if (text === undefined) return undefined
  const misses = metrics.counter(
    'apiserver_storage_envelope_transformation_cache_misses_total',
    'Questions to KMS plugins about keys that were not known.',
  )
  const source = `--${flag} ${flags.string(flag)}`
  const open = (from: string) => openProviders(readEncryptionConfiguration(from, source), deps, misses)
  let providers = await open(text)
  const isReloaded = flags.bool('encryption-provider-config-automatic-reload')
  const apply = async (changed: string) => {
    const old = providers
    providers = await open(changed)
    for (const one of old.kms) one.close()
  }
  const reloads = metrics.counter('apiserver_encryption_config_controller_automatic_reloads_total', 'Readings of a changed file.', [
    'status',
  ])
  const path = resolvePath(flags.string(flag))
  const stopWatching = isReloaded ? watchFile({ path, flag, clock, logger, reloads, apply }, text) : undefined
  const resourceOf = resourceOfKeys()
  const prefix = `/${flags.string('etcd-prefix').replace(/^\/+|\/+$/g, '')}`
  return {
    over: (store) =>
      encryptedStore(store, {
        transformerOf(key) {
          const resource = resourceOf(key)
          return resource === undefined ? undefined : providers.transformerOf(resource)
        },
        pathOf: (key) => prefix + key.slice('/registry'.length),
      }),
    addChecks(health) {
      const checks = isReloaded
        ? [{ name: 'kms-providers', check: () => providers.kms.forEach((one) => one.check()) }]
        : providers.kms.map((one, index) => ({ name: `kms-provider-${index}`, check: () => one.check() }))
      for (const check of checks) health.add(check, 'healthz', 'livez', 'readyz')
    },
    close() {
      stopWatching?.()
      for (const one of providers.kms) one.close()
    },
  }
}

async function openProviders({ resources }: EncryptionConfiguration, deps: HostedDeps, misses: Counter): Promise<Providers> {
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
