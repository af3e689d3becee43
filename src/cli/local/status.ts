import type { Command } from 'commander'
import { alarmText, splitText } from '../../adm/etcd/health/text.js'
import { marginText } from '../../availability/margin-text.js'
import { isAvailable, type Margin } from '../../availability/tolerance.js'
import { table } from '../../base/table.js'
import { escapeLine } from '../../base/terminal-text.js'
import { withExamples } from '../../component-base/help-examples.js'
import { openCluster } from '../../local/clusters.js'
import { commandOn } from '../../local/context.js'
import { type DistributionStatus, distributionOf } from '../../local/status/distribution.js'
import type { NodeStatus } from '../../local/status/probes.js'
import type { ClusterStatus } from '../../local/status/status.js'
import { clusterOf, namedCluster, withClusterArgument } from './cluster-option.js'
import { localContext } from './context.js'
import { outputOption } from './output.js'

export function addStatus(program: Command): void {
  const command = withClusterArgument(program.command('status'))
    .description('Show the health, leaders and failure tolerance of a local cluster')
    .addOption(outputOption())
    .action(async (_argument, { output }: { output?: 'json' }) => {
      const context = localContext()
      const name = clusterOf(context, namedCluster(command))
      const cluster = openCluster(context, name)
      const status = { ...(await cluster.status()), ...distributionOf(cluster.state.settings) }
      console.log(output === 'json' ? JSON.stringify(status) : statusText(status))
    })
  withExamples(command, [
    ['quorate status', 'Show the nodes, components, processes and etcd members'],
    ['quorate status dev -o json', 'Print the status of the cluster "dev" as JSON'],
  ])
}

/** With more workers than this, a summary line replaces their rows. */
const workersShown = 10

function statusText(status: ClusterStatus & DistributionStatus): string {
  const { name, state, server, context, apiAnswers, nodes, components, processes, store } = status
  const workers = nodes.filter(({ role }) => role === 'worker')
  const shown = workers.length > workersShown ? nodes.filter(({ role }) => role !== 'worker') : nodes
  const pausedCount = workers.filter(({ paused }) => paused).length
  const hasZones = shown.some(({ zone }) => zone !== undefined)
  const api = `The API is ${apiAnswers ? 'available' : 'not responding'} at ${server} (context ${context}).`
  const release = status.distribution === 'upstream' ? `\nIt runs upstream Kubernetes ${status.kubernetesVersion}.` : ''
  const parts = [
    `Cluster "${name}" is ${state}. ${state === 'Down' ? `Run \`quorate up ${name}\` to start it.` : api}${release}`,
    ...storeWarnings(status),
    table([
      ['NODE', 'ROLE', 'POWER', 'STATUS', 'ADDRESS', ...(hasZones ? ['ZONE'] : [])],
      ...shown.map((node) => [...nodeRow(node), ...(hasZones ? [node.zone ?? '-'] : [])]),
    ]),
  ]
  if (shown.length < nodes.length)
    parts.push(
      `${workers.length} workers are not listed: ${workers.filter(({ ready }) => ready).length} Ready, ${workers.filter(({ machine }) => machine === 'off').length} powered off${pausedCount > 0 ? `, ${pausedCount} paused` : ''}.`,
    )
  for (const number of new Set(nodes.flatMap(({ partition }) => partition ?? []))) {
    const isolated = nodes.filter(({ partition }) => partition === number).map((node) => node.name)
    parts.push(`A network partition isolates ${isolated.join(', ')}. Run \`${commandOn(name, 'heal')}\` to repair it.`)
  }
  parts.push(
    table([
      ['COMPONENT', 'STATE', 'READY', 'RESTARTS', 'LEADER'],
      ...components.map((each) => [
        `${each.name}/${each.node}`,
        each.state,
        each.ready ? 'yes' : 'no',
        String(each.restarts),
        each.leads ? 'yes' : '',
      ]),
    ]),
  )
  for (const { name: component, node, message } of components.filter((each) => each.message))
    parts.push(escapeLine(`${component}/${node}: ${message}`))
  parts.push(
    table([
      ['PROCESS', 'PID'],
      ...processes.map(({ name: process, pid, paused }) => [
        process,
        pid === undefined ? 'not running' : `${pid}${paused ? ' (paused)' : ''}`,
      ]),
    ]),
  )
  if (store.kind !== 'embedded')
    parts.push(
      table([
        ['ETCD MEMBER', 'HEALTHY', 'LEADER', 'VERSION', 'MEMBERSHIP'],
        ...store.members.map((member) => [
          member.name,
          member.healthy ? 'yes' : 'no',
          member.leader ? 'yes' : '',
          member.version ?? '',
          member.replaced ? 'replaced' : member.membership,
        ]),
      ]),
    )
  // Two clusters have no common margin.
  if (store.split.length === 0) parts.push(toleranceText(status))
  return parts.join('\n\n')
}

function storeWarnings({ name, store: { split, alarms, members } }: ClusterStatus): string[] {
  const outsiders = members.filter(({ membership }) => membership === 'none').map((member) => member.name)
  const problems = [
    split.length > 0 &&
      `${splitText(split)}. ${split.some(({ isReplaced }) => isReplaced) ? 'The first one has replaced the other.' : 'Writes to one are missing from the other.'}`,
    split.length === 0 && outsiders.length > 0 && `The etcd cluster does not include ${outsiders.join(', ')}.`,
    alarms.length > 0 && `${alarmText(alarms)}.`,
  ]
  return problems.flatMap((problem) => (problem ? `${escapeLine(problem)} Run \`${commandOn(name, 'doctor')}\` for the next steps.` : []))
}

function toleranceText({ store, problem, tolerance }: ClusterStatus): string {
  const row = (part: string, { healthy, total, needed, tolerated }: Margin): string[] => [
    part,
    `${healthy} of ${total}`,
    String(needed),
    String(tolerated),
  ]
  const margins = table([
    ['PART', 'HEALTHY', 'NEEDED', 'FAILURES TOLERATED'],
    row('API servers', tolerance.apiServers),
    row(store.kind === 'embedded' ? 'Embedded store' : 'etcd members', tolerance.store),
  ])
  if (!isAvailable(tolerance)) return `${margins}\n\nThe control plane is not available: ${problem}.`
  if (store.alarms.length > 0) return margins
  const points = tolerance.singlePointsOfFailure.map(({ kind, name, effect }) => `  The ${kind} ${escapeLine(name)}: ${effect}.`)
  return `${margins}\n\n${marginText(tolerance, store.kind)}\n\nSingle points of failure:\n${points.join('\n')}`
}

function nodeRow({ name, role, machine, paused, ready, unregistered, address }: NodeStatus): string[] {
  return [name, role, paused ? 'paused' : machine, unregistered ? '-' : conditionText(role, ready), address]
}

function conditionText(role: NodeStatus['role'], ready: boolean | undefined): string {
  if (role === 'etcd') return '-'
  if (ready === undefined) return 'Unknown'
  return ready ? 'Ready' : 'NotReady'
}
