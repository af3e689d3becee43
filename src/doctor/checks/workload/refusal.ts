import { sh } from '../../../base/shell-word.js'
import type { Subject } from '../../subject.js'

/** What the API server said when it refused to create a pod, in terms of who refused. */
export interface Refusal {
  readonly why: string
  readonly remedy: string
  /** The webhook that cannot be asked, and the Service that it is behind. */
  readonly webhook?: string | undefined
  readonly because?: readonly Subject[]
}

type Reader = readonly [pattern: RegExp, read: (groups: Readonly<Record<string, string | undefined>>, namespace: string) => Refusal]

/** The API has no field for it: these are the words of its admission plugins. */
const readers: readonly Reader[] = [
  [
    /exceeded quota: (?<quota>[^,]+), requested: (?<asked>.+), used: (?<used>.+), limited: (?<hard>\S+)/,
    ({ quota, asked = '', used = '', hard = '' }, namespace) => ({
      why: `ResourceQuota ${quota} is used up: ${quotaText(asked, used, hard)}`,
      remedy: sh`Raise the quota, or free some of it: kubectl describe quota ${quota} -n ${namespace}`,
    }),
  ],
  [
    /failed quota: (?<quota>[^:]+): must specify (?<missing>.+)/,
    ({ quota, missing }) => ({
      why: `ResourceQuota ${quota} takes only pods that specify ${missing}`,
      remedy: 'Set these requests and limits in the pod template, or defaults for the namespace with a LimitRange.',
    }),
  ],
  [
    /violates PodSecurity "(?<level>[^"]+)": (?<broken>.+)/,
    ({ level, broken }, namespace) => ({
      why: `Pod Security ${level} of namespace ${namespace} forbids them: ${shortened(broken)}`,
      remedy:
        'Set the securityContext that it asks for, or another level in the label pod-security.kubernetes.io/enforce of the namespace.',
    }),
  ],
  [
    /error looking up service account \S+: serviceaccount "(?<name>[^"]+)" not found/,
    ({ name }, namespace) => ({
      why: `ServiceAccount ${namespace}/${name} does not exist`,
      remedy: sh`Create it, or correct serviceAccountName: kubectl create serviceaccount ${name} -n ${namespace}`,
    }),
  ],
  [
    /(?<rule>(?:minimum|maximum) \S+ usage per \S+ is .+|\S+ max limit to request ratio per \S+ is .+)/,
    ({ rule }, namespace) => ({
      why: `a LimitRange of namespace ${namespace} forbids them: ${rule}`,
      remedy: sh`Change the requests and limits of the pods, or the LimitRange: kubectl describe limitrange -n ${namespace}`,
    }),
  ],
  [
    /failed calling webhook "(?<webhook>[^"]+)": (?<error>.+)/,
    ({ webhook, error = '' }) => {
      const [, name, namespace] = /https:\/\/([^./]+)\.([^./]+)\.svc\b/.exec(error) ?? []
      return {
        why: `the admission webhook ${webhook} does not answer`,
        remedy: name
          ? sh`See whether its pods run: kubectl get endpointslices -n ${namespace} -l kubernetes.io/service-name=${name}`
          : 'See whether what serves the webhook runs: kubectl get validatingwebhookconfigurations,mutatingwebhookconfigurations',
        webhook,
        ...(name && namespace ? { because: [{ kind: 'Service', namespace, name }] } : {}),
      }
    },
  ],
  [
    /admission webhook "(?<webhook>[^"]+)" denied the request(?:: (?<reason>.+))?/,
    ({ webhook, reason }) => ({
      why: `the admission webhook ${webhook} denies them${reason ? `: ${shortened(reason)}` : ''}`,
      remedy: 'Change the pod template as it asks.',
    }),
  ],
]

export function refusalOf(message: string, namespace: string): Refusal {
  for (const [pattern, read] of readers) {
    const groups = pattern.exec(message)?.groups
    if (groups) return read(groups, namespace)
  }
  const reason = message.replace(/^Error creating: |^.* failed error: /, '')
  return { why: shortened(reason), remedy: 'Change the pod template so that the API server takes it.' }
}

/** Each list is "cpu=4,pods=10", of the same names: "cpu 4 of 4 taken, 1 more asked for". */
function quotaText(asked: string, used: string, hard: string): string {
  const [of, taken] = [hard, used].map((list) => new Map(list.split(',').map((part) => part.split('=') as [string, string])))
  const parts = asked.split(',').map((part) => part.split('='))
  return parts
    .map(([name = '', amount]) => `${name} ${taken?.get(name) ?? '0'} of ${of?.get(name)} taken, ${amount} more asked for`)
    .join('; ')
}

const charactersMax = 200
const shortened = (text = '') => (text.length > charactersMax ? `${text.slice(0, charactersMax)}...` : text)
