import { sh } from '../../base/shell-word.js'
import type { Advice, Check, Finding } from '../findings/check.js'
import { PartlyChecked } from '../findings/partly-checked.js'
import { machineSubject, oldMemberSubject } from '../objects/subject.js'
import { grouped } from '../objects/workloads.js'
import { etcdRoster } from './control-plane/etcd/roster.js'
import type { Host, Hosts } from './host.js'

export const machines: Check<Hosts> = {
  id: 'machines',
  area: 'node',
  title: 'hosts of a local cluster that are powered off, paused or partitioned',
  explanation: {
    reads: 'The state of the hosts of a local cluster.',
    manually: 'Check that every node is running.',
    commands: ['quorate status'],
  },
  async run(all) {
    const { hosts } = all
    const isolated = grouped(
      hosts.filter(({ isOn, isolation }) => isOn && isolation),
      ({ isolation }) => isolation?.undoCommand ?? '',
    )
    const off = await Promise.all(hosts.filter(({ isOn }) => !isOn).map((host) => poweredOff(all, host)))
    const findings = [...off, ...isolated.map(cutOff)]
    const errors = hosts.flatMap(({ accessError }) => accessError ?? [])
    if (errors.length > 0) throw new PartlyChecked(errors.join('; '), findings)
    return findings
  },
}

async function poweredOff(all: Hosts, { node, startCommand }: Host): Promise<Finding> {
  return {
    cause: `host ${node} is powered off`,
    about: [machineSubject(node)],
    because: [oldMemberSubject(node)],
    evidence: ['its process is not running'],
    remedy: 'Start the host.',
    commands: startCommand ? [startCommand] : [],
    ...(await blindStart(all, node)),
  }
}

/**
 * While a lab's etcd has no leader, any silent member may have been restored. If the others start before that one is reachable, they serve
 * their old data.
 */
async function blindStart(all: Hosts, node: string): Promise<Advice | undefined> {
  if (all.cluster === undefined || all.storeAnswers) return undefined
  const { leader, members, outsiders } = await etcdRoster(all)
  const silent = members.filter(({ answer }) => !answer?.status)
  if (leader !== undefined || outsiders.length > 0 || silent.length < 2 || !silent.some(({ name }) => name === node)) return undefined
  const undo = [...new Set(members.flatMap(({ host }) => host?.isolation?.undoCommand ?? []))]
  if (undo.length > 0) return { remedy: 'Make the other etcd members reachable first, and run the doctor again.', commands: undo }
  return {
    remedy: 'Start the hosts together. If you have restored etcd on one host, get that member running first.',
    commands: [sh`quorate up ${all.cluster}`],
  }
}

function cutOff(group: readonly [Host, ...Host[]]): Finding {
  const [{ isolation }] = group
  const names = group.map(({ node }) => node)
  const isPaused = isolation?.how === 'paused'
  return {
    cause: `${names.length === 1 ? `host ${names[0]} is` : `hosts ${names.join(', ')} are`} ${isPaused ? 'paused' : 'partitioned from the other hosts'}`,
    about: names.map(machineSubject),
    because: isPaused ? names.map(oldMemberSubject) : [],
    evidence: [isPaused ? 'quorate pause is in effect' : 'quorate partition is in effect'],
    remedy: isPaused ? 'Resume the host.' : 'Heal the partition.',
    commands: isolation ? [isolation.undoCommand] : [],
  }
}
