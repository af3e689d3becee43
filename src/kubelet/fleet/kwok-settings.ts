/** Finds kwok's annotations and labels that have no effect on Quorate's simulated nodes, and names what replaces each. */
import type { KubeObject } from '../../api/object.js'
import { kwokNodeAnnotation, simulationPrefix } from '../../api/well-known.js'

export const ignoredKwokReason = 'KwokSettingIgnored'

/** Matches the keys of kwok and of its Stages, such as `pod-ready.stage.kwok.x-k8s.io/delay`. */
const kwokKey = /^(?:[^/]+\.)?kwok\.x-k8s\.io(?:\/|$)/
/** `kwokctl scale` uses this label only to find its own objects. */
const scaleLabel = 'kwok.x-k8s.io/kwokctl-scale'

const use = (key: string): string => `Use the annotation ${simulationPrefix}${key} instead.`

/** The first match applies. */
const replacements: readonly (readonly [RegExp, string])[] = [
  [/^node-not-ready\./, 'To make a node of "quorate node add" NotReady, run "quorate kill NODE".'],
  [/\/jitter-delay$/, 'Simulated pods have no random delays.'],
  [/^pod-(?:create|init-container-running)\..*\/delay$/, use('start-delay')],
  [/^pod-ready\..*\/delay$/, use('ready-after')],
  [/^pod-delete\..*\/delay$/, use('stop-after')],
  [/^pod-(?:complete|container-running-failed)\..*\/delay$/, use('exit-after')],
  [/^pod-init-container-.*\/delay$/, use('CONTAINER.exit-after')],
  [/^pod-.*-failed\..*\/message$/, use('CONTAINER.message')],
  [/^pod-.*-failed\./, use('CONTAINER.exit-code')],
  [/\/usage-cpu$/, use('cpu')],
  [/\/usage-memory$/, use('memory')],
  [/^kwok\.x-k8s\.io\/node$/, `Only a Node with the annotation ${kwokNodeAnnotation}: fake is simulated.`],
]

/** Returns a message for each such annotation and label that the object has, unless its `old` version already had it. */
export function ignoredKwokSettings(kind: 'Node' | 'Pod', { metadata }: KubeObject, old?: KubeObject): readonly string[] {
  const isFake = kind === 'Node' && metadata.annotations?.[kwokNodeAnnotation] === 'fake'
  const messages: string[] = []
  for (const term of ['annotation', 'label'] as const) {
    const now = metadata[`${term}s`]
    for (const key in now) {
      if (!kwokKey.test(key) || now[key] === old?.metadata[`${term}s`]?.[key]) continue
      if (key === scaleLabel || (key === kwokNodeAnnotation && isFake)) continue
      const advice = replacements.find(([pattern]) => pattern.test(key))?.[1] ?? "Quorate does not run kwok's Stages."
      messages.push(`Quorate ignores kwok's ${term} ${key}. ${advice}`)
    }
  }
  return messages
}
