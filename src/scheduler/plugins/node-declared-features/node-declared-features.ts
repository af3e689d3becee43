import { mayRestartAll } from '../../../api/pods/restart.js'
import { sameJson } from '../../../api/same-json.js'
import type { Node, PodSpec, Volume } from '../../../api/types/core-v1.js'
import { always, hints, type Plugin, skip } from '../../framework/plugin.js'
import { unresolvable } from '../../framework/status.js'

const name = 'NodeDeclaredFeatures'
const lacking = unresolvable(name, "node(s) didn't match Pod's required features")

/** Rejects nodes that do not declare the features that the pod needs, which older kubelets may lack (KEP-5328). */
export function nodeDeclaredFeatures(): Plugin {
  const has = (node: Node | undefined, needed: readonly string[]) =>
    needed.every((feature) => node?.status?.declaredFeatures?.includes(feature))
  return {
    name,
    events: hints({
      NodeAdd: always,
      NodeUpdateNodeDeclaredFeature: always,
      PodUpdate: (_, event) => event.kind === 'PodUpdate' && !sameJson(neededBy(event.pod.pod.spec), neededBy(event.old.pod.spec)),
    }),
    preFilter: ({ pod }, { nodes }) => {
      const needed = neededBy(pod.spec)
      if (needed.length === 0) return skip
      return { filter: (set) => set.keep((slot) => (has(nodes.nodes[slot], needed) ? undefined : lacking)) }
    },
  }
}

function neededBy(spec: PodSpec | undefined): readonly string[] {
  if (!spec) return []
  return [
    ...(mayRestartAll(spec) ? ['RestartAllContainersOnContainerExits'] : []),
    ...(spec.hostNetwork && spec.hostUsers === false ? ['UserNamespacesHostNetworkSupport'] : []),
    ...(spec.volumes?.some(hasMlDsaCertificate) ? ['PodCertificateMLDSA'] : []),
  ]
}

function hasMlDsaCertificate({ projected }: Volume): boolean {
  return projected?.sources?.some(({ podCertificate }) => podCertificate?.keyType.startsWith('MLDSA')) ?? false
}
