/** The objects that admission rejects. */
import { sh } from '../../../base/shell-word.js'
import { rejectionOf } from '../rejection.js'
import { namespaceOf } from './advice.js'
import type { Rule } from './failure-kind.js'

const showWebhooks = 'kubectl get validatingwebhookconfigurations,mutatingwebhookconfigurations'

/** The steps for a webhook that fails, by the error of the call. */
const webhookSteps: readonly (readonly [error: RegExp, step: string])[] = [
  [
    /x509|tls: /,
    "Its certificate does not fit the caBundle in its configuration, or has expired. Issue both again, and restart the webhook's pods.",
  ],
  [
    /service "\S+" not found/,
    'Its Service does not exist. Install its add-on again, or remove the webhook configuration that an uninstalled add-on has left.',
  ],
  [
    /no endpoints available|refused/,
    'Its pods are not ready. Wait for them or repair them, and try again. If its add-on was uninstalled, remove the webhook configuration.',
  ],
  [
    /timeout|deadline exceeded|no route|Address is not allowed/i,
    "Allow traffic from the control plane to the webhook's container port in firewalls, security groups and NetworkPolicies. If the control plane cannot reach the pod network, run the webhook with hostNetwork.",
  ],
]

/** The steps for the denials whose message does not say what to change. */
const denialSteps: readonly (readonly [reason: RegExp, step: string])[] = [
  [
    /is already defined in ingress/,
    'Change the host or path, or remove it from the other Ingress. Two controllers each need a class of their own.',
  ],
  [
    /[Ss]nippet directives are disabled|contains risky annotation/,
    "Replace the snippet with a dedicated annotation. If you trust everyone who can create an Ingress, you can instead set allow-snippet-annotations and annotations-risk-level in the controller's ConfigMap.",
  ],
  [/cannot be used with pathType/, 'Set pathType: ImplementationSpecific for a path with a regular expression.'],
]

export const admissionRules: readonly Rule[] = [
  {
    id: 'webhook-fails',
    patterns: [
      /failed calling (?:admission )?webhook "(?<webhook>[\w.-]{1,253})"/i,
      /conversion webhook for (?<webhook>[\w.-]{1,253})\/.{0,200} failed: /,
    ],
    canPass: true,
    explain: ({ line }, { webhook }) => ({
      cause: `has a request that fails, because the API server cannot call the webhook ${webhook}`,
      // The URL of every webhook ends in a timeout.
      remedy:
        webhookSteps.find(([error]) => error.test(line.replace(/\?timeout=\w+/, '')))?.[1] ??
        "Make the webhook's pods ready, and allow traffic from the control plane to their container port in firewalls and security groups.",
      commands: [showWebhooks],
    }),
  },
  {
    id: 'webhook-denies',
    patterns: [/admission webhook "(?<webhook>[\w.-]{1,253})" denied the request/],
    explain: ({ line }, { webhook }) => ({
      cause: `has an object that the admission webhook ${webhook} denies`,
      remedy:
        denialSteps.find(([reason]) => reason.test(line))?.[1] ??
        "Change the object as the webhook's message demands. An exemption weakens the policy, so ask its owner for one.",
      commands: [showWebhooks],
    }),
  },
  {
    id: 'pods-rejected',
    patterns: [/(?:exceeded|failed) quota: |violates PodSecurity "|serviceaccount "\S+" not found|(?:minimum|maximum) \S+ usage per /],
    explain(error) {
      const { why, remedy } = rejectionOf(error.line, /service account ([\w-]+)\//.exec(error.line)?.[1] ?? namespaceOf(error))
      if (!why) return undefined
      const cause = `cannot create its objects: ${why.replace(' in namespace NAMESPACE', '')}`
      return { cause, remedy, commands: [sh`kubectl describe namespace ${namespaceOf(error)}`] }
    },
  },
  {
    id: 'security-context-constraint',
    patterns: [/unable to validate against any security context constraint/],
    explain: () => ({
      cause: 'cannot create pods, because no SecurityContextConstraints of their ServiceAccount allow their securityContext',
      remedy:
        'Remove the fixed runAsUser, fsGroup or privileges that the error lists, or grant the ServiceAccount a fitting SCC with "oc adm policy add-scc-to-user".',
      commands: ['kubectl get securitycontextconstraints'],
    }),
  },
  {
    id: 'pod-security-policy',
    patterns: [
      /unable to validate against any pod security policy|PodSecurityPolicy: unable to admit pod|no providers available to validate pod/,
    ],
    explain: () => ({
      cause: 'cannot create pods, because their ServiceAccount may use no PodSecurityPolicy that allows them',
      remedy: 'Remove the settings that the error lists, or grant the ServiceAccount the verb use on a policy that allows them.',
    }),
  },
  {
    id: 'missing-priority-class',
    patterns: [/no PriorityClass with name (?<name>[\w.-]{1,253}) was found/],
    explain: (_, { name }) => ({
      cause: `cannot create pods with the PriorityClass ${name}, which does not exist`,
      remedy: 'Create the PriorityClass, or correct or remove priorityClassName.',
      commands: ['kubectl get priorityclasses'],
    }),
  },
  {
    id: 'privileged-disallowed',
    patterns: [/privileged: Forbidden: disallowed by (?:cluster )?policy/],
    explain: () => ({
      cause: 'has a privileged container, which the API server does not allow',
      remedy: 'Remove privileged: true, or start the API server with --allow-privileged=true.',
    }),
  },
  {
    id: 'namespace-terminating',
    patterns: [/in namespace (?<namespace>[\w-]{1,63}) because it is being terminated/],
    canPass: true,
    explain: (_, { namespace }) => ({
      cause: `cannot create objects in namespace ${namespace}, which is being deleted`,
      remedy:
        'Wait for the deletion, and create the namespace again. If it is stuck, its conditions name the finalizers or APIs that block it.',
      commands: [sh`kubectl describe namespace ${namespace}`],
    }),
  },
  {
    id: 'disruption-budget',
    patterns: [/would violate the pod's disruption budget/],
    canPass: true,
    explain: () => ({
      cause: 'cannot evict a pod, because its PodDisruptionBudget allows no disruption',
      remedy: "Repair the workload's unready pods, add a replica, or relax minAvailable or maxUnavailable.",
      commands: ['kubectl get poddisruptionbudgets -A'],
    }),
  },
  {
    id: 'missing-namespace',
    patterns: [/\bnamespaces "(?<name>[\w-]{1,63})" not found/],
    canPass: true,
    explain: (_, { name }) => ({
      cause: `needs the namespace ${name}, which does not exist`,
      remedy: 'Create the namespace first, or correct its name. Also check that the current context is the right cluster.',
      commands: ['kubectl get namespaces'],
    }),
  },
]
