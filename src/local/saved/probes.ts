/** Tests the Services that a cluster itself calls. A pod is often Ready before its webhook listens, and kube-proxy follows it later still. */
import { ignoreNotFound } from '../../api/status.js'
import { joinHostPort } from '../../base/host-port.js'
import { scaled } from '../../base/timeout-scale.js'
import type { Client } from '../../client/client.js'
import { resources } from '../../client/resources.js'
import type { LocalCluster, LocalNode } from '../cluster.js'
import type { Health } from './manifest.js'

type NodeTargets = Health['nodes']

interface ServicePort {
  readonly namespace?: string
  readonly name?: string
  readonly port?: number
}

/** Returns the nodes with the addresses that they call, such as tcp://10.96.0.10:53. Only an API server calls webhooks. */
export async function targetsByNode(
  cluster: LocalCluster,
  client: Client,
  nodes: readonly string[],
  signal: AbortSignal,
): Promise<NodeTargets> {
  if (!cluster.capabilities.hosts) return nodes.map((name) => ({ name, reached: [] }))
  const dns = await targetsOf(client, 'tcp', [{ namespace: 'kube-system', name: 'kube-dns', port: 53 }], signal)
  const webhooks = await webhookTargets(client, signal)
  return nodes.map((name) => ({ name, reached: cluster.controlPlanes.includes(name) ? [...dns, ...webhooks] : dns }))
}

/** Returns the addresses of admission webhooks, conversion webhooks and aggregated APIs. */
async function webhookTargets(client: Client, signal: AbortSignal): Promise<string[]> {
  const [validating, mutating, definitions, apiServices] = await Promise.all([
    client.resource(resources.validatingWebhookConfigurations).list({ signal }),
    client.resource(resources.mutatingWebhookConfigurations).list({ signal }),
    client.resource(resources.customResourceDefinitions).list({ signal }),
    client.resource(resources.apiServices).list({ signal }),
  ])
  const services = [
    ...[...validating.items, ...mutating.items].flatMap(({ webhooks = [] }) => webhooks.map(({ clientConfig }) => clientConfig.service)),
    ...definitions.items.map(({ spec }) => spec.conversion?.webhook?.clientConfig?.service),
    ...apiServices.items.map(({ spec }) => spec?.service),
  ].flatMap((service) => service ?? [])
  return targetsOf(client, 'tls', services, signal)
}

/** Leaves out the Services that have no ready endpoint. */
async function targetsOf(client: Client, scheme: string, services: readonly ServicePort[], signal: AbortSignal): Promise<string[]> {
  const targets = new Set<string>()
  for (const { namespace = '', name = '', port = 443 } of services) {
    const address = (await ignoreNotFound(client.resource(resources.services).get(namespace, name, { signal })))?.spec?.clusterIP
    if (!address || address === 'None') continue
    const labelSelector = `kubernetes.io/service-name=${name}`
    const { items } = await client.resource(resources.endpointSlices).list({ namespace, labelSelector, signal })
    const isServed = items.some(({ endpoints }) => endpoints?.some(({ conditions }) => conditions?.ready !== false))
    if (isServed) targets.add(`${scheme}://${joinHostPort(address, port)}`)
  }
  return [...targets]
}

/**
 * Takes a time limit in seconds and the targets, and prints those that respond. Any HTTP status will do. The connections are repeated,
 * because a node's rules may still lead to a replica's old address.
 */
export const probeScript = `limit=$1
shift
responds() {
  local address=\${1#*://}
  case $1 in
    tls:*) curl --silent --insecure --globoff --noproxy '*' --max-time "$limit" --output /dev/null "https://$address/" ;;
    *) timeout "$limit" bash -c ': < "/dev/tcp/$1/$2"' bash "$(tr -d '[]' <<< "\${address%:*}")" "\${address##*:}" ;;
  esac
}
for target; do
  (for _ in 1 2 3; do responds "$target" 2> /dev/null || exit 0; done; echo "$target") &
done
wait`

/** Returns the targets that a node reaches within `timeoutMs` for each connection. */
export async function reachedFrom(node: LocalNode, targets: readonly string[], timeoutMs: number): Promise<string[]> {
  if (targets.length === 0) return []
  const { stdout } = await node.exec(['bash', '-c', probeScript, 'bash', String(scaled(timeoutMs) / 1000), ...targets])
  return targets.filter((target) => stdout.split('\n').includes(target))
}
