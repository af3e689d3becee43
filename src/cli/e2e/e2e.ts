import { writeFileSync } from 'node:fs'
import type { Command } from 'commander'
import { messageOf, QuorateError } from '../../base/errors.js'
import { escapeLine } from '../../base/terminal-text.js'
import type { ContextAccess } from '../../client/kubeconfig/read-kubeconfig.js'
import { withExamples } from '../../component-base/help-examples.js'
import type { Diagnosis } from '../../doctor/verdict/diagnose.js'
import type { Disruption } from '../../e2e/disruption.js'
import { type E2eReport, runE2e } from '../../e2e/e2e.js'
import { junitXml } from '../../e2e/junit.js'
import { openCluster } from '../../local/clusters.js'
import { kindApiUrl } from '../../local/config/kind/context-entries.js'
import type { LocalContext } from '../../local/context.js'
import { apiUrl } from '../../local/home/cluster-state.js'
import { examineTarget } from '../doctor/examine.js'
import { reportText } from '../doctor/report.js'
import { accessOf, type TargetFlags, withTargetOptions, clientOf, localClusterOf } from '../doctor/target.js'
import { imageOption, withTestAccess } from '../doctor/test-access.js'
import { localContext } from '../local/context.js'
import { outputOption } from '../local/output.js'
import { terminalProgress } from '../local/progress.js'
import { resultsText } from './report.js'

interface Flags extends TargetFlags {
  readonly image?: string
  readonly junit?: string
  readonly disruptive?: true
  readonly output?: 'json'
}

export function addE2e(program: Command): void {
  const command = withTargetOptions(program.command('e2e'))
    .description('Test any Kubernetes cluster end to end, in a temporary namespace')
    .addOption(imageOption())
    .option('--junit <file>', 'Path of a file to which the results are also written as JUnit XML')
    .option('--disruptive', 'Also kill each control plane node in turn and measure the outage (only for clusters of `quorate up`)')
    .addOption(outputOption())
    .action(run)
  command.addHelpText(
    'after',
    '\nExit codes: 0 if no check fails, 1 if a check fails or no pod could be tested,\n2 for invalid usage, 130 if interrupted.',
  )
  withExamples(command, [
    ['quorate e2e', 'Test the cluster of the current kubectl context'],
    ['quorate e2e --image registry.example.com/busybox:1.36 --junit e2e.xml', 'Test an air-gapped cluster in CI'],
    ['quorate e2e -c dev --disruptive', 'Measure the outage when the local cluster "dev" loses a control plane node'],
  ])
}

async function run(flags: Flags): Promise<void> {
  const context = localContext()
  const access = await accessOf(context, flags)
  const report = await test(context, access, flags)
  const { diagnosis, diagnosisError } = report
  const explanation = diagnosis ? reportText(diagnosis, access.name) : diagnosisError && `The doctor failed: ${escapeLine(diagnosisError)}`
  if (flags.output === 'json') console.log(JSON.stringify(report))
  else console.log(resultsText(report, access.name) + (explanation ? `\n\nThe doctor's diagnosis:\n\n${explanation}` : ''))
  if (flags.junit !== undefined) writeJunit(flags.junit, junitXml(report, access.name, explanation ?? ''))
  if (report.verdict !== 'passed') process.exitCode = 1
}

async function test(context: LocalContext, access: ContextAccess, flags: Flags): Promise<E2eReport<Diagnosis>> {
  const disruption = flags.disruptive && disruptionOf(context, access)
  // This reports a bad path before the test, and keeps CI from reading the results of an earlier run.
  if (flags.junit !== undefined) writeJunit(flags.junit, '')
  const progress = terminalProgress(context.clock, process.stderr)
  return withTestAccess(context, access, flags.image, (testAccess) =>
    runE2e({
      ...testAccess,
      disruption,
      onResult({ status, area, id, message }) {
        progress.done(`${area}/${id} ${status}${status === 'failed' ? `: ${message}` : ''}`)
        progress.working('testing')
      },
      async diagnose() {
        progress.working('running the doctor')
        const { cluster, kubeconfig, context: chosen } = flags
        return (await examineTarget(context, { cluster, kubeconfig, context: chosen })).diagnosis
      },
    }).finally(() => progress.end()),
  )
}

function writeJunit(path: string, text: string): void {
  try {
    writeFileSync(path, text)
  } catch (error) {
    throw new QuorateError('FileUnwritable', `cannot write ${path}: ${messageOf(error)}`, {
      remedy: 'Pass --junit with a file in a writable directory.',
      cause: error,
    })
  }
}

function disruptionOf(context: LocalContext, access: ContextAccess): Disruption {
  const name = localClusterOf(context, access)
  const cluster = name === undefined ? undefined : openCluster(context, name)
  // The context of another cluster can have the same name.
  if (!cluster || ![apiUrl(cluster.state), kindApiUrl(cluster.state)].includes(access.server))
    throw new QuorateError('BadUsage', `--disruptive needs a cluster that \`quorate up\` created, but context ${access.name} is not one`, {
      remedy: 'Select a local cluster with --cluster, or omit --disruptive.',
    })
  return { cluster, connect: () => clientOf(context, access, 'quorate-e2e') }
}
