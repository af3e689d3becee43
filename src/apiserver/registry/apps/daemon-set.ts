import type { DaemonSet } from '../../../api/types/apps-v1.js'
import { samePodTemplate } from '../../../api/quantity-forms.js'
import type { Strategy } from '../strategy.js'

const annotation = 'deprecated.daemonset.template.generation'

/** Maintains the deprecated template generation annotation for older controllers. */
export const daemonSetStrategy: Strategy<DaemonSet> = {
  resource: { group: 'apps', resource: 'daemonsets' },
  prepareForCreate(set) {
    setTemplateGeneration(set, Math.max(templateGeneration(set), 1))
  },
  prepareForUpdate(set, old) {
    const before = templateGeneration(old)
    setTemplateGeneration(set, samePodTemplate(set.spec?.template, old.spec?.template) ? before : before + 1)
  },
  prepareForStatusUpdate: (set, old) => setTemplateGeneration(set, templateGeneration(old)),
}

function templateGeneration({ metadata }: DaemonSet): number {
  return Number(metadata.annotations?.[annotation] ?? '0') || 0
}

function setTemplateGeneration(set: DaemonSet, generation: number): void {
  set.metadata.annotations = { ...set.metadata.annotations, [annotation]: String(generation) }
}
