import { always, hints, type Plugin, skip } from '../../framework/plugin.js'
import { unresolvable } from '../../framework/status.js'

const name = 'NodeName'
const other = unresolvable(name, "node(s) didn't match the requested node name")

/** Restricts a pod to its spec.nodeName. Such pods rarely reach the scheduler, because they are already assigned. */
export function nodeName(): Plugin {
  return {
    name,
    events: hints({ NodeAdd: always }),
    preFilter: (pod, { nodes }) => {
      if (pod.nodeName === '') return skip
      return { filter: (set) => set.keep((slot) => (nodes.names[slot] === pod.nodeName ? undefined : other)) }
    },
  }
}
