/** The phases that mark the control plane node, create bootstrap tokens and grant permissions to administrators. */
import type { Node, Taint } from '../../../api/types/core-v1.js'
import { controlPlaneLabel } from '../../../api/well-known.js'
import type { Client, ResourceClient } from '../../../client/client.js'
import { resources } from '../../../client/resources.js'
import { bootstrapTokenObjects, adminBinding } from '../../../manifests/bootstrap-objects.js'
import { clusterUrl } from '../../kubeconfigs/kubeconfigs.js'
import { tokenSecret } from '../../objects/bootstrap-token.js'
import { ensureObjects } from '../../objects/ensure.js'
import { generateToken } from '../../tokens/token.js'
import type { Phase } from '../phase.js'
import { certificatesOf, type InitContext } from './context.js'

export const controlPlaneTaint: Taint = { key: controlPlaneLabel, effect: 'NoSchedule' }
export const controlPlaneLabels = {
  [controlPlaneLabel]: '',
  'node.kubernetes.io/exclude-from-external-load-balancers': '',
}

export const markControlPlanePhase: Phase<InitContext> = {
  name: 'mark-control-plane',
  description: 'Add the control plane labels and taint to this node',
  async run({ print, init, client }) {
    const { name, taints = [controlPlaneTaint] } = init.nodeRegistration
    print(
      `[mark-control-plane] Marking the node ${name} as control-plane by adding the labels: [${Object.keys(controlPlaneLabels).join(' ')}]`,
    )
    const nodes = (await client()).resource(resources.nodes)
    await mark(nodes, await nodes.get('', name), taints)
    const shown = taints.map(({ key, effect }) => `${key}:${effect}`)
    if (taints.length > 0) print(`[mark-control-plane] Marking the node ${name} as control-plane by adding the taints [${shown.join(' ')}]`)
  },
}

/**
 * Restores the labels and taint of a control plane node. After an etcd restore, its Node can register again without them, and would accept
 * workloads. Throws NotFound until the Node has registered.
 */
export async function restoreControlPlaneMarks(client: Client, name: string): Promise<void> {
  const nodes = client.resource(resources.nodes)
  const node = await nodes.get('', name)
  if (node.metadata.labels?.[controlPlaneTaint.key] === undefined) await mark(nodes, node, [controlPlaneTaint])
}

async function mark(nodes: ResourceClient<Node>, { metadata, spec }: Node, taints: readonly Taint[]): Promise<void> {
  const wanted = new Set(taints.map(({ key, effect }) => `${key}:${effect}`))
  const kept = (spec?.taints ?? []).filter(({ key, effect }) => !wanted.has(`${key}:${effect}`))
  const body = { metadata: { labels: controlPlaneLabels }, spec: { taints: [...kept, ...taints] } }
  await nodes.patch('', metadata.name ?? '', { type: 'merge', body })
}

export const bootstrapTokenPhase: Phase<InitContext> = {
  name: 'bootstrap-token',
  description: 'Generate the bootstrap tokens that nodes use to join the cluster',
  async run(context) {
    const { print, init, cluster, nowMs } = context
    const client = await context.client()
    await ensureObjects(client, [adminBinding()])
    print('[bootstrap-token] Configuring bootstrap tokens, the cluster-info ConfigMap and RBAC rules')
    const tokens = init.bootstrapTokens.map((token) => ({ ...token, token: token.token || generateToken() }))
    await ensureObjects(client, [
      ...tokens.map((token) => tokenSecret(token, nowMs)),
      ...bootstrapTokenObjects({
        serverUrl: clusterUrl(cluster, init.localAPIEndpoint),
        caPem: certificatesOf(context).pemOf('ca'),
      }),
    ])
    context.joinToken = tokens[0]?.token
  },
}
