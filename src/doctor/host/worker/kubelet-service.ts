/** Explains a kubelet that is not running. The first rule that applies counts, because a kubelet stops at its first error. */
import { sh } from '../../../base/shell-word.js'
import { type Check, type Finding, withReason } from '../../findings/check.js'
import { decisiveLine } from '../../errors/components/decisive-line.js'
import { knownRemedy } from '../../errors/components/statement.js'
import { journalQuote } from '../../logs/evidence.js'
import { PartlyChecked } from '../../findings/partly-checked.js'
import { machineSubject } from '../../objects/subject.js'
import { certificatesSubject } from '../components.js'
import type { Hosts } from '../host.js'
import { isUnreadable, perHost, type VisibleHost } from '../per-host.js'
import { type HostProblem, notReloaded, serviceRisks, stateText, stopped, unstartable } from '../service-problem.js'
import { failureJournalOf, unitOn } from '../systemd.js'
import { unreadable } from '../view.js'
import { type Kubelet, kubeletOn, thenRestart } from './kubelet.js'
import { fileProblem } from './kubelet-files.js'
import { journalProblem, type KubeletProblem, swapProblem } from './kubelet-journal.js'
import { isUpstream, kubeadmPaths } from './kubelet-setup.js'

export const kubeletService: Check<Hosts> = {
  id: 'kubelet-service',
  area: 'node',
  title: 'kubelets that are stopped, or cannot start because of their unit, flags, files or port',
  explanation: {
    reads: "The kubelet's systemd unit, journal, flags and configuration file.",
    manually: "On the host, check the unit's state, its command line and the last error in its journal.",
    commands: ['systemctl status kubelet', 'systemctl cat kubelet', 'journalctl -u kubelet -n 50'],
  },
  run: perHost(async (host, all) => {
    if (!host.view.canRun) return []
    const kubelet = await kubeletOn(host).catch((error: unknown) => rethrowWithUnitState(host, error))
    if (kubelet) return kubelet.isUp ? risksOf(kubelet, all) : [await failureOf(kubelet, all)]
    if (host.role === 'etcd') return []
    throw unreadable(`${host.node} has not joined a cluster, so it has no kubelet configuration`)
  }),
}

/** Rethrows the error, with a finding if the kubelet's unit is down. A user who cannot read the kubelet's files can still see the unit. */
async function rethrowWithUnitState(host: VisibleHost, error: unknown): Promise<never> {
  if (!isUnreadable(error)) throw error
  const unit = await unitOn(host.view, 'kubelet')
  if (!unit || unit.isRunning || unit.loadState === 'not-found') throw error
  const problem = (await unstartable(host, unit)) ?? (unit.isStopped ? stopped(host, unit) : unexplained(host, 'fails to start'))
  throw new PartlyChecked(error.message, [{ ...problem, about: [machineSubject(host.node)] }])
}

async function risksOf(kubelet: Kubelet, all: Hosts): Promise<readonly Finding[]> {
  const { unit } = kubelet.setup
  const standalone = await lostKubeconfig(kubelet)
  if (standalone) return [{ ...standalone, about: [machineSubject(kubelet.node)] }]
  const atRestart = (await fileProblem(kubelet, all)) ?? (await swapProblem(kubelet))
  return [
    ...(atRestart ? [{ ...atRestart, evidence: [...atRestart.evidence, 'the kubelet is running, but will fail when it restarts'] }] : []),
    ...(unit ? serviceRisks(kubelet, unit) : []),
  ].map((problem) => ({ ...problem, about: [], isRisk: true }))
}

/** Finds a kubelet that has lost kubeadm's drop-in, so that it starts without flags and never contacts the API server. */
async function lostKubeconfig({ node, view, setup }: Kubelet): Promise<HostProblem | undefined> {
  // A host without a kubeconfig runs a standalone kubelet on purpose.
  if (setup.kubeconfigPath || (await view.file(kubeadmPaths.kubeconfig)) === undefined) return undefined
  return {
    cause: `the kubelet on ${node} starts without --kubeconfig, so it does not contact the API server`,
    evidence: [`ExecStart: ${setup.commandLine.join(' ')}`],
    remedy: `Pass --kubeconfig=${kubeadmPaths.kubeconfig} in ${setup.unit?.files.at(-1)}.${isUpstream(setup) ? ' The drop-in 10-kubeadm.conf of the kubeadm package does that.' : ''}`,
    commands: [view.command('systemctl cat kubelet')],
  }
}

async function failureOf(kubelet: Kubelet, all: Hosts): Promise<Finding> {
  const { node, view, setup } = kubelet
  const { unit } = setup
  const about = [machineSubject(node)]
  const inUnit = unit && (await unstartable(kubelet, unit))
  if (inUnit) return { ...inUnit, about }
  const journal = unit && !unit.isStopped ? await failureJournalOf(view, unit) : []
  const error = decisiveLine(journal)
  const { quote, ...problem }: KubeletProblem =
    (await fileProblem(kubelet, all)) ??
    (await journalProblem(kubelet, journal)) ??
    (await portTaken(kubelet)) ??
    (await lostKubeconfig(kubelet)) ??
    (unit?.isStopped ? stopped(kubelet, unit) : undefined) ??
    (unit?.needsReload && !error ? notReloaded(kubelet, unit) : undefined) ??
    unexplained(kubelet, error ? 'fails to start' : `is not listening on port ${kubelet.port}`, error, journal)
  const observed = [...(unit ? [stateText(unit)] : []), ...(error && error !== quote ? [journalQuote(error)] : [])]
  return { ...problem, about, evidence: [...problem.evidence, ...observed] }
}

async function portTaken(kubelet: Kubelet): Promise<HostProblem | undefined> {
  const { node, view, port, rival } = kubelet
  if (!rival) return undefined
  // A process that a user started can be in the cgroup of a service such as sshd, which must keep running.
  const service = rival.service && (await unitOn(view, rival.service))?.pid === rival.pid ? rival.service : undefined
  return {
    cause: `the kubelet's port ${port} on ${node} is in use by ${rival.program} (${service ? `${service}.service` : `PID ${rival.pid}`})`,
    evidence: [],
    remedy: 'Stop that program and keep it from starting at boot, or move it to another port. Then restart the kubelet.',
    commands: thenRestart(kubelet, service ? sh`systemctl stop ${service}.service` : sh`kill ${rival.pid}`),
  }
}

/** Returns the bare symptom, which any other finding about the host or its certificates explains. */
function unexplained(host: VisibleHost, problem: string, quote?: string, journal: readonly string[] = []): KubeletProblem {
  return {
    ...withReason(`the kubelet on ${host.node} ${problem}`, quote),
    ...(quote ? { quote } : {}),
    because: [machineSubject(host.node), certificatesSubject(host)],
    evidence: [],
    remedy: knownRemedy(journal, 'kubelet') ?? "Read the kubelet's journal, fix the error, and restart the kubelet.",
    commands: [host.view.command('journalctl -u kubelet -n 50 --no-pager')],
  }
}
