/** Finds the values that kube-apiserver cannot honor, among flags that it implements. */
import { changesResult, type IgnoredSetting } from '../../component-base/ignored/ignored-settings.js'
import { unservedApis } from './runtime-config.js'

const otherReconciler: IgnoredSetting = {
  setting: '--endpoint-reconciler-type',
  reason: 'the types are lease and none',
  impact: { changesNoResult: 'the kubernetes Service lists the running API servers with either type' },
}

/** Takes the values of --runtime-config and --endpoint-reconciler-type. */
export function ignoredValues(runtimeConfig: readonly string[], reconciler: string): IgnoredSetting[] {
  const ofApis = unservedApis(runtimeConfig)
  if (reconciler === 'lease' || reconciler === 'none') return ofApis
  return [...ofApis, reconciler === 'master-count' ? otherReconciler : { ...otherReconciler, impact: changesResult }]
}
