/** Writes a change in the configuration of a simulated node to its Node. Labels, taints and resources from other clients stay. */
import { ignoreNotFound } from '../../api/status.js'
import type { Node, Taint } from '../../api/types/core-v1.js'
import type { ResourceClient } from '../../client/client.js'
import { annotationsOf, type NodeDescription, standardLabels } from '../nodes/node-object.js'
import { jsonEqual } from '../pods/equal.js'
import type { WriteQueue } from '../write-queue.js'

type Values = Readonly<Record<string, string>>

export class NodeChanges {
  readonly #nodes: ResourceClient<Node>
  readonly #writes: WriteQueue
  /** The description that each Node reflects, by name. */
  readonly #written = new Map<string, NodeDescription>()

  constructor(nodes: ResourceClient<Node>, writes: WriteQueue) {
    this.#nodes = nodes
    this.#writes = writes
  }

  /** Notes the current description of a node. The first one needs no write, because the node registers with it. */
  described(wanted: NodeDescription): void {
    const { name } = wanted
    if (!this.#written.has(name)) return void this.#written.set(name, wanted)
    this.#writes.put(`configuration/${name}`, 'Failed to change a node', async () => {
      const old = this.#written.get(name)
      if (old && !jsonEqual(old, wanted)) await ignoreNotFound(this.#write(old, wanted))
      this.#written.set(name, wanted)
    })
  }

  async #write(old: NodeDescription, wanted: NodeDescription): Promise<void> {
    const { name } = wanted
    const node = await this.#nodes.get('', name)
    const metadata = {
      // A merge patch replaces the whole list of taints.
      resourceVersion: node.metadata.resourceVersion,
      labels: replacing(labelsOf(old), labelsOf(wanted)),
      annotations: replacing(annotationsOf(old), annotationsOf(wanted)),
    }
    const spec = {
      ...(jsonEqual(old.taints, wanted.taints) ? {} : { taints: taintsAfter(node, old.taints, wanted.taints) }),
      ...(old.unschedulable === wanted.unschedulable ? {} : { unschedulable: wanted.unschedulable ?? null }),
    }
    await this.#nodes.patch('', name, { type: 'merge', body: { metadata, spec } })
    const status = {
      capacity: replacing(old.capacity, wanted.capacity),
      allocatable: replacing(old.allocatable ?? old.capacity, wanted.allocatable ?? wanted.capacity),
    }
    await this.#nodes.patch('', name, { type: 'merge', body: { status } }, { subresource: 'status' })
  }
}

function labelsOf(description: NodeDescription): Values {
  return { ...standardLabels(description), ...description.labels }
}

/** Returns the merge patch that removes the keys of `old` and sets those of `wanted`. */
function replacing(old: Values, wanted: Values): Record<string, string | null> {
  return { ...Object.fromEntries(Object.keys(old).map((key) => [key, null])), ...wanted }
}

function taintsAfter({ spec }: Node, old: readonly Taint[] = [], wanted: readonly Taint[] = []): Taint[] {
  const isOwn = ({ key, effect }: Taint): boolean => [...old, ...wanted].some((own) => own.key === key && own.effect === effect)
  return [...(spec?.taints ?? []).filter((taint) => !isOwn(taint)), ...wanted]
}
