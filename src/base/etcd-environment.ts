/**
 * Returns the variables that the etcd binary needs. On arm64, the etcd project's builds of 3.4 exit without this one, even for --version.
 * Later versions do not need it, but the version is unknown until etcd has run.
 */
export function etcdEnvironment(): Record<string, string> {
  return process.arch === 'arm64' ? { ETCD_UNSUPPORTED_ARCH: 'arm64' } : {}
}
