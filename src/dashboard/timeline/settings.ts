/** Finds the values of the flags that control a failover. */
import { isBeforeMinor } from '../../api/version.js'
import { flagsIn } from '../../base/flags-in.js'
import type { Setting } from '../model.js'
import type { ApiCache } from '../observe/api-cache.js'

/** Reads a flag from the component's static pods. `fallback` is the flag's default. */
export function settingOf(cache: ApiCache, component: string, flag: string, fallback: string): Setting {
  const [container] = cache.staticPods(component).flatMap(({ spec }) => spec?.containers ?? [])
  if (!container) return { component, flag, value: fallback, isAssumed: true }
  return { component, flag, value: flagsIn([...(container.command ?? []), ...(container.args ?? [])]).get(flag) ?? fallback }
}

/** Kubernetes v1.32 raised the default. The kubelet's version stands in for the controller manager's, which may not be visible. */
export function graceSetting(cache: ApiCache, node: string): Setting {
  const version = cache.nodes.get(node)?.status?.nodeInfo?.kubeletVersion
  return settingOf(cache, 'kube-controller-manager', 'node-monitor-grace-period', isBeforeMinor(version, 32) ? '40s' : '50s')
}
