import { sh } from '../../../base/shell-word.js'
import type { Advice } from '../../check.js'
import type { Subject } from '../../subject.js'

/** Identifies the admission plugin or webhook that rejected a pod, from the API server's error. */
export interface Rejection extends Advice {
  readonly why: string
  /** The webhook that cannot be called. `because` has its Service. */
  readonly webhook?: string | undefined
  readonly because?: readonly Subject[]
}

type Reader = readonly [pattern: RegExp, read: (groups: Readonly<Record<string, string | undefined>>, namespace: string) => Rejection]

/** No API field identifies the admission plugin, so these patterns match their messages. */
const readers: readonly Reader[] = [
  [
    /exceeded quota: (?<quota>[^,]+), requested: (?<asked>.+), used: (?<used>.+), limited: (?<hard>\S+)/,
    ({ quota, asked = '', used = '', hard = '' }, namespace) => ({
      why: `ResourceQuota ${quota} is exhausted (${quotaText(asked, used, hard)})`,
      remedy: 'Raise the quota, or reduce the usage in the namespace.',
      commands: [sh`kubectl describe quota ${quota} -n ${namespace}`],
    }),
  ],
  [
    /failed quota: (?<quota>[^:]+): must specify (?<missing>.+)/,
    ({ quota, missing }) => ({
      why: `ResourceQuota ${quota} requires pods to specify ${missing}`,
      remedy: 'Set these requests and limits in the pod template, or set defaults for the namespace with a LimitRange.',
    }),
  ],
  [
    /violates PodSecurity "(?<level>[^"]+)": (?<broken>.+)/,
    ({ level, broken }, namespace) => ({
      why: `they violate Pod Security level ${level} in namespace ${namespace}: ${shortened(broken)}`,
      remedy: "Set the required securityContext fields, or change the namespace's pod-security.kubernetes.io/enforce label.",
    }),
  ],
  [
    /error looking up service account \S+: serviceaccount "(?<name>[^"]+)" not found/,
    ({ name }, namespace) => ({
      why: `ServiceAccount ${namespace}/${name} does not exist`,
      remedy: 'Correct serviceAccountName, or create the ServiceAccount.',
      commands: [sh`kubectl create serviceaccount ${name} -n ${namespace}`],
    }),
  ],
  [
    /(?<rule>(?:minimum|maximum) \S+ usage per \S+ is .+|\S+ max limit to request ratio per \S+ is .+)/,
    ({ rule }, namespace) => ({
      why: `they violate a LimitRange in namespace ${namespace}: ${rule}`,
      remedy: 'Change the requests and limits of the pods, or change the LimitRange.',
      commands: [sh`kubectl describe limitrange -n ${namespace}`],
    }),
  ],
  [
    /failed calling webhook "(?<webhook>[^"]+)": (?<error>.+)/,
    ({ webhook, error = '' }) => {
      const [, name, namespace] = /https:\/\/([^./]+)\.([^./]+)\.svc\b/.exec(error) ?? []
      return {
        why: `the admission webhook ${webhook} is not responding`,
        ...(name
          ? {
              remedy: "Check that the webhook's Service has ready endpoints.",
              commands: [sh`kubectl get endpointslices -n ${namespace} -l kubernetes.io/service-name=${name}`],
            }
          : {
              remedy: 'Check that the webhook server is running. Its address is in its configuration.',
              commands: ['kubectl get validatingwebhookconfigurations,mutatingwebhookconfigurations'],
            }),
        webhook,
        ...(name && namespace ? { because: [{ kind: 'Service', namespace, name }] } : {}),
      }
    },
  ],
  [
    /admission webhook "(?<webhook>[^"]+)" denied the request(?:: (?<reason>.+))?/,
    ({ webhook, reason }) => ({
      why: `the admission webhook ${webhook} denies them${reason ? `: ${shortened(reason)}` : ''}`,
      remedy: "Change the pod template to meet the webhook's requirements.",
    }),
  ],
]

export function rejectionOf(message: string, namespace: string): Rejection {
  for (const [pattern, read] of readers) {
    const groups = pattern.exec(message)?.groups
    if (groups) return read(groups, namespace)
  }
  const reason = message.replace(/^Error creating: |^.* failed error: /, '')
  return { why: shortened(reason), remedy: 'Change the pod template so that the API server accepts it.' }
}

/** Turns three lists such as "cpu=4,pods=10" into a description such as "cpu: 4 of 4 used, 1 more requested". */
function quotaText(asked: string, used: string, hard: string): string {
  const [of, taken] = [hard, used].map((list) => new Map(list.split(',').map((part) => part.split('=') as [string, string])))
  const parts = asked.split(',').map((part) => part.split('='))
  return parts
    .map(([name = '', amount]) => `${name}: ${taken?.get(name) ?? '0'} of ${of?.get(name)} used, ${amount} more requested`)
    .join('; ')
}

const charactersMax = 200
const shortened = (text = '') => (text.length > charactersMax ? `${text.slice(0, charactersMax)} ...` : text)
