import type { Check, Finding } from '../check.js'
import { PartlyChecked } from '../partly-checked.js'
import { machineSubject } from '../subject.js'
import { grouped } from '../workloads.js'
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
  async run({ hosts }) {
    const isolated = grouped(
      hosts.filter(({ isOn, isolation }) => isOn && isolation),
      ({ isolation }) => isolation?.undoCommand ?? '',
    )
    const findings = [...hosts.filter(({ isOn }) => !isOn).map(poweredOff), ...isolated.map(cutOff)]
    const errors = hosts.flatMap(({ accessError }) => accessError ?? [])
    if (errors.length > 0) throw new PartlyChecked(errors.join('; '), findings)
    return findings
  },
}

function poweredOff({ node, startCommand }: Host): Finding {
  return {
    cause: `host ${node} is powered off`,
    about: [machineSubject(node)],
    evidence: ['its process is not running'],
    remedy: 'Start the host.',
    commands: startCommand ? [startCommand] : [],
  }
}

function cutOff(group: readonly [Host, ...Host[]]): Finding {
  const [{ isolation }] = group
  const names = group.map(({ node }) => node)
  const isPaused = isolation?.how === 'paused'
  return {
    cause: `${names.length === 1 ? `host ${names[0]} is` : `hosts ${names.join(', ')} are`} ${isPaused ? 'paused' : 'partitioned from the other hosts'}`,
    about: names.map(machineSubject),
    evidence: [isPaused ? 'quorate pause is in effect' : 'quorate partition is in effect'],
    remedy: isPaused ? 'Resume the host.' : 'Heal the partition.',
    commands: isolation ? [isolation.undoCommand] : [],
  }
}
