/** Runs the suite with Ginkgo. It prints each test's outcome, logs the full output and reads the results from the report. */
import { createWriteStream, existsSync, readFileSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { createInterface } from 'node:readline'
import { binaryPath } from '../upstream/binaries.js'
import type { ConformanceCluster } from './cluster.js'
import { type GinkgoSuite, resultsOf, type TestResult } from './report.js'

export interface SuiteOptions {
  /** Where the log and the report go. */
  readonly directory: string
  /** A regular expression for names. */
  readonly focus: string
  /** How many tests run at a time. Ginkgo runs the serial ones alone, after the others. */
  readonly procs: number
}

export async function runSuite(cluster: ConformanceCluster, { directory, focus, procs }: SuiteOptions): Promise<TestResult[]> {
  const [report, logFile] = [join(directory, 'report.json'), join(directory, 'suite.log')]
  rmSync(report, { force: true })
  const choice = [`--procs=${procs}`, '--label-filter=Conformance', `--focus=${focus}`, '--timeout=24h']
  const output = ['--v', '--no-color', '--output-interceptor-mode=none', `--output-dir=${directory}`, '--json-report=report.json']
  const suite = [
    `--kubeconfig=${cluster.kubeconfig}`,
    '--provider=skeleton',
    '--disable-log-dump',
    `--kubectl-path=${binaryPath('kubectl')}`,
  ]
  // Without this flag, the suite waits until every node is schedulable.
  const taints = '--non-blocking-taints=node-role.kubernetes.io/control-plane'
  const ginkgo = cluster.spawn([binaryPath('ginkgo'), ...choice, ...output, binaryPath('e2e.test'), '--', ...suite, taints])
  const log = createWriteStream(logFile)
  ginkgo.stderr.pipe(log, { end: false })
  for await (const line of createInterface(ginkgo.stdout)) {
    log.write(`${line}\n`)
    // Print only the name and the outcome of each test. Its other output is indented.
    if (/^(• |\[sig-)/.test(line)) console.log(line)
  }
  log.end()
  if (!existsSync(report)) throw new Error(`the tests did not finish. See ${logFile} for the reason.`)
  return resultsOf(JSON.parse(readFileSync(report, 'utf8')) as GinkgoSuite[])
}
