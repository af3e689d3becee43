import { resolve } from 'node:path'
import { writeYaml } from '../../api/codec/yaml/write-yaml.js'
import { counted } from '../../base/counted.js'
import { QuorateError } from '../../base/errors.js'
import { checkDefaultOutput } from '../../base/node/default-output.js'
import { writeFileAtomically } from '../../base/node/files.js'
import { realClock } from '../../base/real-clock.js'
import { sh, shellWord } from '../../base/shell-word.js'
import { escapeLine } from '../../base/terminal-text.js'
import { type Exploration, explore, faultText, planOf } from '../../explore/explore.js'
import { readScenario } from '../../explore/scenario.js'
import { terminalProgress } from '../local/progress.js'

export interface ExploreFlags {
  readonly quiet: number
  readonly patience: number
  readonly all?: true
  readonly plan: string
  readonly output?: 'json'
}

const linesMax = 10

export async function runExplore(file: string, command: readonly string[], flags: ExploreFlags, isDefaultPlan: boolean): Promise<void> {
  const scenario = readScenario(file)
  if (!scenario.fault && resolve(flags.plan) === resolve(file))
    throw new QuorateError('BadUsage', `a failing plan would overwrite the scenario ${file}`, {
      remedy: 'Specify another file with --plan.',
    })
  if (!scenario.fault && isDefaultPlan)
    checkDefaultOutput(flags.plan, () => readScenario(flags.plan).fault !== undefined, 'Specify the file to write with --plan.')
  if (flags.quiet <= 0)
    throw new QuorateError('BadUsage', '--quiet must be greater than zero', { remedy: 'Specify a duration such as 500ms.' })
  // The operator is in a process group of its own, so it gets no signal from the terminal. The exit handlers end it.
  for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP']) process.once(signal, () => process.exit(130))
  const progress = terminalProgress(realClock(), process.stderr)
  const settings = { command, quietMs: flags.quiet, recoveryTimeoutMs: flags.patience, triesAll: flags.all === true }
  const exploration = await explore(scenario, { ...settings, onProgress: (text) => progress.done(text) })
  const { plans, verdict } = exploration
  const failures = plans.filter(({ differences }) => differences.length > 0)
  const [smallest] = failures.toSorted(
    (a, b) => Number(a.outcome === 'flaky') - Number(b.outcome === 'flaky') || (a.failedStep ?? 0) - (b.failedStep ?? 0),
  )
  const planFile = smallest && !scenario.fault ? flags.plan : undefined
  if (smallest && planFile) writeFileAtomically(planFile, writeYaml(planOf(scenario, smallest)))
  if (verdict !== 'passed') process.exitCode = 1
  if (flags.output === 'json') return console.log(JSON.stringify({ ...exploration, planFile }))
  const replay =
    planFile && `To replay the smallest failing plan, run:\n  ${sh`quorate explore ${planFile}`} -- ${command.map(shellWord).join(' ')}`
  console.log([...paragraphsOf(exploration), ...(replay ? [replay] : [])].join('\n\n'))
}

function paragraphsOf({ verdict, writes, plans, notCompared }: Exploration): string[] {
  const count = (wanted: string): number => plans.filter(({ outcome }) => outcome === wanted).length
  const failures = plans.filter(({ differences }) => differences.length > 0)
  const unreached = count('not-reached') > 0 ? ` ${counted(count('not-reached'), 'plan')} did not reach the write to interrupt.` : ''
  const summaries = {
    passed: `The operator recovered from ${count('passed')} of ${counted(plans.length, 'plan')}, for ${counted(writes, 'write')}.${unreached}`,
    failed: `${failures.length} of ${counted(plans.length, 'plan')} failed.${unreached}`,
    inconclusive: `The result is inconclusive, because ${writes === 0 ? 'the operator wrote nothing' : 'no fault could be injected'}. Check that the steps make it act.`,
  }
  return [
    ...failures.map(({ fault, failedStep, outcome, differences }) =>
      list(`If ${faultText(fault)}, the cluster ${outcome === 'flaky' ? 'sometimes ' : ''}differs after step ${failedStep}:`, differences),
    ),
    ...(notCompared.length > 0 ? [list('These parts differ even without a fault, so they were not compared:', notCompared)] : []),
    summaries[verdict],
  ]
}

function list(title: string, lines: readonly string[]): string {
  const more = lines.length > linesMax ? [`and ${lines.length - linesMax} more`] : []
  return [title, ...[...lines.slice(0, linesMax), ...more].map((line) => `  ${line}`)].map(escapeLine).join('\n')
}
