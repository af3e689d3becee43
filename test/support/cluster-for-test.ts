import { mkdtempSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { onTestFinished } from 'vitest'
import { clusterIn, type TestCluster } from './cluster.js'

const removalTimeoutMs = 300_000

/** Returns a handle for a cluster that the running test creates itself. The cluster and its home are removed when the test ends. */
export function clusterForTest(name: string): TestCluster {
  const cluster = clusterIn(mkdtempSync(join(tmpdir(), `quorate-${name}-`)), name)
  onTestFinished(() => cluster.remove(), removalTimeoutMs)
  return cluster
}
