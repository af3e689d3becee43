/** Gives `quorate e2e --disruptive` control of the control plane nodes of a cluster that `quorate up` created. */
import { QuorateError } from '../../base/errors.js'
import type { ContextAccess } from '../../client/kubeconfig/read-kubeconfig.js'
import type { ControlPlanes } from '../../e2e/disruption.js'
import type { LocalContext } from '../../local/context.js'
import { operationsFor } from '../../local/operations.js'
import type { ClusterStatus } from '../../local/status/status.js'
import { clientOf, localClusterOf } from '../doctor/target.js'

/** Throws QuorateError for any other cluster. */
export async function controlPlanesOf(context: LocalContext, access: ContextAccess): Promise<ControlPlanes> {
  const name = localClusterOf(context, access)
  const status = name === undefined ? undefined : await operationsFor(context, name).status(context, name)
  // The context of another cluster can have the same name.
  if (name === undefined || status?.server !== access.server)
    throw new QuorateError('BadUsage', `--disruptive needs a cluster that \`quorate up\` created, but context ${access.name} is not one`, {
      remedy: 'Select a local cluster with --cluster, or omit --disruptive.',
    })
  const operations = operationsFor(context, name)
  return {
    nodes: controlPlaneNodes(status).map((node) => node.name),
    kill: (node) => operations.kill(context, name, node),
    start: (node) => operations.start(context, name, node),
    obstacle: async () => obstacleIn(await operations.status(context, name)),
    connect: () => clientOf(context, access, 'quorate-e2e'),
  }
}

const controlPlaneNodes = ({ nodes }: ClusterStatus) => nodes.filter(({ role }) => role === 'control-plane')

function obstacleIn(status: ClusterStatus): string | undefined {
  const node = controlPlaneNodes(status).find(({ machine, paused, ready }) => machine === 'off' || paused || !ready)
  if (node) return `node ${node.name} is not Ready`
  const component = status.components.find(({ ready }) => !ready)
  if (component) return `${component.name} on ${component.node} is not ready`
  return status.survives.losses > 0 ? undefined : `the cluster cannot tolerate the loss of a control plane node: ${status.survives.because}`
}
