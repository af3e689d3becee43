/** Returns a warning if the runtime is known to ignore the CDI devices of a container (KEP-4009). CRI has no way to query that. */
export function cdiWarning(runtime: { readonly name: string; readonly version: string }, devices: readonly string[]): string | undefined {
  if (devices.length === 0 || runtime.name !== 'containerd' || !/^v?1\.[0-6]\./.test(runtime.version)) return undefined
  return `The container starts without the devices ${devices.join(', ')}, because containerd ${runtime.version} does not support CDI. Upgrade to containerd 1.7 or later.`
}
