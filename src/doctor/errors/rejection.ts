/** Identifies the admission plugin or webhook that rejected a pod. No API field names it, so the patterns match the API server's error. */
import { amountOf, compareAmounts } from '../../api/resource-usage/amount.js'
import type { LimitRangeItem } from '../../api/types/core-v1.js'
import { sh } from '../../base/shell-word.js'
import { resources } from '../../client/resources.js'
import { unlessFailed } from '../reads/out-of-reach.js'
import type { Snapshot } from '../snapshot/snapshot.js'
import { type Conclusion, quoted } from '../findings/conclusion.js'

/** `range` is the name of the LimitRange behind the error, if that is known. */
export function rejectionOf(error: string, namespace: string, range?: string): Conclusion {
  const [, quota, asked = '', used = '', hard = ''] =
    /exceeded quota: ([^,]+), requested: (.+), used: (.+), limited: (\S+)/.exec(error) ?? []
  if (quota) {
    const [first, ...others] = quotaTexts(asked, used, hard)
    return {
      why: `ResourceQuota ${quota} is exhausted (${first})`,
      remedy: `${others.map((text) => `It also limits ${text}. `).join('')}Raise the quota, or reduce the usage in the namespace.`,
      commands: [sh`kubectl describe quota ${quota} -n ${namespace}`],
    }
  }
  const [, strictQuota, missing] = /failed quota: ([^:]+): must specify (.+)/.exec(error) ?? []
  if (strictQuota)
    return {
      why: `ResourceQuota ${strictQuota} requires pods to specify ${missing?.replace(/ for: [^;]+/g, '').replaceAll(';', ',')}`,
      remedy: `In the pod template, set ${missing}. Or set default requests and limits for the namespace with a LimitRange.`,
    }
  const [, level, violations] = /violates PodSecurity "([^"]+)": (.+)/.exec(error) ?? []
  if (level)
    return {
      why: `they violate Pod Security level ${level} in namespace ${namespace}`,
      message: quoted(violations),
      remedy:
        "Set the required securityContext fields. Lowering the namespace's pod-security.kubernetes.io/enforce label would admit all such pods.",
    }
  const [, account] = /error looking up service account \S+: serviceaccount "([^"]+)" not found/.exec(error) ?? []
  if (account)
    return {
      why: `ServiceAccount ${namespace}/${account} does not exist`,
      remedy: 'Correct serviceAccountName, or create the ServiceAccount.',
      commands: [sh`kubectl create serviceaccount ${account} -n ${namespace}`],
    }
  const toFit = {
    remedy: 'Set requests and limits in the pod template that fit, or change the LimitRange.',
    commands: [range ? sh`kubectl edit limitrange ${range} -n ${namespace}` : sh`kubectl describe limitrange -n ${namespace}`],
  }
  const [, request, resource, limit] = requestAboveLimit.exec(error) ?? []
  if (range && request)
    return { why: `LimitRange ${range} sets a default ${resource} limit of ${limit}, below their request of ${request}`, ...toFit }
  const [message] = /(?:minimum|maximum) \S+ usage per \S+ is .+|\S+ max limit to request ratio per \S+ is .+/.exec(error) ?? []
  if (message) return { why: `they violate ${range ? `LimitRange ${range}` : `a LimitRange in namespace ${namespace}`}`, message, ...toFit }
  const [, unreachable] = /failed calling webhook "([^"]+)": /.exec(error) ?? []
  if (unreachable) return { why: `the admission webhook ${unreachable} is not responding`, ...webhookAdvice(error) }
  const remedy = 'Change the pod template so that the API server accepts it.'
  const [, webhook, reason] = /admission webhook "([^"]+)" denied the request(?:: (.+))?/.exec(error) ?? []
  if (webhook) return { why: `the admission webhook ${webhook} denies them`, message: quoted(reason), remedy }
  return { why: '', message: quoted(error.replace(/^Error creating: |^.* failed error: /, '')), remedy }
}

function webhookAdvice(error: string): Omit<Conclusion, 'why'> {
  const [, name, namespace] = /https:\/\/([^./]+)\.([^./]+)\.svc\b/.exec(error) ?? []
  if (!name || !namespace)
    return {
      remedy: 'Check that the webhook server is running. Its address is in its configuration.',
      commands: ['kubectl get validatingwebhookconfigurations,mutatingwebhookconfigurations'],
    }
  return {
    remedy: "Check that the webhook's Service has ready endpoints.",
    commands: [sh`kubectl get endpointslices -n ${namespace} -l kubernetes.io/service-name=${name}`],
    because: [{ kind: 'Service', namespace, name }],
  }
}

/** Turns three lists such as "cpu=4,pods=10" into descriptions such as "cpu: 4 of 4 used, 1 more requested". */
function quotaTexts(asked: string, used: string, hard: string): readonly string[] {
  const [of, taken] = [hard, used].map((list) => new Map(list.split(',').map((part) => part.split('=') as [string, string])))
  const parts = asked.split(',').map((part) => part.split('='))
  return parts.map(([name = '', amount]) => `${name}: ${taken?.get(name) ?? '0'} of ${of?.get(name)} used, ${amount} more requested`)
}

/** Returns the name of the LimitRange whose default limit for the resource is `limit`. */
export async function rangeWithDefault(cluster: Snapshot, namespace: string, resource: string, limit: string): Promise<string | undefined> {
  const isLimit = (value: string | undefined) => value !== undefined && compareAmounts(amountOf(value), amountOf(limit)) === 0
  return rangeWith(cluster, namespace, (item) => isLimit(item.default?.[resource]))
}

const requestAboveLimit = /"([^"]+)": must be less than or equal to (\S+) limit of ([\w.]+)/

/** Returns the name of the LimitRange behind an admission error, which only quotes its bound or default. */
export async function violatedRange(cluster: Snapshot, namespace: string, message: string): Promise<string | undefined> {
  const [, , limited, limit = ''] = requestAboveLimit.exec(message) ?? []
  if (limited) return rangeWithDefault(cluster, namespace, limited, limit)
  const [, bound, resource = '', type, value] = /(min|max)imum (\S+) usage per (\S+) is ([\d.]*\w+)/.exec(message) ?? []
  const [, ratioOf] = /(\S+) max limit to request ratio per/.exec(message) ?? []
  if (ratioOf) return rangeWith(cluster, namespace, (item) => item.maxLimitRequestRatio?.[ratioOf] !== undefined)
  if (bound !== 'min' && bound !== 'max') return undefined
  return rangeWith(cluster, namespace, (item) => item.type === type && item[bound]?.[resource] === value)
}

async function rangeWith(cluster: Snapshot, namespace: string, test: (item: LimitRangeItem) => boolean): Promise<string | undefined> {
  const ranges = await unlessFailed(cluster.list(resources.limitRanges))
  return ranges?.find(({ metadata, spec }) => metadata.namespace === namespace && spec?.limits.some(test))?.metadata.name
}
