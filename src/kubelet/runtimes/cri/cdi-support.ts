import type { CriClient } from './api/client.js'

/** Returns a warning if the runtime is known to ignore the CDI devices of a container (KEP-4009). CRI has no way to query that. */
export async function cdiWarning(
  runtime: { readonly name: string; readonly version: string },
  devices: readonly string[],
  cri: Pick<CriClient, 'verboseConfig'>,
): Promise<string | undefined> {
  if (devices.length === 0 || runtime.name !== 'containerd') return undefined
  const outcome = `The container starts without the devices ${devices.join(', ')}, because containerd ${runtime.version}`
  if (/^v?1\.[0-6]\./.test(runtime.version)) return `${outcome} does not support CDI. Upgrade to containerd 1.7 or later.`
  // This is the default of containerd 1.7.
  const config = (await cri.verboseConfig().catch(() => undefined)) as { readonly enableCDI?: boolean } | undefined
  return config?.enableCDI === false ? `${outcome} has CDI turned off. Set enable_cdi = true in its configuration.` : undefined
}
