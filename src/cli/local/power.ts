import type { Command } from 'commander'
import { operationsFor, type PowerVerb } from '../../local/operations.js'
import { clusterOf, clusterOption, withExamples } from './cluster-option.js'
import { localContext } from './context.js'
import { outputOption } from './output.js'

interface TargetCommand {
  readonly description: string
  /** The help text of the target argument. */
  readonly targets: string
}

const nodeOrProcess = 'Node (cp-1, worker-2) or process (store, lb, fleet)'
const processesNote = `
The process "store" is the embedded store, "lb" is the API load balancer, and
"fleet" runs all simulated workers. With --runtime hosts, the only process is
"gateway", which connects the hosts with this machine. \`quorate status\` lists
the processes.`

function addTargetCommand(program: Command, name: PowerVerb, { description, targets }: TargetCommand): Command {
  return program
    .command(name)
    .description(description)
    .argument('<target>', targets)
    .addHelpText('after', processesNote)
    .addOption(clusterOption())
    .addOption(outputOption())
    .action(async (target: string, { cluster, output }: { cluster?: string; output?: 'json' }) => {
      const context = localContext()
      const of = clusterOf(context, cluster)
      const text = await operationsFor(context, of)[name](context, of, target)
      console.log(output === 'json' ? JSON.stringify({ cluster: of, target, message: text }) : text)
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
