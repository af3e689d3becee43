/** Reports the components whose systemd units do not run. configuration.ts finds the flag that stops a control plane component. */
import { posix } from 'node:path'
import { flagsIn } from '../../../base/flags-in.js'
import { sh } from '../../../base/shell-word.js'
import { resources } from '../../../client/resources.js'
import type { Check, Finding } from '../../findings/check.js'
import { decisiveLine } from '../../errors/components/decisive-line.js'
import { journalQuote } from '../../logs/evidence.js'
import { componentSubject, machineSubject } from '../../objects/subject.js'
import { nearestWord } from '../../objects/typos.js'
import { componentUnit, serviceNames } from '../component-unit.js'
import type { Hosts } from '../host.js'
import { allFindings, perHost, type VisibleHost } from '../per-host.js'
import { replaceText } from '../../checks/scripts.js'
import { type HostProblem, reloadScript, serviceRisks, stateText, stopped, unstartable } from '../service-problem.js'
import { commandLineOf, failureJournalOf, type Unit } from '../systemd.js'
import { exists } from './instances.js'
import { listIfAllowed } from './rules/rule.js'
import { causeOnNode } from './same-mistake.js'

export const componentServices: Check<Hosts> = {
  id: 'component-services',
  area: 'control-plane',
  title: 'control plane components and kube-proxy whose systemd services are stopped or cannot start',
  explanation: {
    reads: 'The units of kube-apiserver, kube-controller-manager, kube-scheduler and kube-proxy on each host, and their journals.',
    manually: "On the host, check the unit's state, its command line and the last error in its journal.",
    commands: ['systemctl status COMPONENT', 'systemctl cat COMPONENT', 'journalctl -u COMPONENT -n 50'],
  },
  run: perHost((host, hosts) => allFindings(serviceNames.map((name) => inspect(host, hosts, name)))),
}

async function inspect(host: VisibleHost, hosts: Hosts, name: string): Promise<readonly Finding[]> {
  const unit = await componentUnit(host.view, name)
  const isProxy = name === 'kube-proxy'
  if (!unit || (isProxy && (await hasProxyPod(host, hosts)))) return []
  const isUp = unit.isRunning && !host.components.some((each) => each.name === name && !each.isServing)
  if (isUp) return serviceRisks(host, unit).map((risk) => ({ ...risk, about: [] }))
  const problem =
    (await unstartable(host, unit)) ?? (unit.isStopped ? stopped(host, unit) : isProxy ? await proxyFailure(host, unit) : undefined)
  return problem ? [{ ...problem, about: [componentSubject(name, host.node)], isClusterWide: true }] : []
}

/** Returns whether kube-proxy also runs as a pod on the host. Its unit is then left over from before the DaemonSet. */
async function hasProxyPod({ node }: VisibleHost, hosts: Hosts): Promise<boolean> {
  const pods = await listIfAllowed(hosts, resources.pods)
  return pods.some(({ metadata, spec }) => metadata.labels?.['k8s-app'] === 'kube-proxy' && spec?.nodeName === node)
}

async function proxyFailure({ node, view }: VisibleHost, unit: Unit): Promise<HostProblem> {
  const error = decisiveLine(await failureJournalOf(view, unit))
  const config = flagsIn(await commandLineOf(view, unit)).get('config')
  if (config === undefined || (await exists(view, config)))
    return {
      ...causeOnNode('the kube-proxy service', node, ' fails to start', error),
      because: [machineSubject(node)],
      evidence: [stateText(unit)],
      remedy: 'Read its journal, fix the error, and restart the service.',
      commands: [view.command('journalctl -u kube-proxy -n 50 --no-pager')],
    }
  const texts = await Promise.all(unit.files.map((file) => view.file(file)))
  const file = unit.files.findLast((_, at) => texts[at]?.includes(config))
  const names = (await view.list(posix.dirname(config))).map((entry) => entry.name)
  const meant = nearestWord(posix.basename(config), names) ?? names.find((each) => /^(kube-proxy-)?config\./.test(each))
  const right = meant && posix.join(posix.dirname(config), meant)
  const repair = file && right && `${replaceText(file, config, right)} && ${reloadScript(unit)}`
  return {
    ...causeOnNode('the kube-proxy service', node, ` sets --config=${config}, but that file does not exist`),
    evidence: [stateText(unit), ...(error ? [journalQuote(error)] : [])],
    remedy: right ? `Set --config=${right}, reload systemd, and restart the service.` : 'Restore the file, or correct the path.',
    commands: [view.command(repair || sh`systemctl cat ${unit.name}`)],
  }
}
