/** Checks the notes about the kubelet's flags and configuration, and lists the sources that show its feature gates. */
import { keyOf } from '../../../api/object.js'
import type { Node } from '../../../api/types/core-v1.js'
import type { ComponentSettings } from '../../../copy/version-facts.js'
import { someOf } from '../../phrases.js'
import { unproven } from '../result.js'
import type { Evidence } from './evidence.js'
import { hasGeneratedConfig } from './installers.js'
import { type Check, type Outcome, passed, type Upgrade } from './note.js'

export interface GateSource {
  readonly origin: string
  readonly gates: ComponentSettings['gates']
  /** Whether the new kubelet will get these gates too. */
  readonly isKept: boolean
}

/** Returns the sources in the order in which they override each other. */
export function gateSourcesOf(node: Node, { kubeletArguments, kubeletConfigs }: Evidence): GateSource[] {
  const shared = kubeletConfigs.get(undefined) ?? []
  // A kubelet that shows only its metrics has no fields.
  const running = (kubeletConfigs.get(keyOf(node)) ?? []).filter(({ fields }) => fields.length > 0)
  const own = kubeletArguments.get(keyOf(node))
  // `kubeadm upgrade` overwrites the node's file with the shared configuration.
  const isRunningKept = shared.length === 0 && !hasGeneratedConfig(node)
  return [
    ...running.map(({ origin, featureGates }) => ({ origin, gates: Object.entries(featureGates), isKept: isRunningKept })),
    ...shared.map(({ origin, featureGates }) => ({ origin, gates: Object.entries(featureGates), isKept: true })),
    ...(own ? [{ origin: 'the annotation node-args', gates: own.gates, isKept: true }] : []),
  ]
}

/** Returns undefined unless a source sets the gate. */
export function gateOf(name: string, node: Node, evidence: Evidence): boolean | undefined {
  return new Map(gateSourcesOf(node, evidence).flatMap(({ gates }) => gates)).get(name)
}

/** Returns the check for the flags that a release removes. `names` is separated by white space. */
export function removedFlags(names: string): Check {
  return ({ nodes, kubeletArguments }) => {
    const incompatibilities = names.split(/\s+/).flatMap((flag) => {
      const users = nodes.map(keyOf).filter((name) => kubeletArguments.get(name)?.flags.includes(flag))
      if (users.length === 0) return []
      return {
        subject: `kubelet (--${flag})`,
        reason: `The new kubelet does not start with this removed flag, which is set on ${someOf(users)}.`,
        fix: 'Remove it from kubelet-arg in the configuration of k3s or RKE2.',
      }
    })
    const isUnchecked = nodes.length === 0 || nodes.some((node) => !kubeletArguments.has(keyOf(node)))
    return incompatibilities.length > 0 || isUnchecked ? { incompatibilities, isUnchecked } : passed('No node has such an argument.')
  }
}

export function checkResizeCheckpoint(upgrade: Upgrade): Outcome {
  const { nodes } = upgrade
  const users = nodes.filter((node) => gateOf('InPlacePodVerticalScaling', node, upgrade)).map(keyOf)
  const isUnchecked = nodes.length === 0 || nodes.some((node) => gateSourcesOf(node, upgrade).length === 0)
  if (users.length === 0) return isUnchecked ? { isUnchecked } : passed('No kubelet enables that alpha feature gate.')
  const warning = {
    subject: 'kubelet (feature gate InPlacePodVerticalScaling)',
    reason: `The gate is enabled on ${someOf(users)}. The kubelet of v1.32 does not start with the state file of an earlier version.`,
    fix: 'Drain the node and stop its kubelet. Then remove /var/lib/kubelet/pod_status_manager_state.',
  }
  return { warnings: [unproven(warning)], isUnchecked }
}
