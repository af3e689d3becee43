/** Checks etcd's additional flags with the etcd that is installed on this host, because the flags differ between its versions. */
import { spawnSync } from '../../base/node/child-process.js'
import { scaled } from '../../base/timeout-scale.js'
import { etcdEnvironment } from '../../base/etcd-environment.js'
import type { Arg } from './types.js'

/** The exit code of Go's flag parser. */
const usageExitCode = 2
const timeoutMs = 10_000

/** Returns etcd's error for each flag that it cannot parse, or undefined if etcd cannot be run. */
export function etcdArgErrors(args: readonly Arg[], program = 'etcd'): string[] | undefined {
  const errors: string[] = []
  const env = { ...process.env, ...etcdEnvironment() }
  for (const { name, value } of args) {
    // With --version as the last flag, etcd exits after it has parsed the flags, and never starts.
    const { error, status, stderr } = spawnSync(program, [`--${name}=${value}`, '--version'], {
      env,
      encoding: 'utf8',
      timeout: scaled(timeoutMs),
    })
    if (error) return undefined
    if (status === usageExitCode)
      errors.push(`the etcd on this host rejects --${name}: ${stderr.split('\n')[0]}. Run "etcd --help" to list its flags.`)
  }
  return errors
}
