/** Links the symptoms of a pod to findings about its spec, such as a mistyped quantity or an outdated revision. */
import type { Check } from '../../check.js'
import type { Subject } from '../../subject.js'

/** Returns the subject that stands for the spec of a pod. */
export const specSubject = (pod: Subject): Subject => ({ ...pod, kind: 'PodSpec' })

/** Returns the same check, with each finding explained by any finding about the spec of its pods. */
export function explainedByPodSpec(check: Check): Check {
  return {
    ...check,
    run: async (cluster) =>
      (await check.run(cluster)).map((finding) => ({
        ...finding,
        because: [...(finding.because ?? []), ...finding.about.filter(({ kind }) => kind === 'Pod').map(specSubject)],
      })),
  }
}
