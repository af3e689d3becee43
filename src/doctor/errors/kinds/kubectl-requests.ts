/** The requests of kubectl that fail because of the state of a pod or a rollout. */
import { sh } from '../../../base/shell-word.js'
import { describePod, namespaceOf } from './advice.js'
import type { Rule } from './failure-kind.js'

const name = String.raw`[a-z\d][a-z\d.-]{0,252}`

const rules: readonly Rule[] = [
  {
    id: 'container-not-started',
    patterns: [new RegExp(`container "${name}" in pod "(?<pod>${name})" is waiting to start: (?<reason>.*)`)],
    explain(error, { pod, reason = '' }) {
      const describe = sh`kubectl describe pod ${pod} -n ${namespaceOf(error)}`
      if (reason.startsWith('PodInitializing'))
        return {
          cause: 'gets no log, because an init container of the pod has not finished',
          remedy:
            'Read the log of that init container with "kubectl logs POD -c NAME", and fix its error or start the server that it waits for.',
          commands: [describe],
        }
      const remedy = /image/i.test(reason)
        ? "Correct the image's name and tag, or add imagePullSecrets for a private registry."
        : "The pod's events have the reason, which is usually a missing ConfigMap or Secret, a volume or the network plugin."
      return { cause: 'gets no log, because the container has not started', remedy, commands: [describe] }
    },
  },
  {
    id: 'container-not-named',
    patterns: [/a container name must be specified for pod/],
    explain: () => ({
      cause: 'does not know which container of the pod is meant',
      remedy: 'Pass one of the listed names in -c, or --all-containers to "kubectl logs".',
    }),
  },
  {
    id: 'container-not-running',
    patterns: [/unable to upgrade connection: container not found|cannot exec into a container in a completed pod/],
    explain: (error) => ({
      cause: 'cannot enter a container that has exited or has not started',
      remedy:
        'Read its log with "kubectl logs", with --previous if it has restarted, and fix that error. For a shell, run a copy with "kubectl debug --copy-to".',
      commands: [describePod(error)],
    }),
  },
  {
    id: 'pod-not-running',
    patterns: [/unable to forward port because pod is not running|does not have a host assigned/],
    explain: (error) => ({
      cause: 'cannot connect to a pod that has not started',
      remedy:
        'Wait for the pod. If it stays Pending, its events have the reason, which is usually a lack of resources, an unbound PVC or its image.',
      commands: [describePod(error)],
    }),
  },
  {
    id: 'rollout-deadline',
    patterns: [/exceeded its progress deadline|has timed out progressing/],
    explain: () => ({
      cause: 'stops waiting for a rollout whose new pods do not become ready',
      remedy: 'Run the doctor on the cluster to find out why. If the pods only start slowly, raise progressDeadlineSeconds.',
      commands: ['kubectl get pods -A'],
    }),
  },
]

/** These errors only follow from another problem, so any line about that problem says more. */
export const kubectlRequestRules: readonly Rule[] = rules.map((rule) => ({ ...rule, canPass: true, isGeneral: true }))
