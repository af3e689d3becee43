/** Checks the container runtime that each kubelet uses, and the settings on which the two must agree. */
import { sh } from '../../../base/shell-word.js'
import { canonicalSocket, containerd, dockerEngine, knownRuntimes, runtimeAt } from '../../../kubelet/runtimes/cri/known-runtimes.js'
import { type Check, withReason } from '../../findings/check.js'
import { decisiveLine } from '../../errors/components/decisive-line.js'
import { machineSubject } from '../../objects/subject.js'
import type { Hosts } from '../host.js'
import { replaceText } from '../../checks/scripts.js'
import { type HostProblem, serviceRisks, stateText, stopped, unstartable } from '../service-problem.js'
import { failureJournalOf, type Unit, unitOn } from '../systemd.js'
import { cgroupDriver, configOf, containerdConfig, criPlugin, restartBoth } from './containerd.js'
import { dockerRisks, engineUnits, startsOnDemand } from './docker-engine.js'
import { type Kubelet, perKubelet, setField, settingText } from './kubelet.js'
import { isUpstream } from './kubelet-setup.js'

export const containerRuntime: Check<Hosts> = {
  id: 'container-runtime',
  area: 'node',
  title: 'container runtimes that are down, lack the CRI plugin, or differ from the kubelet in socket or cgroup driver',
  explanation: {
    reads: "The runtime's systemd unit, socket and configuration, and the kubelet's configuration file.",
    manually: 'On the host, check that the runtime responds, and that it uses the same socket and cgroup driver as the kubelet.',
    commands: ['systemctl status containerd', 'crictl info'],
  },
  run: perKubelet(async (kubelet) => {
    const { setup, node } = kubelet
    const endpoint = setup.setting('containerRuntimeEndpoint')?.value ?? (isUpstream(setup) ? `unix://${containerd.socket}` : '')
    // Quorate's kubelet can also simulate pods, or run them as processes.
    if (!/^(unix:\/\/)?\//.test(endpoint)) return []
    const problems = await problemsOf(kubelet, canonicalSocket(endpoint))
    return problems.map((problem) => ({ ...problem, about: [machineSubject(node)] }))
  }),
}

async function problemsOf(kubelet: Kubelet, socket: string): Promise<readonly HostProblem[]> {
  const runtime = runtimeAt(socket)
  const [unit, hasSocket] = await Promise.all([runtime && unitOn(kubelet.view, runtime.service), isSocket(kubelet, socket)])
  const isInstalled = unit !== undefined && unit.loadState !== 'not-found'
  const isDocker = runtime === dockerEngine
  const units = isInstalled ? [...(isDocker ? await engineUnits(kubelet) : []), unit] : []
  for (const each of units)
    if (!each.isRunning && !(isDocker && (await startsOnDemand(kubelet, each)))) return [await serviceDown(kubelet, each)]
  if (!hasSocket) return [await wrongSocket(kubelet, socket)]
  if (!isInstalled) return []
  if (isDocker) return dockerRisks(kubelet, units)
  const problem = runtime === containerd ? ((await criPlugin(kubelet, unit)) ?? (await cgroupDriver(kubelet))) : undefined
  return problem ? [problem] : serviceRisks(kubelet, unit)
}

const isSocket = async ({ view }: Kubelet, path: string): Promise<boolean> => (await view.run(['test', '-S', path])).code === 0

async function serviceDown(kubelet: Kubelet, unit: Unit): Promise<HostProblem> {
  const { node, view } = kubelet
  const problem = (await unstartable(kubelet, unit)) ?? (unit.isStopped ? stopped(kubelet, unit) : undefined)
  if (problem) return problem
  const journal = await failureJournalOf(view, unit)
  const error = decisiveLine(journal)
  const isConfig = unit.name === 'containerd' && /toml|config|plugin/i.test(error ?? '')
  const state = !error && unit.state === 'activating/start' ? 'has not finished starting' : 'fails to start'
  return {
    ...withReason(`${unit.name} on ${node} ${state}${isConfig ? ` with ${containerdConfig}` : ''}`, error),
    evidence: [stateText(unit)],
    remedy: `${isConfig ? 'Correct the file' : 'Fix the error in its journal'}, and restart ${unit.name}.`,
    commands: [view.command(isConfig ? sh`cat -n ${containerdConfig}` : sh`journalctl -u ${unit.name} -n 50 --no-pager`)],
  }
}

async function wrongSocket(kubelet: Kubelet, socket: string): Promise<HostProblem> {
  const { node, view, setup } = kubelet
  const settings = await configOf(kubelet)
  const configured = settings('address', 'grpc').find((value) => typeof value === 'string')
  // A host with cri-dockerd also runs containerd, but only for Docker.
  const candidates = [dockerEngine.socket, ...(configured ? [configured] : []), ...knownRuntimes.map((runtime) => runtime.socket)]
  const existing = await Promise.all(candidates.map((path) => isSocket(kubelet, path)))
  const right = candidates.find((_, at) => existing[at])
  const evidence = right ? [`a runtime listens on ${right}`] : []
  if (right && right === configured && socket === containerd.socket)
    return {
      cause: `grpc.address in ${containerdConfig} on ${node} is ${right}, but the kubelet connects to ${socket}`,
      evidence,
      remedy: `Change it to ${socket}, and restart containerd and the kubelet.`,
      commands: [replaceText(containerdConfig, right, socket), restartBoth].map(view.command),
    }
  const setting = setup.setting('containerRuntimeEndpoint')
  return {
    cause: `${setting ? `${settingText(kubelet, setting)} is ${setting.value}` : `the kubelet on ${node} connects to ${socket}`}, where no container runtime listens`,
    evidence,
    remedy: right
      ? `Change the endpoint to unix://${right}, and restart the kubelet.`
      : 'Install and start a container runtime, or correct the endpoint.',
    commands: right ? setField(kubelet, 'containerRuntimeEndpoint', `unix://${right}`) : [],
  }
}
