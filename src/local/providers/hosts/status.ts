/** `quorate status` for a lab. */
import { existsSync } from 'node:fs'
import type { LocalContext } from '../../context.js'
import { apiUrl, contextName } from '../../home/cluster-state.js'
import { type ClusterStatus, queryApi, survey } from '../../status/status.js'
import { connectToLab, refreshKubeconfig } from './kubeconfig.js'
import { openLab } from './lab.js'
import { labProbes } from './probes.js'

/** The query competes for the CPU with the programs that the probes start on the hosts, so it gets as much time as they do. */
const apiTimeoutMs = 6_000

export async function labStatus(context: LocalContext, name: string): Promise<ClusterStatus> {
  const lab = openLab(context, name)
  const hasKubeconfig = (lab.state.init && existsSync(lab.paths.kubeconfig)) || (await refreshKubeconfig(lab))
  const surveyed = await survey(await labProbes(lab), hasKubeconfig ? queryApi(connectToLab(lab), apiTimeoutMs) : undefined, 'gateway')
  const { nodes, processes, apiAnswers } = surveyed
  const hasGateway = processes.some(({ pid }) => pid !== undefined)
  const isWhole = hasGateway && nodes.every(({ machine, paused, partition }) => machine === 'on' && !paused && !partition)
  const isDown = !hasGateway && nodes.every(({ machine }) => machine === 'off')
  return {
    name,
    state: isDown ? 'Down' : isWhole && (apiAnswers || !hasKubeconfig) ? 'Running' : 'Degraded',
    server: apiUrl(lab.state),
    context: contextName(name),
    ...surveyed,
    ...(hasKubeconfig ? {} : { problem: `\`${lab.distribution.installer} init\` has not completed on any running host` }),
  }
}
