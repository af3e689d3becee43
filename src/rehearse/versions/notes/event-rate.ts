/** Checks the note about eventRecordQPS, whose value 0 used to mean the default rate and now means no limit. */
import { keyOf } from '../../../api/object.js'
import { someOf } from '../../phrases.js'
import { type Outcome, passed, type Upgrade } from './note.js'

export function checkEventRate({ nodes, kubeletConfigs }: Upgrade): Outcome {
  const configsOf = (node: string | undefined) => kubeletConfigs.get(node) ?? []
  const names = nodes.map(keyOf)
  // `kubeadm upgrade` writes the shared configuration to each node.
  const unlimited = names.filter((name) => [...configsOf(name), ...configsOf(undefined)].some((each) => each.eventRecordQPS === 0))
  const isUnchecked = names.length === 0 || names.some((name) => configsOf(name).every((each) => each.eventRecordQPS === undefined))
  if (unlimited.length === 0) return isUnchecked ? { isUnchecked } : passed('No kubelet sets it to 0.')
  const warning = {
    subject: 'kubelet (eventRecordQPS)',
    reason: `It is 0 on ${someOf(unlimited)}, which removes the rate limit of events in v1.37.`,
    fix: 'To keep a limit, set it to a positive number.',
  }
  return { warnings: [warning], isUnchecked }
}
