/** `quorate kill`, `stop`, `start`, `pause` and `resume` for a lab. Each function returns a sentence that reports the outcome. */
import { QuorateError } from '../../../base/errors.js'
import { scaled } from '../../../base/timeout-scale.js'
import { containerState } from '../../../kubelet/runtimes/cri/api/types.js'
import { type LocalContext, withClusterLock } from '../../context.js'
import { killed, killedPod, notRunning, paused, resumedByStart } from '../power-outcomes.js'
import { bootHosts } from './boot.js'
import { killHostedComponent } from './compact-node.js'
import { newestContainer, withRuntime } from './containers.js'
import { assertNoneFenced } from './fenced.js'
import { type Lab, openLab } from './lab.js'
import { completeGateway, startNetwork, stopGateway } from './network.js'
import { rejoinPending } from './recover.js'
import { type LabTarget, parseLabTarget } from './targets.js'

type Component = Extract<LabTarget, { readonly name: string }>
type TargetAction = (context: LocalContext, cluster: string, target: string) => Promise<string>

const runtimeTimeoutMs = 30_000

function onTarget(act: (lab: Lab, target: LabTarget, text: string) => Promise<string>): TargetAction {
  return (context, cluster, text) =>
    withClusterLock(context, cluster, () => {
      const lab = openLab(context, cluster)
      return act(lab, parseLabTarget(lab.state, text), text)
    })
}

export const killTarget: TargetAction = onTarget(async (lab, target, text) => {
  if (target.kind === 'gateway') {
    if (!(await stopGateway(lab))) throw notRunning(lab.state.name, text)
  } else if (target.kind === 'host') {
    const host = lab.host(target.node)
    if ((await host.power()) === 'off') throw notRunning(lab.state.name, text)
    await host.turnOff('kill')
  } else return target.kind === 'service' ? killService(lab, target) : killContainer(lab, target)
  return killed(lab.state.name, text)
})

export const stopTarget: TargetAction = onTarget(async (lab, target, text) => {
  if (target.kind === 'container') throw managedByKubelet(lab, target)
  if (target.kind === 'service') await systemctl(lab, target, 'stop')
  else if (target.kind === 'gateway') {
    if (!(await stopGateway(lab))) return `${text} is already stopped.`
  } else {
    const host = lab.host(target.node)
    if ((await host.power()) === 'off') return `${text} is already stopped.`
    await host.turnOff('stop')
  }
  return `Stopped ${text}.${hostedNote(lab, target)}`
})

export const startTarget: TargetAction = onTarget(async (lab, target, text) => {
  if (target.kind === 'container') throw managedByKubelet(lab, target)
  const notes: string[] = []
  if (target.kind === 'service') await systemctl(lab, target, 'start')
  else if (target.kind === 'gateway') {
    const hasStarted = await startNetwork(lab)
    await completeGateway(lab)
    if (!hasStarted) return `${text} is already running.`
  } else {
    const host = lab.host(target.node)
    const power = await host.power()
    const progress = { working: () => undefined, done: (note: string) => notes.push(note) }
    if (power === 'on') {
      await rejoinPending(lab, progress)
      await assertNoneFenced(lab)
      return [...notes, `${text} is already running.`].join('\n')
    }
    await lab.driver.recover?.([lab.entry(host.name)], { progress, signal: new AbortController().signal })
    // A lab that is down has no network, but a gateway that the user stopped stays stopped.
    if (!(await lab.driver.hasNetwork())) await startNetwork(lab)
    await bootHosts(lab, [host])
    await rejoinPending(lab, progress)
    await assertNoneFenced(lab)
    if (power === 'paused') return [...notes, resumedByStart(text)].join('\n')
  }
  return [...notes, `Started ${text}.`].join('\n')
})

export const pauseTarget: TargetAction = onTarget(async (lab, target, text) => {
  const host = lab.host(nodeToPause(lab, target, text))
  const power = await host.power()
  if (power === 'off') throw notRunning(lab.state.name, text)
  if (power === 'paused') return `${text} is already paused.`
  await host.pause()
  return paused(lab.state.name, text)
})

export const resumeTarget: TargetAction = onTarget(async (lab, target, text) => {
  const host = lab.host(nodeToPause(lab, target, text))
  const power = await host.power()
  if (power === 'off') throw notRunning(lab.state.name, text)
  if (power === 'on') return `${text} is not paused.`
  await host.resume()
  return `Resumed ${text}.`
})

function nodeToPause(lab: Lab, target: LabTarget, text: string): string {
  if (target.kind === 'host') return target.node
  throw new QuorateError('BadUsage', `cannot pause or resume ${text}: the target must be a node`, {
    remedy: `Specify one of these nodes: ${lab.state.hosts.map(({ name }) => name).join(', ')}.`,
  })
}

async function systemctl(lab: Lab, { node, name }: Omit<Component, 'kind'>, ...args: readonly string[]): Promise<void> {
  const host = await lab.activeHost(node)
  await host.must(['systemctl', ...args, name])
}

async function killService(lab: Lab, { node, name }: Component): Promise<string> {
  // Without this limit, systemd would also kill containerd's shims.
  await systemctl(lab, { node, name }, 'kill', '--kill-who=main', '--signal=KILL')
  return `Killed ${name}/${node}. systemd will restart it.${hostedNote(lab, { kind: 'service', node, name })}`
}

async function killContainer(lab: Lab, { node, name }: Component): Promise<string> {
  const host = await lab.activeHost(node)
  const { compact } = lab.state.settings ?? {}
  const outcome = killedPod(name, node)
  if (compact && (await killHostedComponent(host, name, scaled(runtimeTimeoutMs)))) return outcome
  await withRuntime(host, lab.context.clock, scaled(runtimeTimeoutMs), async (runtime) => {
    const container = newestContainer(await runtime.listContainers(), name)
    if (container?.state !== containerState.running)
      throw new QuorateError('NotRunning', `${name} is not running on ${node}`, {
        remedy: compact
          ? `Run \`${lab.command(`logs kubelet/${node}`)}\` to see the log of the node's kubelet.`
          : `Run \`${lab.command(`ssh ${node}`)} -- crictl ps -a\` to list the node's containers.`,
      })
    await runtime.stopContainer(container.id, 0)
  })
  return outcome
}

function hostedNote({ state }: Lab, target: LabTarget): string {
  const hostsOthers = state.settings?.compact && target.kind === 'service' && target.name === 'kubelet'
  return hostsOthers ? " The node's other components stop and start with it, because the node is compact." : ''
}

function managedByKubelet(lab: Lab, { node, name }: Component): QuorateError {
  return new QuorateError('BadUsage', `cannot stop or start ${name}/${node}: it runs in a pod, which the kubelet manages`, {
    remedy:
      `To stop a static pod, run \`${lab.command(`ssh ${node}`)}\` and move its file out of /etc/kubernetes/manifests. ` +
      `To simulate a crash, run \`${lab.command(`kill ${name}/${node}`)}\`.`,
  })
}
