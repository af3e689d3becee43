/** Plans a kind configuration for a cluster that exists, so that the file that created it with any release starts it again. */
import { QuorateError } from '../../../base/errors.js'
import { layoutDifferences, type StoredLayout } from '../layout/differences.js'
import { kubeadmVersions } from './kubeadm-documents.js'
import { createdWithout } from './legacy-rules.js'
import type { KindPlan } from './plan.js'
import type { IgnoredField, ReviewOptions } from './review.js'

const unmerged: IgnoredField = {
  field: 'a part of kubeadmConfigPatches',
  reason: 'the cluster keeps the settings that it was created with. To apply the patches as kind does, delete it and create it again',
}

/** Earlier releases ignored the fields from which these settings come. */
const laterSettings = [
  ['apiAddress', 'networking.apiServerAddress'],
  ['noKubeProxy', 'networking.kubeProxyMode'],
  ['containerdPatch', 'a part of containerdConfigPatches'],
  ['registryTls', 'the TLS configuration in containerdConfigPatches'],
  ['dnsDomain', 'networking.dnsDomain in kubeadmConfigPatches'],
  ['dnsSearch', 'networking.dnsSearch'],
] as const

/** Only the file produces these settings, so a plan that lacks one has skipped a patch that the cluster got. */
const patchedSettings = ['components', 'certSans', 'kubelet'] as const

/** Returns the plan by the current rules, unless only earlier rules yield the stored settings. The provider rejects a changed file. */
export async function replanKindCluster(planBy: (options: ReviewOptions) => Promise<KindPlan>, stored: StoredLayout): Promise<KindPlan> {
  const replan = async (options: ReviewOptions): Promise<KindPlan> => withoutLaterSettings(await planBy(options), stored)
  const current = replan({})
  if (await matches(current, stored)) return current
  // The command that created the cluster may have had an --image, which decided the version of the patches.
  for (const kubeadmVersion of kubeadmVersions) {
    const forImage = replan({ kubeadmVersion })
    if (await matches(forImage, stored)) return forImage
  }
  for (const rules of ['0.4.0', '0.3.0', 'legacy'] as const) {
    const earlier = replan({ rules })
    if (!(await matches(earlier, stored))) continue
    const plan = await earlier
    // By the legacy rules, a later patch may have replaced a field that the review lists as applied.
    return { ...plan, ignored: [...plan.ignored, unmerged], applied: rules === 'legacy' ? [] : plan.applied }
  }
  return current
}

function withoutLaterSettings(plan: KindPlan, stored: StoredLayout): KindPlan {
  const settings = { ...plan.layout.settings }
  const ignored = [...plan.ignored]
  for (const [key, field] of laterSettings) {
    if (settings[key] === undefined || stored.settings?.[key] !== undefined) continue
    delete settings[key]
    ignored.push({ field, reason: createdWithout })
  }
  return { ...plan, layout: { ...plan.layout, settings }, ignored }
}

async function matches(plan: Promise<KindPlan>, stored: StoredLayout): Promise<boolean> {
  try {
    const { layout } = await plan
    if (patchedSettings.some((key) => stored.settings?.[key] && !layout.settings?.[key])) return false
    // `up` keeps a cluster's pod network with a warning of its own.
    return layoutDifferences({ ...layout, settings: { ...layout.settings, noPodNetwork: undefined } }, stored).length === 0
  } catch (error) {
    if (error instanceof QuorateError && error.code === 'BadConfig') return false
    throw error
  }
}
