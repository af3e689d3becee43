/**
 * `make suite NAME=upstream-e2e`: runs the end-to-end tests that Kubernetes runs on kind for each pull request, except for those of the
 * `conformance` suite. It keeps the results, so the next run of the same build continues with the tests that have no result or have failed.
 * docs/internals/test-suites.md describes the variables.
 */
import { readFileSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { openCluster } from '../conformance/cluster.js'
import { buildAllImages, programsOfExtraImages } from '../conformance/extra-images.js'
import { readImageNames } from '../conformance/image-names.js'
import type { TestResult } from '../conformance/report.js'
import { buildSuite, listTests, runMain, runSuite } from '../conformance/suite.js'
import { packageDir, quorate } from '../../support/hosts/control-plane.js'
import { reportedVersion } from '../../support/hosts/packages.js'
import { mustRun } from '../../support/hosts/shell.js'
import { ledger } from './ledger.js'
import { resultsInLog } from './log.js'
import { readResults, saveResults } from './results.js'
import { patternsOf, selectTests } from './selection.js'
import { isSettled, summary } from './standing.js'

/** The filter of the job pull-kubernetes-e2e-kind, in config/jobs/kubernetes/sig-testing/ of kubernetes/test-infra. */
const labelsOfKind = 'Feature: isEmpty && !Slow && !Serial && !Disruptive && !Flaky'
const labels = `${labelsOfKind} && !Conformance`
const directory = join(packageDir, '.upstream', 'e2e')
const resultsFile = join(directory, 'results.json')

async function runTests(names: readonly string[], signal: AbortSignal): Promise<TestResult[]> {
  const images = await buildAllImages()
  console.log('Starting three hosts')
  const cluster = await openCluster(images, signal)
  try {
    // Like kind, the cluster has a default StorageClass. Without one, some tests skip themselves.
    const busybox = (await readImageNames())('BusyBox')
    await cluster.apply(await mustRun(quorate('host-path-provisioner', '--print-manifests', `--helper-image=${busybox}`)))
    const procs = Number(process.env['PROCS'] || 8)
    const { logFile } = await runSuite(cluster, { directory, labels, focus: patternsOf(names), procs, signal })
    const results = resultsInLog(readFileSync(logFile, 'utf8'))
    if (results.length === 0) throw new Error(`no test finished. See ${logFile} for the reason.`)
    return results
  } finally {
    await cluster.close()
  }
}

runMain(async (signal) => {
  buildSuite(programsOfExtraImages)
  const selected = selectTests(await listTests(directory, labels), { sigs: process.env['SIGS'], focus: process.env['FOCUS'] })
  if (process.env['FRESH'] === '1') rmSync(resultsFile, { force: true })
  // The version ends with the build ID. It comes from dist/, which the hosts run, because the sources may have changed since the build.
  const build = await reportedVersion(packageDir)
  const results = readResults(resultsFile, build)
  const open = () => selected.filter((name) => !isSettled(name, results, ledger))
  console.log(`${open().length} of the ${selected.length} selected tests have yet to pass on ${build}.`)
  if (open().length > 0) {
    for (const result of await runTests(open(), signal)) results.set(result.name, result)
    if ((await reportedVersion(packageDir)) !== build)
      throw new Error('the results do not count, because another build replaced dist/ during the run. Run the suite again.')
    saveResults(resultsFile, build, results)
  }
  console.log(summary(selected, results, ledger))
  console.log('These counts leave out the conformance tests. To run them, use `make suite NAME=conformance`.')
  return open().length === 0
})
