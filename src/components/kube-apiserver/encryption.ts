/** Implements --encryption-provider-config, which encrypts stored values with local keys or KMS plugins. */
import { readEncryptionConfiguration } from '../../apiserver/encryption/configuration.js'
import type { Health } from '../../apiserver/health.js'
import { resourceOfKeys } from '../../apiserver/registry/store-keys.js'
import type { Metrics } from '../../base/metrics.js'
import { encryptedStore } from '../../storage/encryption/encrypted-store.js'
import type { Store } from '../../storage/store.js'
import type { Flags } from '../../component-base/flags/flags.js'
import type { HostedDeps } from '../../client/hosted.js'
import { readFlagFile } from '../../component-base/flags/flag-files.js'
import { watchFile } from '../../base/node/watched-file.js'
import { openProviders } from '../../apiserver/encryption/providers.js'

export const encryptionFlags = ['encryption-provider-config', 'encryption-provider-config-automatic-reload']

export interface Encryption {
  over(store: Store): Store
  /** Adds a kms-provider-N check for each plugin, or one kms-providers check if automatic reload is on. */
  addChecks(health: Health): void
  close(): void
}

/** Returns undefined if the flag is not set. Rejects if the file is invalid or a KMS plugin does not respond. */
export async function openEncryption(flags: Flags, deps: HostedDeps, metrics: Metrics): Promise<Encryption | undefined> {
  const { clock, logger, resolvePath } = deps
  const flag = 'encryption-provider-config'
  const text = readFlagFile(flags, flag, resolvePath)
  if (text === undefined) return undefined
  const misses = metrics.counter(
    'apiserver_storage_envelope_transformation_cache_misses_total',
    'Number of calls to KMS plugins for keys that were not cached.',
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
  const reloads = metrics.counter(
    'apiserver_encryption_config_controller_automatic_reloads_total',
    'Number of automatic reloads of the configuration file, by result.',
    ['status'],
  )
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
