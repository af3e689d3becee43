/** Plans a kind configuration for a cluster that exists. */
import { QuorateError } from '../../../base/errors.js'
import { layoutDifferences, type StoredLayout } from '../layout/differences.js'
import { kubeadmVersions } from './kubeadm-documents.js'
import type { KindPlan } from './plan.js'
import type { ReviewOptions } from './review.js'

/** Only the file produces these settings, so a plan that lacks one has skipped a patch that the cluster got. */
const patchedSettings = ['components', 'certSans', 'kubelet', 'etcdArgs', 'kubeadm'] as const

/**
 * The command that created the cluster may have had an --image, which decided the version of the patches. Returns the plan for the
 * version that yields the stored settings. If none does, the provider rejects the plan as a changed file.
 */
export async function replanKindCluster(planBy: (options: ReviewOptions) => Promise<KindPlan>, stored: StoredLayout): Promise<KindPlan> {
  const current = planBy({ exists: true })
  if (await matches(current, stored)) return current
  for (const kubeadmVersion of kubeadmVersions) {
    const forImage = planBy({ exists: true, kubeadmVersion })
    if (await matches(forImage, stored)) return forImage
  }
  return current
}

async function matches(plan: Promise<KindPlan>, stored: StoredLayout): Promise<boolean> {
  try {
    const { layout } = await plan
    if (patchedSettings.some((key) => stored.settings?.[key] && !layout.settings?.[key])) return false
    return layoutDifferences(layout, stored).length === 0
  } catch (error) {
    if (error instanceof QuorateError && error.code === 'BadConfig') return false
    throw error
  }
}
