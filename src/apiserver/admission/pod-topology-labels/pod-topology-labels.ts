import type { Binding, Node, Pod } from '../../../api/types/core-v1.js'
import { zoneLabel } from '../../../api/well-known.js'
import { resources } from '../../../client/resources.js'
import type { AdmissionPlugin } from '../admission.js'
import { type AdmissionDeps, on } from '../plugin.js'

const copied = [zoneLabel, 'topology.kubernetes.io/region'] as const

/** Copies a node's zone and region labels to a pod that is bound to it or created on it (KEP-4742). */
export function podTopologyLabels({ access }: AdmissionDeps): AdmissionPlugin {
  const nodes = access.lister<Node>(resources.nodes)
  return {
    name: 'PodTopologyLabels',
    handles: on(['CREATE'], 'pods', 'pods/binding', 'bindings'),
    mutate({ object, resource, subresource }) {
      if (!object) return
      const isPod = resource.resource === 'pods' && subresource === ''
      const { target } = object as Partial<Binding>
      if (!isPod && target?.kind !== 'Node') return
      const nodeName = isPod ? (object as unknown as Pod).spec?.nodeName : target?.name
      const labels = nodeName ? nodes.labels(nodeName) : undefined
      if (!labels) return
      const found = copied.flatMap((key) => (labels[key] === undefined ? [] : [[key, labels[key]] as const]))
      if (found.length > 0) object.metadata.labels = { ...object.metadata.labels, ...Object.fromEntries(found) }
    },
  }
}
