/** Compares everything that NetworkPolicies allow with what a drill permits. That includes pods and namespaces that do not exist yet. */
import type { KubeObject } from '../../api/object.js'
import type { Selector } from '../../api/selectors/label.js'
import { resources } from '../../client/resources.js'
import type { CompiledPorts, Direction } from '../../network/policy/compile.js'
import type { PolicyPod } from '../../network/policy/pod.js'
import type { Selection } from '../../network/policy/selection.js'
import type { DrillContext } from '../drill.js'
import type { Policies } from './connections.js'

/** The connections with one kind of peer that a drill permits. */
export interface Allowance {
  readonly namespace: string
  /** The peer's application in the drill's namespace. Without it, every pod of `namespace` is permitted. */
  readonly app?: string
  /** The pod that accepts the connections. It defines the names of ports. */
  readonly server: PolicyPod | undefined
  /** Each entry has the form "80/TCP". */
  readonly ports: readonly string[]
}

/** A respect in which the policies allow more than the allowances. */
export type Excess = 'pods' | 'namespaces' | 'ports'

export async function excessOf(
  { client, namespace }: DrillContext,
  policies: Policies,
  subject: PolicyPod | undefined,
  direction: Direction,
  allowances: readonly Allowance[],
): Promise<ReadonlySet<Excess>> {
  const pods = await client.resource(resources.pods).list({ namespace })
  const isolating = subject ? policies.isolating(subject, direction) : []
  if (isolating.length === 0) return new Set(['pods', 'namespaces', 'ports'])
  const isInNamespace = (peers: Selection, wanted: string): boolean =>
    peers.namespace === undefined
      ? isConfined(peers.namespaces, policies.namespaces, ({ metadata }) => metadata.name === wanted)
      : peers.namespace === wanted
  const isOfApp = (peers: Selection, app: string | undefined): boolean =>
    app === undefined || isConfined(peers.pods, pods.items, ({ metadata }) => metadata.labels?.app === app)
  const excess = new Set<Excess>()
  for (const { peers, ports } of isolating.flatMap((policy) => policy[direction] ?? [])) {
    // An IP block is never acceptable, because any pod can get one of its addresses later.
    if (!peers || Object.values(peers.blocks).some((ranges) => ranges.length > 0)) {
      excess.add('pods').add('namespaces')
      if (!allowances.some((allowance) => isWithin(ports, allowance))) excess.add('ports')
    }
    for (const selection of peers?.pods ?? []) {
      const matching = allowances.filter((allowance) => isInNamespace(selection, allowance.namespace))
      const candidates = matching.length > 0 ? matching : allowances
      if (matching.length === 0) excess.add('namespaces')
      if (!candidates.some(({ app }) => isOfApp(selection, app))) excess.add('pods')
      if (!candidates.some((allowance) => isWithin(ports, allowance))) excess.add('ports')
    }
  }
  return excess
}

/** Returns whether the selector demands a label that only the intended objects have. An exclusion such as NotIn lets new objects in. */
function isConfined({ requirements }: Selector, objects: readonly KubeObject[], isIntended: (object: KubeObject) => boolean): boolean {
  const isTheirs = (key: string, value?: string): boolean => {
    const carriers = objects.filter(({ metadata: { labels = {} } }) => Object.hasOwn(labels, key) && labels[key] === (value ?? labels[key]))
    return carriers.length > 0 && carriers.every(isIntended)
  }
  return requirements.some(({ key, operator, values }) =>
    operator === 'in' ? values.every((value) => isTheirs(key, value)) : operator === 'exists' && isTheirs(key),
  )
}

function isWithin(ports: CompiledPorts | undefined, { server, ports: permitted }: Allowance): boolean {
  if (!ports) return false
  const isPermitted = (port: number, protocol: string): boolean => permitted.includes(`${port}/${protocol}`)
  const named = (server?.ports ?? []).filter((port) =>
    ports.named.some(({ name, protocol }) => name === port.name && protocol === port.protocol),
  )
  return (
    named.every(({ port, protocol }) => isPermitted(port, protocol)) &&
    ports.numbers.every(
      ({ protocol, ranges }) => ranges.length > 0 && ranges.every(([low, high]) => low === high && isPermitted(low, protocol)),
    )
  )
}
