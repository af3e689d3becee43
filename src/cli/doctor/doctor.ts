import { type Command, Option } from 'commander'
import { table } from '../../base/table.js'
import { withExamples } from '../../component-base/help-examples.js'
import type { Diagnosis } from '../../doctor/verdict/diagnose.js'
import { checkSummaries, explain } from '../../doctor/explain.js'
import { examineFiles } from '../../doctor/files/examine-files.js'
import { resolveFrom } from '../from-flag.js'
import { localContext } from '../local/context.js'
import { outputOption } from '../local/output.js'
import { inOwnProcess } from '../own-process.js'
import { repeated } from '../repeated-flag.js'
import { type ExamineFlags, examineBundle, examineTarget } from './examine.js'
import { bundleAmong } from './own-bundle.js'
import { reportText } from './report.js'
import { withTargetOptions } from './target.js'
import { imageOption } from './test-access.js'

interface Flags extends ExamineFlags {
  readonly output?: 'json'
  readonly verbose?: true
  readonly list?: true
  readonly explain?: string
  readonly from?: readonly string[]
  readonly fromBundle?: string
}

export function addDoctor(program: Command): void {
  const command = withTargetOptions(program.command('doctor'))
    .summary('Find the root causes of failures in any Kubernetes cluster')
    .description('Find the root causes of failures in any Kubernetes cluster (read-only unless you pass --probe)')
    .option('-n, --namespace <name>', 'Namespace to check (default: all namespaces)')
    .option('--ssh <hosts>', 'Hosts to inspect over SSH, as [USER@]HOST (comma-separated or repeated)', repeated)
    .option('--complete', 'Read the logs of all pods and all custom resources in full, however large the cluster is')
    .option('--probe', 'Also test DNS, Services and the pod network with traffic from temporary pods')
    .addOption(imageOption())
    .addOption(
      new Option(
        '--read-secrets',
        'Also check the contents of the Secrets of failing pods, Ingresses and Helm releases. No secret value is printed or saved',
      ).conflicts(['bundle', 'fromBundle']),
    )
    .addOption(
      new Option(
        '--show-values',
        'Print the values of commands, variables, URLs and changed fields, except in Secrets. They can include passwords',
      ).conflicts('fromBundle'),
    )
    .addOption(new Option('--bundle <file>', 'File in which to save the redacted data of this run').conflicts('probe'))
    .addOption(
      new Option('--from-bundle <file>', 'Bundle to diagnose instead of a cluster').conflicts([
        'kubeconfig',
        'context',
        'cluster',
        'namespace',
        'ssh',
        'bundle',
        'probe',
        'complete',
      ]),
    )
    .addOption(
      new Option(
        '--from <source>',
        'File, directory or archive of exported objects or logs, or - for standard input (can be repeated), or else a kubeconfig context',
      )
        .argParser(repeated)
        .conflicts(['context', 'cluster', 'fromBundle']),
    )
    .option('--verbose', 'List everything that was not checked, with the reasons')
    .option('--list', 'List the available checks and exit')
    .addOption(new Option('--explain <check>', 'ID of a check to describe instead of running the checks').conflicts('list'))
    .addOption(outputOption())
    .action(async (given: Flags) => {
      if (given.list) return printChecks(given)
      if (given.explain !== undefined) return printExplanation(given.explain, given)
      const flags = await resolveFrom(localContext(), given, { clusterFlags: ['kubeconfig', 'ssh', 'bundle', 'probe', 'image'] })
      const fromBundle = flags.fromBundle ?? bundleAmong(flags.from ?? [], flags)
      const { name, diagnosis } = await examine(flags, fromBundle)
      const options = { isFromFiles: flags.from !== undefined && fromBundle === undefined, isVerbose: flags.verbose, isProbed: flags.probe }
      console.log(flags.output === 'json' ? JSON.stringify(diagnosis) : reportText(diagnosis, name, options))
      if (diagnosis.verdict !== 'healthy') process.exitCode = 1
    })
  command.addHelpText(
    'after',
    '\nExit codes: 0 if no failure is found (risks do not count), 1 if a failure is\nfound or the result is inconclusive because essential checks could not run or\nan error is too recent, 2 for invalid usage.',
  )
  withExamples(command, [
    ['quorate doctor', 'Check the cluster of the current kubectl context'],
    ['quorate doctor -n shop', 'Check one namespace'],
    ['quorate doctor --ssh admin@worker-1', 'Also inspect the kubelet and files of a node'],
    ['quorate doctor --probe', 'Also send real traffic between temporary pods'],
    ['quorate doctor --context prod -o json', 'Check another context and print the result as JSON'],
    ['quorate doctor --explain crash-loop', 'Describe a check and how to perform it by hand'],
    ['quorate doctor --bundle prod.json', 'Also save the data for a later diagnosis'],
    ['quorate doctor --from-bundle prod.json', 'Diagnose the saved data without the cluster'],
    ['quorate doctor --from dump', 'Diagnose the output of kubectl cluster-info dump'],
    ['quorate doctor --from kubelet.log', "Diagnose a journal, a container's log or kubeadm's output"],
  ])
}

async function examine(flags: Flags, fromBundle: string | undefined): ReturnType<typeof examineTarget> {
  const { from } = flags
  if (fromBundle !== undefined) return examineSaved([fromBundle], () => examineBundle(fromBundle), 'where the bundle was collected')
  if (from !== undefined) return examineSaved(from, () => examineFiles(from, flags), 'against the cluster that was exported')
  return examineTarget(localContext(), flags)
}

async function examineSaved(
  paths: readonly string[],
  work: () => Promise<{ name: string; diagnosis: Diagnosis; nowMs?: number }>,
  place: string,
): ReturnType<typeof examineTarget> {
  const { nowMs, ...result } = await inOwnProcess(paths, work)
  if (nowMs !== undefined) console.error(`This is the state at ${new Date(nowMs).toISOString()}. Run the commands ${place}.`)
  return result
}

function printChecks({ output }: Flags): void {
  if (output === 'json') console.log(JSON.stringify(checkSummaries))
  else console.log(table([['CHECK', 'AREA', 'DETECTS'], ...checkSummaries.map(({ id, area, title }) => [id, area, title])]))
}

function printExplanation(id: string, { output }: Flags): void {
  const explanation = explain(id)
  if (output === 'json') return console.log(JSON.stringify(explanation))
  const { area, title, reads, manually, commands } = explanation
  const lines = [`${id} (${area})`, '', `Detects:  ${title}`, `Reads:    ${reads}`, `By hand:  ${manually}`]
  console.log([...lines, ...commands.map((command) => `            ${command}`)].join('\n'))
}
