import { compactNodeFlag } from '../../component-base/flags/own-flags.js'
import { type Check, type Finding, withReason } from '../findings/check.js'
import { componentNamed } from '../errors/components/component.js'
import { isMessage } from '../errors/components/messages.js'
import { knownRemedy } from '../errors/components/statement.js'
import { shownLines, errorLine } from '../logs/log-lines.js'
import { apiServiceSubject, componentSubject, etcdMemberSubject, machineSubject, processSubject, type Subject } from '../objects/subject.js'
import { clipped } from '../objects/text.js'
import { componentUnit } from './component-unit.js'
import type { FatalError } from './fatal-error.js'
import type { Host, HostComponent, Hosts, SharedPart } from './host.js'
import { ifReadable, unlessPartial } from './per-host.js'
import { lastLinesOn } from './pod-logs.js'
import { failedRead } from './view.js'
import { kubeletSetup } from './worker/kubelet-setup.js'

export const certificatesSubject = ({ node }: Host): Subject => ({ kind: 'Certificates', namespace: '', name: node })

/** The dependencies of each component. */
const needs: Readonly<Record<string, readonly string[]>> = {
  'kube-apiserver': ['etcd'],
  'kube-controller-manager': ['kube-apiserver'],
  'kube-scheduler': ['kube-apiserver'],
}

export const sharedParts: Check<Hosts> = {
  id: 'shared-parts',
  area: 'control-plane',
  title: 'a local cluster whose store or load balancer is down',
  explanation: {
    reads: "The processes of a local cluster's store and load balancer, and their logs.",
    manually: 'Check that both processes are running.',
    commands: ['quorate status'],
  },
  run: async ({ shared }) => shared.filter(({ isServing }) => !isServing).map(sharedPartFinding),
}

/** Prefers a full disk to the log, which is usually on the same disk and so cannot record that error. */
function fatalErrorOf({ fatalError, fullDirectory }: SharedPart): FatalError | undefined {
  if (fullDirectory === undefined) return fatalError
  return { message: `the disk of ${fullDirectory} is full`, remedy: 'Free up space on that disk, but delete nothing in that directory.' }
}

function sharedPartFinding(part: SharedPart): Finding {
  const { name, message, startCommand } = part
  const error = fatalErrorOf(part)
  return {
    ...withReason(`the cluster's ${name} is down`, error?.message),
    about: [processSubject(name)],
    // A problem of the virtual IP has the same subject as a lab's gateway, but does not stop that process.
    because: name === 'store' ? [processSubject(name)] : [],
    evidence: [message],
    remedy: error?.remedy ? `${error.remedy} If that is already done, start the ${name}.` : `Start the ${name}.`,
    commands: [startCommand],
  }
}

export const components: Check<Hosts> = {
  id: 'components',
  area: 'control-plane',
  title: 'control plane components on hosts that are not running or not ready',
  explanation: {
    reads: 'The health of the kubelet and the static pods on each host, and their logs.',
    manually: 'On the host, list the containers and read the log of one that has exited.',
    commands: ['crictl ps -a', 'crictl logs CONTAINER'],
  },
  async run({ hosts }) {
    const running = hosts.filter(({ isOn }) => isOn)
    const findings = running.flatMap((host) => host.components.filter(isReported).map((component) => findingOf(host, component)))
    const gaps = running.flatMap(({ node, unknownComponents: names = [] }) =>
      names.length > 0 ? failedRead(`the state of ${names.join(', ')} on ${node} is unknown: its kubelet or runtime did not respond`) : [],
    )
    return unlessPartial(await Promise.all(findings), gaps)
  },
}

/** Leaves an etcd that runs but is not ready to the check of etcd's members, because it may only lack a quorum. */
const isReported = ({ name, isServing, isRunning }: HostComponent): boolean => !isServing && !(name === 'etcd' && isRunning)

/** A refused connection or a timeout shows only that the component is down. Older releases report a timeout as "no answer". */
const isSymptom = /ECONN|no answer|no response/

/** The log does not explain code 137, which means that the container was killed. */
const isOnlyExitCode = /^exited with code (?!137$)\d+$/

async function findingOf(host: Host, { name, isRunning, isSilent, message }: HostComponent): Promise<Finding> {
  const log = (host.view && (await ifReadable(lastLinesOn(host.view, name)))) ?? []
  const unit = host.view && (await ifReadable(componentUnit(host.view, name)))
  const file = unit?.files[0] ?? `/etc/kubernetes/manifests/${name}.yaml`
  const hasLostLease = !isRunning && log.slice(-3).some((line) => isMessage(line, 'leaseLost'))
  const fromLog = isSymptom.test(message) || message === '' || isOnlyExitCode.test(message) ? errorLine(log) : undefined
  const reported = fromLog ?? (isSymptom.test(message) ? undefined : clipped(message))
  const reason = hasLostLease ? 'it exited because it could not renew its leader Lease' : reported
  return {
    ...withReason(`${name} on ${host.node} ${isRunning ? 'is not ready' : isSilent ? 'does not respond' : 'is not running'}`, reason),
    // Only an API server that runs can be the one that fails the doctor's own request for /readyz.
    about: [componentSubject(name, host.node), ...(name === 'kube-apiserver' && isRunning ? [apiServiceSubject] : [])],
    because: [
      machineSubject(host.node),
      certificatesSubject(host),
      componentSubject(name, host.node),
      ...(needs[name] ?? []).map((needed) => componentSubject(needed, host.node)),
      ...(name === 'etcd' ? [] : [processSubject('store')]),
      ...(name === 'kube-apiserver' ? [etcdMemberSubject(host.node)] : []),
    ],
    evidence: [...(reason && reason === clipped(message) ? [] : [clipped(message)]), ...shownLines(log)].filter(Boolean),
    remedy:
      hasLostLease && !unit
        ? 'If the API accepts writes again, the kubelet restarts it after a back-off of up to five minutes.'
        : ((isRunning ? undefined : knownRemedy(log, componentNamed(name))) ??
          `Read its log, and check ${host.view?.shown(file) ?? file} for errors.`),
    retry:
      host.view?.canRun && !isRunning && !isSilent && !unit && !(await restartStopsEtcd(host))
        ? [host.view.command(retryScript(host))]
        : [],
  }
}

/** The kubelet of a compact node hosts etcd. Skipping a back-off is not worth restarting a member, which the quorum can depend on. */
async function restartStopsEtcd({ view, components }: Host): Promise<boolean> {
  if (!view || !components.some(({ name, isRunning, isServing }) => name === 'etcd' && (isRunning || isServing))) return false
  return (await ifReadable(kubeletSetup(view)))?.flags.has(compactNodeFlag.name) === true
}

/**
 * The kubelet keeps its restart back-off in memory. After a restart, upstream's kubelet waits for a response from the API server before it
 * starts a container. An API server without etcd delays that by two minutes, whereas a stopped one refuses the connection.
 */
function retryScript({ components }: Host): string {
  const hangs = components.some(({ name, isRunning, isServing }) => name === 'kube-apiserver' && isRunning && !isServing)
  const lacksEtcd = components.some(({ name, isRunning }) => name === 'etcd' && !isRunning)
  return hangs && lacksEtcd
    ? 'systemctl stop kubelet; crictl ps -q --name kube-apiserver | xargs -r crictl stop; systemctl start kubelet'
    : 'systemctl restart kubelet'
}
