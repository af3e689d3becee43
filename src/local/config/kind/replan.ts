/** Plans a kind configuration for a cluster that exists, so that the file that created it with any release starts it again. */
import { QuorateError } from '../../../base/errors.js'
import { layoutDifferences, type StoredLayout } from '../layout/differences.js'
import type { PatchRules } from './legacy-rules.js'
import type { KindPlan } from './plan.js'
import type { IgnoredField } from './review.js'

const unmerged: IgnoredField = {
  field: 'a part of kubeadmConfigPatches',
  reason: 'the cluster keeps the settings that it was created with. To apply the patches as kind does, delete it and create it again',
}

/** Returns the plan by the current rules, unless only earlier rules yield the stored settings. The provider rejects a changed file. */
export async function replanKindCluster(planBy: (rules: PatchRules) => Promise<KindPlan>, stored: StoredLayout): Promise<KindPlan> {
  const current = planBy('current')
  if (await matches(current, stored)) return current
  for (const rules of ['0.3.0', 'legacy'] as const) {
    const earlier = planBy(rules)
    if (!(await matches(earlier, stored))) continue
    const plan = await earlier
    // By the legacy rules, a later patch may have replaced a field that the review lists as applied.
    return { ...plan, ignored: [...plan.ignored, unmerged], applied: rules === 'legacy' ? [] : plan.applied }
  }
  return current
}

async function matches(plan: Promise<KindPlan>, stored: StoredLayout): Promise<boolean> {
  try {
    const { layout } = await plan
    // `up` keeps a cluster's pod network with a warning of its own.
    return layoutDifferences({ ...layout, settings: { ...layout.settings, noPodNetwork: undefined } }, stored).length === 0
  } catch (error) {
    if (error instanceof QuorateError && error.code === 'BadConfig') return false
    throw error
  }
}
