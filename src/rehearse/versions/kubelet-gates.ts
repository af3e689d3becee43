/** Finds the feature gates with which the kubelet of the target version refuses to start. */
import { groupBy } from '../../api/lists.js'
import { keyOf } from '../../api/object.js'
import type { Node } from '../../api/types/core-v1.js'
import type { VersionFinding } from '../../availability/version-check.js'
import { counted } from '../../base/counted.js'
import { someOf } from '../phrases.js'
import type { Evidence } from './notes/evidence.js'
import { gateSourcesOf } from './notes/kubelets.js'
import { type CheckResult, combined, unproven } from './result.js'
import { rejectedGates } from './settings.js'
import type { Target } from './target.js'

/** `nodes` are those that get the new kubelet. */
export function checkKubeletGates(evidence: Evidence, nodes: readonly Node[], target: Target): CheckResult {
  const sources = nodes.map((node) => ({ node: keyOf(node), all: gateSourcesOf(node, evidence) }))
  const uses = sources.flatMap(({ node, all }) =>
    all.flatMap(({ gates, origin, isKept }) => rejectedGates(gates, target).map((rejection) => ({ ...rejection, node, origin, isKept }))),
  )
  const findings = [...groupBy(uses, ({ setting }) => setting)].map(([setting, group]): CheckResult => {
    const kept = group.filter(({ isKept }) => isKept)
    const shown = kept.length > 0 ? kept : group
    const listed = (key: 'node' | 'origin' | 'change'): string => someOf([...new Set(shown.map((use) => use[key]))])
    const finding: VersionFinding = {
      check: 'setting',
      subject: `kubelet (${setting})`,
      reason: `${listed('change')}, so the kubelet does not start with it. It is set for ${listed('node')}, according to ${listed('origin')}.`,
      fix: `Remove it from the kubelet's configuration${kept.length > 0 ? ' first' : ', unless the upgrade replaces that'}.`,
    }
    return kept.length > 0 ? { incompatibilities: [finding] } : { warnings: [unproven(finding)] }
  })
  const hidden = sources.filter(({ all }) => all.length === 0).length
  const unchecked = hidden > 0 ? [`The kubelet's feature gates are not visible on ${counted(hidden, 'node')}.`] : []
  return combined([...findings, { unchecked }])
}
