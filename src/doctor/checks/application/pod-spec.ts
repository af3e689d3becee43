/** Links the symptoms of a pod to findings about its spec, such as a mistyped quantity or an outdated revision. */
import type { Check } from '../../findings/check.js'
import { amended } from '../../findings/partly-checked.js'
import { specSubject } from '../../objects/subject.js'

/** Returns the same check, with each finding explained by any finding about the spec of its pods. */
export function explainedByPodSpec(check: Check): Check {
  return amended(check, ({ about, because = [] }) => ({
    because: [...because, ...about.filter(({ kind }) => kind === 'Pod').map(specSubject)],
  }))
}
