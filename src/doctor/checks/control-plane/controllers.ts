import type { KubeObject } from '../../../api/object.js'
import { changedAt, msSince } from '../../objects/age.js'
import type { Check } from '../../findings/check.js'
import { unlessUnknown } from '../../findings/partly-checked.js'
import { controllerManagerSubjects } from '../../objects/subject.js'
import { entriesIn, entriesText } from '../../objects/lookups.js'
import { controllerManagerLog } from './components.js'

/** Much longer than a busy controller takes to reconcile an object. */
const unseenMs = 90_000

type Observed = KubeObject & { readonly status?: { readonly observedGeneration?: number } }

/** Detects a missing controller manager from unreconciled workloads. It has no Lease if it never ran or runs without leader election. */
export const controllers: Check = {
  id: 'controllers',
  area: 'control-plane',
  title: 'workloads that no controller has reconciled',
  explanation: {
    reads: 'Deployments, StatefulSets and DaemonSets.',
    manually: 'Check that status.observedGeneration catches up with metadata.generation.',
    commands: ['kubectl get deployment NAME -n NAMESPACE -o yaml', controllerManagerLog],
  },
  run(cluster) {
    const isUntouched = (object: Observed) =>
      !object.metadata.deletionTimestamp &&
      (object.status?.observedGeneration ?? 0) < (object.metadata.generation ?? 0) &&
      msSince(cluster.nowMs, changedAt(object)) > unseenMs
    const { deployments, statefulSets, daemonSets } = cluster.known
    const workloads = entriesIn<Observed>({ Deployment: deployments, StatefulSet: statefulSets, DaemonSet: daemonSets })
    const [first, ...others] = workloads.filter(({ object }) => isUntouched(object))
    if (!first) return unlessUnknown([], { deployments })
    const [component, lease] = controllerManagerSubjects
    return [
      {
        cause: 'kube-controller-manager is not reconciling workloads or creating their pods',
        about: [component, ...[first, ...others].map(({ subject }) => subject)],
        because: [lease],
        evidence: [`${entriesText([first, ...others])}: status.observedGeneration is behind metadata.generation`],
        remedy: 'Check that it is running, and read its log.',
        commands: [controllerManagerLog],
      },
    ]
  },
}
