/** Adapts the stored flags of a cluster for new manifests, such as those of a restored cluster or an added node. */
import { silentLogger } from '../../../base/logger.js'
import { currentFlags } from '../../../components/kubelet/earlier-manifests.js'
import type { Arg, ClusterSettings } from './settings.js'

/** The release that created the cluster has checked the flags, and also the scheduler's file, whose errors --best-effort can waive. */
export function withCurrentArgs(settings: ClusterSettings): ClusterSettings {
  const components = Object.entries(settings.components ?? {}).map(([component, extras]) => {
    const words = (extras.args ?? []).map(({ name, value }) => `--${name}=${value}`)
    return [component, { ...extras, args: currentFlags(component, words, silentLogger).map(argOf) }] as const
  })
  return { ...settings, components: Object.fromEntries(components) }
}

function argOf(word: string): Arg {
  const equals = word.indexOf('=')
  return { name: word.slice('--'.length, equals), value: word.slice(equals + 1) }
}
