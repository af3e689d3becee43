import type { Check, Finding } from '../check.js'
import { shownLines, tellingLine } from '../log-lines.js'
import { componentSubject, machineSubject, processSubject, type Subject } from '../subject.js'
import { clipped } from '../text.js'
import { fatalErrorIn } from './fatal-error.js'
import { type Host, type HostComponent, type Hosts, lastLinesOn, type SharedPart } from './host.js'

export const certificatesSubject = ({ node }: Host): Subject => ({ kind: 'Certificates', namespace: '', name: node })

export const machines: Check<Hosts> = {
  id: 'machines',
  area: 'node',
  title: 'machines of a cluster on this machine that are off',
  run: async ({ hosts }) =>
    hosts
      .filter(({ isOn }) => !isOn)
      .map((host) => ({
        cause: `the machine ${host.node} is off`,
        about: [machineSubject(host.node)],
        evidence: ['its process does not run'],
        remedy: host.startCommand ? `Start it: ${host.startCommand}` : 'Start it.',
      })),
}

/** What each waits for: without its store an API server is not ready, and without that nothing else is of use. */
const needs: Readonly<Record<string, readonly string[]>> = {
  'kube-apiserver': ['etcd'],
  'kube-controller-manager': ['kube-apiserver'],
  'kube-scheduler': ['kube-apiserver'],
}

export const sharedParts: Check<Hosts> = {
  id: 'shared-parts',
  area: 'control-plane',
  title: 'the store and the load balancer of a cluster on this machine',
  run: async ({ shared }) => shared.filter(({ isServing }) => !isServing).map(sharedPartFinding),
}

function sharedPartFinding({ name, message, startCommand, logFile }: SharedPart): Finding {
  const error = logFile === undefined ? undefined : fatalErrorIn(logFile)
  return {
    cause: `the ${name} of the cluster does not work${error ? `: ${error.message}` : ''}`,
    about: [processSubject(name)],
    evidence: [message],
    remedy: error?.remedy ? `${error.remedy} If that is already done, start it: ${startCommand}` : `Start it: ${startCommand}`,
  }
}

export const components: Check<Hosts> = {
  id: 'components',
  area: 'control-plane',
  title: 'kubelets and static pods of this machine that do not run',
  run: async ({ hosts }) =>
    hosts
      .filter(({ isOn }) => isOn)
      .flatMap((host) => host.components.filter(({ isServing }) => !isServing).map((component) => findingOf(host, component))),
}

/** A connection that is refused says only that it does not run. */
const isSymptom = /ECONN|no answer/

function findingOf(host: Host, { name, isRunning, message }: HostComponent): Finding {
  if (name === 'kubelet')
    return {
      cause: `the kubelet of ${host.node} does not run`,
      about: [machineSubject(host.node)],
      evidence: [message],
      remedy: 'See why: systemctl status kubelet; journalctl -u kubelet -n 50',
    }
  const log = lastLinesOn(host, name)
  const said = message && !isSymptom.test(message) ? clipped(message) : tellingLine(log)
  return {
    cause: `${name} on ${host.node} ${isRunning ? 'is not ready' : 'does not run'}${said ? `: ${said}` : ''}`,
    about: [componentSubject(name, host.node)],
    because: [
      machineSubject(host.node),
      certificatesSubject(host),
      ...(needs[name] ?? []).map((needed) => componentSubject(needed, host.node)),
      ...(name === 'kube-apiserver' ? [processSubject('store')] : []),
    ],
    evidence: [...(said && said === clipped(message) ? [] : [clipped(message)]), ...shownLines(log)].filter(Boolean),
    remedy: `See its log, and mend its manifest if that is wrong: ${(host.root ?? '').replace(/\/$/, '')}/etc/kubernetes/manifests/${name}.yaml`,
  }
}
