/** The next step for a Service whose pods are not ready, in case no check of pods has found the reason. */
import { findCondition } from '../../../api/conditions.js'
import type { Pod } from '../../../api/types/core-v1.js'
import { sh } from '../../../base/shell-word.js'
import type { Advice } from '../../check.js'
import { kubectlOn } from '../../kubectl.js'
import { subjectOf } from '../../subject.js'
import { quotedEnd } from '../../warnings.js'

/** Returns the advice for the stage at which the pod is stuck. */
export function unreadyAdvice(pod: Pod): Advice {
  const { metadata, spec, status } = pod
  const commands = [kubectlOn('describe', subjectOf('Pod', pod))]
  if (!spec?.nodeName) {
    const why = quotedEnd(findCondition(pod, 'PodScheduled')?.message)
    return { remedy: `The pod has no node${why}. Make sure that its scheduler runs and that a node meets its requirements.`, commands }
  }
  const unready = [...(status?.initContainerStatuses ?? []), ...(status?.containerStatuses ?? [])].find(({ ready }) => !ready)
  if (unready && (!unready.state?.waiting || unready.restartCount > 0))
    return {
      remedy: `Read the log of container ${unready.name}, which has started but is not ready.`,
      commands: [sh`kubectl logs ${metadata.name} -n ${metadata.namespace} -c ${unready.name}`],
    }
  const why = quotedEnd(unready?.state?.waiting?.reason ?? findCondition(pod, 'Ready')?.message)
  return { remedy: `The pod is waiting${why}. Search the kubelet's log on node ${spec.nodeName} for ${metadata.name}.`, commands }
}
