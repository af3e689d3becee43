/** Creates local clusters of the upstream distribution for tests. */
import { readdirSync, readFileSync } from 'node:fs'
import { type TestCluster, type TestUser, upClusterAs } from '../../support/cluster.js'
import { servedMinor, upstreamEnvironment } from './releases.js'

export const soon = { timeout: 180_000, interval: 1_000 }
/** The release of the tests that need only one. */
export const defaultMinor = process.env.KUBERNETES_MINOR ?? servedMinor

const currentUser: TestUser = { prefix: [], owner: process.getuid?.() ?? 0 }

export function upUpstream(minor: string, name: string, flags: readonly string[], user: TestUser = currentUser): Promise<TestCluster> {
  const variables = Object.entries(upstreamEnvironment(minor)).map(([key, value]) => `${key}=${value}`)
  return upClusterAs({ ...user, prefix: [...user.prefix, 'env', ...variables] }, name, ...flags)
}

/** Returns the command lines of this machine that contain a path. */
export function processesUnder(path: string): string[] {
  const commandOf = (pid: string): string => {
    try {
      return readFileSync(`/proc/${pid}/cmdline`, 'utf8').replaceAll('\0', ' ')
    } catch {
      return ''
    }
  }
  return readdirSync('/proc')
    .filter((entry) => /^\d+$/.test(entry))
    .map(commandOf)
    .filter((command) => command.includes(path))
}
