/** Returns the etcd binary that the user has selected, as a path or a name on the PATH. */
export function etcdProgram(env: Readonly<Record<string, string | undefined>> = process.env): string {
  return env.QUORATE_ETCD || 'etcd'
}

/**
 * Returns the variables that the etcd binary needs. On arm64, the etcd project's builds of 3.4 exit without this one, even for --version.
 * Later versions do not need it, but the version is unknown until etcd has run.
 */
export function etcdEnvironment(): Record<string, string> {
  return process.arch === 'arm64' ? { ETCD_UNSUPPORTED_ARCH: 'arm64' } : {}
}
