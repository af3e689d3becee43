/** Finds Services that seem to miss their workload. A spec does not prove which ports are open, so every finding is latent. */
import type { Pod, Service } from '../../../api/types/core-v1.js'
import type { Finding } from '../../check.js'
import { kubectlOn } from '../../kubectl.js'
import { type Subject, subjectOf, subjectText } from '../../subject.js'
import { containersOf, declared, mentions, numberOf } from './container-ports.js'
import { labelsText, selectsPod, selectsPods } from './services.js'
import type { Template } from './templates.js'

/** Returns the subject that stands for a Service's choice of pods. */
export const selectorSubject = (service: Service): Subject => subjectOf('Selector', service)

/** Returns whether the pod declares or probes a target of the Service. Its arguments and variables may be those of a client. */
function serves({ spec }: Service, pod: Pod): boolean {
  return (spec?.ports ?? []).some((port) =>
    typeof port.targetPort === 'string'
      ? declared(pod).some(({ name }) => name === port.targetPort)
      : containersOf(pod).some((container) => mentions({ ...container, env: [], args: [], command: [] }, numberOf(port))),
  )
}

/** Returns a finding if the Service passes over a workload that has its name or its port. The lists are those of its namespace. */
export function miswired(service: Service, services: readonly Service[], templates: readonly Template[]): Finding | undefined {
  const subject = subjectOf('Service', service)
  const selected = templates.filter(({ pod }) => selectsPod(service, pod))
  const isNamesake = ({ workload }: Template) => workload.name === subject.name
  if (service.spec?.type === 'ExternalName' || selected.some(isNamesake)) return undefined
  const isUnserved = ({ pod }: Template) => !services.some((each) => each.spec?.clusterIP !== 'None' && selectsPod(each, pod))
  const isServed = selected.some(({ pod }) => serves(service, pod))
  // After a blue-green switch, the old workload has the name, and the new one has the port but no Service of its own.
  if (isServed && !selected.some(({ workload }) => services.some(({ metadata }) => metadata.name === workload.name))) return undefined
  const meant = templates.find(isNamesake) ?? templates.find((each) => !isServed && serves(service, each.pod) && isUnserved(each))
  if (!meant) return undefined
  const matched = selected[0] ? subjectText(selected[0].workload) : 'no workload'
  const fault = selectsPods(service)
    ? `has the selector ${labelsText(service.spec?.selector ?? {})}, which matches ${matched}`
    : 'has no selector'
  return {
    cause: `${subjectText(subject)} ${fault}, so it misses the pods of ${subjectText(meant.workload)} (labels ${labelsText(meant.pod.metadata.labels ?? {})})`,
    about: [subject, selectorSubject(service)],
    evidence: [`${subjectText(meant.workload)} has the ${isNamesake(meant) ? 'name' : 'target port'} of the Service`],
    remedy: 'Correct the selector.',
    commands: [kubectlOn('edit', subject)],
    isLatent: true,
  }
}
