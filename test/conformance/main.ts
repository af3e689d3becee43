/**
 * `make conformance`: runs the Kubernetes conformance tests against Quorate on namespace hosts. FOCUS is a regular expression for test
 * names, and PROCS sets the parallelism. Only the log and the report in .conformance remain afterward.
 */
import { mkdirSync } from 'node:fs'
import { join } from 'node:path'
import { messageOf } from '../../src/base/errors.js'
import { packageDir } from '../hosts/control-plane.js'
import { missingForHosts } from '../hosts/hosts.js'
import { buildBinaries } from '../upstream/binaries.js'
import { openCluster } from './cluster.js'
import { programsOfImages, testImages } from './images.js'
import { summary } from './report.js'
import { runSuite } from './suite.js'

async function main(focus: string, procs: number): Promise<boolean> {
  const missing = missingForHosts('go', ...programsOfImages)
  if (missing)
    throw new Error(
      `the conformance tests cannot run because this machine ${missing}. Run "make packages" to install the Debian packages that they need.`,
    )
  const stop = new AbortController()
  for (const signal of ['SIGINT', 'SIGTERM'] as const) process.once(signal, () => stop.abort())
  const directory = join(packageDir, '.conformance')
  mkdirSync(directory, { recursive: true })
  buildBinaries(['ginkgo', 'agnhost', 'nnp', 'etcd', 'sample-apiserver', 'kubectl', 'e2e.test'])
  console.log('Starting three hosts')
  const cluster = await openCluster(await testImages(), stop.signal)
  try {
    const results = await runSuite(cluster, { directory, focus, procs })
    if (results.length === 0) throw new Error(`no conformance test has a name that matches ${focus}`)
    console.log(summary(results))
    return results.every(({ passed }) => passed)
  } finally {
    await cluster.close()
  }
}

main(process.env['FOCUS'] || '.', Number(process.env['PROCS'] || 4)).then(
  (passed) => (process.exitCode = passed ? 0 : 1),
  (error: unknown) => {
    console.error(messageOf(error))
    process.exitCode = 1
  },
)
