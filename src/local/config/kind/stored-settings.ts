/** Finds the settings without effect that an existing cluster got from its kind configuration, for an `up` without the file. */
import { isDeepStrictEqual } from 'node:util'
import { ignoredKubeletFields } from '../../../components/kubelet/ignored-fields.js'
import { checkArgs } from '../../../component-base/components/check-args.js'
import { changesResult, type IgnoredSetting } from '../../../component-base/ignored/ignored-settings.js'
import { withCurrentArgs } from '../layout/current-args.js'
import type { ClusterSettings, NodeSettings } from '../layout/settings.js'
import { type IgnoredField, Review } from './review.js'

/** An error would leave the user no way to start the cluster, because its settings cannot be changed. */
const asCreated = { chosenWith: '`up` without --config, which starts the cluster as it was created' }

export async function ignoredStoredSettings(
  { components = {}, kubelet = {}, upstream }: ClusterSettings,
  nodes: readonly { readonly name: string; readonly settings?: NodeSettings }[],
  runtime: Review['runtime'],
): Promise<IgnoredField[]> {
  const review = new Review(runtime, upstream?.version)
  if (review.isUpstream('kubelet')) return []
  const of = (owner: string, ignored: readonly IgnoredSetting[]): IgnoredField[] =>
    ignored.map(({ setting, reason, impact }) => ({
      field: `${setting} of ${owner}`,
      reason,
      impact: impact === changesResult ? asCreated : impact,
    }))
  const fields = of('the KubeletConfiguration', ignoredKubeletFields(kubelet))
  const current = new Map(Object.entries(withCurrentArgs({ components }).components ?? {}))
  for (const [component, { args = [] }] of Object.entries(components)) {
    if (review.isUpstream(component)) continue
    const currentArgs = current.get(component)?.args ?? []
    for (const { name, value } of args.filter((arg) => !currentArgs.some((kept) => isDeepStrictEqual(kept, arg))))
      fields.push({ field: `--${name}=${value} of ${component}`, reason: 'the component no longer accepts it', impact: asCreated })
    fields.push(...of(component, (await checkArgs(component, currentArgs)).ignored))
  }
  for (const { name, settings } of nodes)
    if (settings?.kubeletArgs) fields.push(...of(`the kubelet on ${name}`, (await checkArgs('kubelet', settings.kubeletArgs)).ignored))
  return fields
}
