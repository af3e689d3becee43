import { sameQuantity } from '../../../api/resource-usage/amount.js'
import { sameJson } from '../../../api/same-json.js'
import type { Node, Pod } from '../../../api/types/core-v1.js'
import { resources } from '../../../client/resources.js'
import type { AdmissionPlugin } from '../admission.js'
import { type AdmissionDeps, on, admissionForbidden } from '../plugin.js'

/** Rejects an update to a scheduled pod if it needs a feature that the node does not declare (KEP-5328). */
export function nodeDeclaredFeatureValidator({ access }: AdmissionDeps): AdmissionPlugin {
  const nodes = access.lister<Node>(resources.nodes)
  return {
    name: 'NodeDeclaredFeatureValidator',
    handles: on(['UPDATE'], 'pods', 'pods/resize'),
    validate(request) {
      const pod = request.object as unknown as Pod
      const old = request.oldObject as unknown as Pod
      const name = pod.spec?.nodeName
      if (!name || pod.metadata.generation === old.metadata.generation) return
      const needed = neededFor(pod, old)
      if (needed.length === 0) return
      const node = nodes.get(name)
      if (!node) throw admissionForbidden(request, `node ${JSON.stringify(name)} not found`)
      const lacking = needed.filter((feature) => !node.status?.declaredFeatures?.includes(feature))
      if (lacking.length > 0)
        throw admissionForbidden(
          request,
          `pod update requires features ${lacking.join(', ')} which are not available on node ${JSON.stringify(name)}`,
        )
    },
  }
}

function neededFor({ spec }: Pod, { spec: old }: Pod): string[] {
  const resizesInitContainer = (old?.initContainers ?? []).some(
    ({ restartPolicy, resources: before }, i) => restartPolicy !== 'Always' && !sameJson(spec?.initContainers?.[i]?.resources, before),
  )
  const oldVolumes = new Map(old?.volumes?.map(({ name, emptyDir }) => [name, emptyDir]))
  const resizesVolume = spec?.volumes?.some(({ name, emptyDir }) => {
    const before = oldVolumes.get(name)
    return emptyDir?.medium === 'Memory' && before?.medium === 'Memory' && !sameQuantity(emptyDir.sizeLimit, before.sizeLimit)
  })
  return [
    ...(sameJson(spec?.resources, old?.resources) ? [] : ['InPlacePodLevelResourcesVerticalScaling']),
    ...(resizesInitContainer ? ['InPlacePodVerticalScalingInitContainers'] : []),
    ...(resizesVolume ? ['InPlacePodVerticalScalingMemoryBackedVolumes'] : []),
  ]
}
