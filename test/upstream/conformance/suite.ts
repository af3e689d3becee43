/** Runs Kubernetes' end-to-end suite with Ginkgo. It prints each test's outcome, and logs the full output. */
import { createWriteStream, existsSync, mkdirSync, readFileSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { createInterface } from 'node:readline'
import { finished } from 'node:stream/promises'
import { messageOf } from '../../../src/base/errors.js'
import { missingForHosts } from '../../support/hosts/hosts.js'
import { must } from '../../support/programs.js'
import { binaryPath, buildBinaries } from '../../support/kubernetes/binaries.js'
import type { SuiteCluster } from './cluster.js'
import { programsOfImages } from './images.js'
import { type GinkgoSuite, resultsOf, type TestResult } from './report.js'

export interface SuiteOptions {
  /** The directory for the logs and the report. */
  readonly directory: string
  /** The Ginkgo query that selects tests by their labels. */
  readonly labels: string
  /** Regular expressions for names. A test runs if one of them matches. */
  readonly focus: readonly string[]
  /** How many tests run at a time. Ginkgo runs the serial ones alone, after the others. */
  readonly procs: number
  /** Aborting the signal ends the run. The finished tests keep their results. */
  readonly signal: AbortSignal
}

/** Checks this machine, and builds the suite and the binaries of the conformance images. */
export function buildSuite(morePrograms: readonly string[] = []): void {
  const missing = missingForHosts('go', ...programsOfImages, ...morePrograms)
  if (missing)
    throw new Error(
      `the tests cannot run because this machine ${missing}. Run "make packages" to install the Debian packages that they need.`,
    )
  buildBinaries(['ginkgo', 'agnhost', 'nnp', 'etcd', 'sample-apiserver', 'kubectl', 'e2e.test'])
}

/** Returns the names of the tests with the labels. This needs no cluster. */
export async function listTests(directory: string, labels: string): Promise<string[]> {
  const report = join(directory, 'listed.json')
  mkdirSync(directory, { recursive: true })
  const flags = ['--ginkgo.dry-run', `--ginkgo.label-filter=${labels}`, `--ginkgo.json-report=${report}`]
  await must(binaryPath('e2e.test'), flags, { timeoutMs: 600_000 })
  const names = readReport(report).map(({ name }) => name)
  rmSync(report)
  return names.sort()
}

/** Returns the paths of the run's log and report. */
export async function runSuite(cluster: SuiteCluster, options: SuiteOptions): Promise<{ logFile: string; report: string }> {
  const { directory, labels, focus, procs, signal } = options
  const [report, logFile] = [join(directory, 'report.json'), join(directory, 'suite.log')]
  signal.throwIfAborted()
  mkdirSync(directory, { recursive: true })
  rmSync(report, { force: true })
  const choice = [`--procs=${procs}`, `--label-filter=${labels}`, ...focus.map((pattern) => `--focus=${pattern}`), '--timeout=24h']
  const output = ['--v', '--no-color', '--output-interceptor-mode=none', `--output-dir=${directory}`, '--json-report=report.json']
  const suite = [
    `--kubeconfig=${cluster.kubeconfig}`,
    '--provider=skeleton',
    '--num-nodes=2',
    '--disable-log-dump',
    `--kubectl-path=${binaryPath('kubectl')}`,
    // Without this flag, the suite waits until every node is schedulable.
    '--non-blocking-taints=node-role.kubernetes.io/control-plane',
  ]
  const ginkgo = cluster.spawn([binaryPath('ginkgo'), ...choice, ...output, binaryPath('e2e.test'), '--', ...suite])
  // The tests clean up after an interrupt, which must reach each of Ginkgo's processes.
  const interrupt = () => ginkgo.pid && process.kill(-ginkgo.pid, 'SIGINT')
  signal.addEventListener('abort', interrupt)
  const log = createWriteStream(logFile)
  ginkgo.stderr.pipe(log, { end: false })
  for await (const line of createInterface(ginkgo.stdout)) {
    log.write(`${line}\n`)
    // Print only the name and the outcome of each test. Its other output is indented.
    if (/^(• |\[sig-)/.test(line)) console.log(line)
  }
  signal.removeEventListener('abort', interrupt)
  await finished(log.end())
  await cluster.saveLogs(join(directory, 'logs'))
  return { logFile, report }
}

/** Returns no results if the report is missing, which happens when a test process crashes. */
export function readReport(path: string): TestResult[] {
  if (!existsSync(path)) return []
  return resultsOf(JSON.parse(readFileSync(path, 'utf8')) as GinkgoSuite[])
}

/** Runs the main function of a suite with a signal for Ctrl-C. The exit code is 0 only if the function returns true. */
export function runMain(main: (signal: AbortSignal) => Promise<boolean>): void {
  const stop = new AbortController()
  for (const signal of ['SIGINT', 'SIGTERM'] as const) process.once(signal, () => stop.abort())
  main(stop.signal).then(
    (passed) => (process.exitCode = passed && !stop.signal.aborted ? 0 : 1),
    (error: unknown) => {
      console.error(messageOf(error))
      process.exitCode = 1
    },
  )
}
