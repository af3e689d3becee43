import type { Pod, Toleration } from '../../../api/types/core-v1.js'
import { notReadyTaint, unreachableTaint } from '../../../api/well-known.js'
import type { AdmissionPlugin } from '../admission.js'
import { on } from '../plugin.js'

const defaultSeconds = 300

/** Adds tolerations for the not-ready and unreachable taints to pods that lack them. They last five minutes by default. */
export function defaultTolerationSeconds(options: { notReadySeconds?: number; unreachableSeconds?: number } = {}): AdmissionPlugin {
  const wanted = [
    { key: notReadyTaint, tolerationSeconds: options.notReadySeconds ?? defaultSeconds },
    { key: unreachableTaint, tolerationSeconds: options.unreachableSeconds ?? defaultSeconds },
  ]
  return {
    name: 'DefaultTolerationSeconds',
    handles: on(['CREATE', 'UPDATE'], 'pods'),
    mutate({ object }) {
      const spec = (object as unknown as Pod).spec
      if (!spec) return
      for (const { key, tolerationSeconds } of wanted)
        if (!spec.tolerations?.some((toleration) => tolerates(toleration, key)))
          spec.tolerations = [...(spec.tolerations ?? []), { key, operator: 'Exists', effect: 'NoExecute', tolerationSeconds }]
    },
  }
}

function tolerates({ key, effect }: Toleration, taint: string): boolean {
  return (!key || key === taint) && (!effect || effect === 'NoExecute')
}
