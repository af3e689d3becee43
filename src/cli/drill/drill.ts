import { type Command, Option } from 'commander'
import { QuorateError } from '../../base/errors.js'
import { realRandom, seededRandom } from '../../base/random.js'
import { withExamples } from '../../component-base/help-examples.js'
import { chooseDrill } from '../../drills/choose.js'
import { type Area, areas, type Domain, domains, type Drill, type Level } from '../../drills/drill.js'
import { drills } from '../../drills/drills.js'
import { requireNoExam } from '../../drills/exam/exam.js'
import { runsOnOf } from '../../drills/fit.js'
import { recordOf } from '../../drills/open-session.js'
import { randomDrill } from '../../drills/random/random-drill.js'
import { checkDrill, endDrill, nextHint, type DrillSession, runningDrill, startDrill } from '../../drills/session.js'
import { openCluster } from '../../local/clusters.js'
import { commandOn } from '../../local/context.js'
import { checkClusterName } from '../../local/home/cluster-state.js'
import { clusterOf } from '../local/cluster-option.js'
import { localContext } from '../local/context.js'
import { wholeNumber } from '../local/values.js'
import { type Flags, withDrillSession, subcommand } from './command.js'
import { addExam } from './exam.js'
import { assignmentOf, complaintText, doneText, listText, notYetText, solutionText, summaryOf } from './text.js'

interface ListFlags extends Flags {
  readonly domain?: Domain
}

interface StartFlags extends ListFlags {
  readonly area?: Area
  readonly level?: string
  readonly random?: true
  readonly seed?: number
}

export function addDrill(program: Command): void {
  const drill = program.command('drill').description('Practice troubleshooting and CKA tasks on a local cluster')
  drill.addHelpText(
    'after',
    '\nDrills change only local clusters created by `quorate up`, regardless of your\nkubeconfig. Use a cluster that you can afford to break.',
  )
  withExamples(drill, [
    ['quorate drill start', 'Start a random drill that you have not completed'],
    ['quorate drill hint', 'Show the next hint'],
    ['quorate drill check', 'Check whether the fault is fixed'],
  ])
  addListing(drill)
  addStart(drill)
  addHint(drill)
  addCheck(drill)
  addEnd(drill)
  addExam(drill)
}

const domainOption = (description: string) => new Option('--domain <domain>', description).choices(domains)

function addListing(parent: Command): void {
  const list = subcommand(parent, 'list', 'List the available drills (the default subcommand)', true).allowExcessArguments()
  list.addOption(domainOption('CKA domain whose drills to list'))
  list.action(({ cluster, output, domain }: ListFlags) => {
    // As the default subcommand, `list` also receives unknown commands such as `quorate drill cart`.
    if (list.args.length > 0) parent.error(`error: unknown command '${list.args[0]}'`)
    const context = localContext()
    const name = clusterOf(context, cluster)
    checkClusterName(name)
    const done = recordOf(context, name).done()
    const listed = drills.filter((drill) => (domain ?? drill.domain) === drill.domain)
    const rows = listed.map((drill) => ({ ...summaryOf(drill), runsOn: runsOnOf(drill), done: drill.id in done }))
    console.log(output === 'json' ? JSON.stringify(rows) : listText(listed, done))
  })
  withExamples(list, [
    ['quorate drill list', 'List the drills and show which ones you have completed'],
    ['quorate drill list -c practice -o json', 'Print the list for the cluster "practice" as JSON'],
  ])
}

