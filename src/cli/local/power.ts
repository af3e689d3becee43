import type { Command } from 'commander'
import { QuorateError } from '../../base/errors.js'
import { withExamples } from '../../component-base/help-examples.js'
import type { PowerVerb } from '../../local/cluster.js'
import { openCluster } from '../../local/clusters.js'
import { commandOn } from '../../local/context.js'
import { announceCluster } from './announce-cluster.js'
import { clusterOption } from './cluster-option.js'
import { localContext } from './context.js'
import { outputOption } from './output.js'
import { powerZone } from './zone-power.js'

interface TargetCommand {
  readonly description: string
  /** The help text of the target argument. */
  readonly targets: string
}

interface TargetFlags {
  readonly cluster?: string
  readonly zone?: string
  readonly output?: 'json'
}

const nodeOrProcess = 'Node (cp-1, worker-2) or process (store, lb, fleet)'
const processesNote = `
The process "store" is the embedded store, "lb" is the API load balancer, and
"fleet" runs all simulated workers. In a lab, the only process is "gateway",
which connects the hosts with this machine. \`quorate status\` lists
the processes.`

function addTargetCommand(program: Command, name: PowerVerb, { description, targets }: TargetCommand): Command {
  return program
    .command(name)
    .description(description)
    .argument('[target]', targets)
    .option('--zone <name>', 'Act on all nodes of this zone instead of one target')
    .addHelpText('after', processesNote)
    .addOption(clusterOption())
    .addOption(outputOption())
    .action((target: string | undefined, flags: TargetFlags) => runTargetCommand(name, target, flags))
}

async function runTargetCommand(verb: PowerVerb, target: string | undefined, { cluster, zone, output }: TargetFlags): Promise<void> {
  if ((target === undefined) === (zone === undefined)) throw needsOneTarget(verb)
  const context = localContext()
  const of = announceCluster(context, { cluster, output })
  const print = (result: object, message: string): void =>
    console.log(output === 'json' ? JSON.stringify({ cluster: of, ...result, message }) : message)
  if (target !== undefined) return print({ target }, await openCluster(context, of)[verb](target))
  const { nodes, warning, isIncomplete } = await powerZone(context, of, verb, zone as string)
  const { done, undo } = zoneWords[verb]
  const next = undo ? ` Run \`${commandOn(of, `${undo} --zone ${zone}`)}\` to undo it.` : ''
  const summary =
    nodes.length > 0
      ? `${done} ${nodes.length > namesShown ? `${nodes.length} nodes` : nodes.join(', ')} in zone ${zone}.${next}`
      : `No node in zone ${zone} ${isIncomplete ? 'changed' : 'had to change'}.`
  print({ zone, nodes, warning }, warning ? `${summary} ${warning}` : summary)
  if (isIncomplete) process.exitCode = 1
}

const namesShown = 5
const zoneWords: Readonly<Record<PowerVerb, { readonly done: string; readonly undo?: PowerVerb }>> = {
  kill: { done: 'Killed', undo: 'start' },
  stop: { done: 'Stopped', undo: 'start' },
  start: { done: 'Started' },
  pause: { done: 'Paused', undo: 'resume' },
  resume: { done: 'Resumed' },
}

/** In minikube, `start` and `stop` act on the whole cluster. */
const wholeCluster: Partial<Record<PowerVerb, string>> = {
  start: ' To create or start a whole cluster, run `quorate up`.',
  stop: ' To stop a whole cluster, run `quorate down`.',
}

function needsOneTarget(verb: PowerVerb): QuorateError {
  return new QuorateError('BadUsage', `\`quorate ${verb}\` needs either a target or --zone`, {
    remedy: `Specify a node, as in \`quorate ${verb} cp-1\`.${wholeCluster[verb] ?? ''}`,
  })
}

export function addPower(program: Command): void {
  const kill = addTargetCommand(program, 'kill', {
    description: 'Kill a node, component or process to simulate a crash',
    targets: 'Node (cp-1, worker-2), component on a node (kube-scheduler/cp-1) or process (store, lb, fleet)',
  })
  withExamples(kill, [
    ['quorate kill cp-1', 'Simulate a power failure on cp-1, which stays down until you start it'],
    ['quorate kill kube-scheduler/cp-2', 'Crash the scheduler on cp-2, which the kubelet then restarts'],
    ['quorate kill worker-1', 'Make a simulated worker stop sending heartbeats'],
    ['quorate kill --zone zone-a', 'Lose every node of a zone'],
    ['quorate kill store -c dev', 'Kill the embedded store of the cluster "dev"'],
  ])
  const stop = addTargetCommand(program, 'stop', {
    description: 'Stop a node or process gracefully',
    targets: nodeOrProcess,
  })
  withExamples(stop, [['quorate stop cp-1', 'Stop cp-1 after it finishes its requests and releases its leases']])
  const start = addTargetCommand(program, 'start', {
    description: 'Start a node or process that was stopped or killed',
    targets: nodeOrProcess,
  })
  withExamples(start, [['quorate start cp-1', 'Start cp-1 again with its existing data']])
  const pause = addTargetCommand(program, 'pause', {
    description: 'Freeze a node or process to simulate a hang',
    targets: nodeOrProcess,
  })
  withExamples(pause, [
    ['quorate pause cp-1', 'Freeze cp-1, which keeps its connections open but stops responding'],
    ['quorate pause worker-1', 'Make a worker stop sending heartbeats without losing its pods'],
  ])
  const resume = addTargetCommand(program, 'resume', {
    description: 'Resume a node or process that was paused',
    targets: nodeOrProcess,
  })
  withExamples(resume, [['quorate resume cp-1', 'Let cp-1 continue from where it was paused']])
}