function addStart(parent: Command): void {
  const start = subcommand(parent, 'start', 'Inject a fault and describe its symptom, or set up a task')
    .argument('[drill]', 'ID of the drill (default: a random drill that you have not completed)')
    .addOption(new Option('--area <area>', 'Area to choose the drill from').choices(areas))
    .addOption(domainOption('CKA domain to choose the drill from'))
    .addOption(new Option('--level <level>', 'Difficulty of the drill, from 1 (easy) to 3 (hard)').choices(['1', '2', '3']))
    .addOption(
      new Option('--random', 'Generate a fault by changing one field or object of a working application').conflicts([
        'area',
        'domain',
        'level',
      ]),
    )
    .option('--seed <number>', 'Seed that makes the random choice or the generated fault repeatable', wholeNumber)
    .action(async (id: string | undefined, flags: StartFlags) => {
      if (flags.random && id !== undefined)
        throw new QuorateError('BadUsage', `--random generates a fault, so it cannot start the drill ${JSON.stringify(id)}`, {
          remedy: 'Remove either --random or the ID. To repeat a generated fault, pass its seed with --seed.',
        })
      await outsideExam(flags, async (session, suffix) => {
        await startDrill(session, drillFor(id, flags, session))
        // A generated drill has its story only once its fault is injected.
        const { drill: chosen } = runningDrill(session)
        const { filesDirectory } = session.record
        return flags.output === 'json'
          ? JSON.stringify(assignmentOf(chosen, filesDirectory))
          : complaintText(chosen, filesDirectory, suffix)
      })
    })
  withExamples(start, [
    ['quorate drill start', 'Start a random drill that you have not completed'],
    ['quorate drill start cart', 'Start the drill "cart"'],
    ['quorate drill start --area network --level 2', 'Start a level 2 networking drill'],
    ['quorate drill start --random', 'Generate a new fault'],
    ['quorate drill start --random --seed 7', 'Generate the same fault each time'],
  ])
}

/** A seed that Quorate chooses is short enough to retype. */
const chosenSeedMax = 1_000_000

function drillFor(id: string | undefined, { area, domain, level, seed, random: isGenerated }: StartFlags, session: DrillSession): Drill {
  if (isGenerated) return randomDrill(seed ?? Math.floor(realRandom().next() * chosenSeedMax))
  const random = seed === undefined ? realRandom() : seededRandom(seed)
  const done = new Set(Object.keys(session.record.done()))
  return chooseDrill({ id, area, domain, level: level === undefined ? level : (Number(level) as Level) }, { ...session, done, random })
}

function addHint(parent: Command): void {
  const command = subcommand(parent, 'hint', 'Show the next hint for the running drill').action(({ cluster, output }: Flags) => {
    const context = localContext()
    const name = clusterOf(context, cluster)
    // This reports a cluster that does not exist.
    openCluster(context, name)
    const record = recordOf(context, name)
    requireNoExam(record)
    const hint = nextHint({ record })
    if (output === 'json') console.log(JSON.stringify({ hint: hint ?? null }))
    else console.log(hint ?? `There are no more hints. Run \`${commandOn(name, 'drill end')}\` to see the solution.`)
  })
  withExamples(command, [
    ['quorate drill hint', 'Show a hint; run it again for a more specific one'],
    ['quorate drill hint -c practice', 'Show a hint for the drill in the cluster "practice"'],
  ])
}

function addCheck(parent: Command): void {
  const check = subcommand(parent, 'check', 'Check whether the fault is fixed and, if it is, show the solution and clean up').action(
    (flags: Flags) =>
      outsideExam(flags, async (session, suffix) => {
        const { drill, faults, tookMs } = await checkDrill(session)
        const isFixed = faults.length === 0
        if (!isFixed) process.exitCode = 1
        if (flags.output === 'json')
          return JSON.stringify({ id: drill.id, mended: isFixed, faults, tookMs, ...(isFixed ? { solution: drill.solution } : {}) })
        return isFixed ? doneText(drill, tookMs) : notYetText(drill, faults, suffix)
      }),
  )
  check.addHelpText('after', '\nExit codes: 0 if the fault is fixed, 1 if it is not.')
  withExamples(check, [
    ['quorate drill check', 'Check your fix'],
    ['quorate drill check -o json', 'Print the result as JSON'],
  ])
}

function addEnd(parent: Command): void {
  const end = subcommand(parent, 'end', 'End the running drill without fixing it, undo its changes and show the solution').action(
    (flags: Flags) =>
      outsideExam(flags, async (session) => {
        const drill = await endDrill(session)
        if (flags.output === 'json') return JSON.stringify({ id: drill.id, solution: drill.solution })
        return `Ended drill ${drill.id} and undid its changes.\n\n${solutionText(drill)}`
      }),
  )
  withExamples(end, [
    ['quorate drill end', 'End the drill and show the solution'],
    ['quorate drill end -c practice', 'End the drill in the cluster "practice"'],
  ])
}

/** Runs a command for a single drill, which an exam forbids. */
function outsideExam(flags: Flags, act: (session: DrillSession, suffix: string) => Promise<string>): Promise<void> {
  return withDrillSession(flags, (session, suffix) => {
    requireNoExam(session.record)
    return act(session, suffix)
  })
}
