/**
 * Decides what happens to a request that a copied webhook would have seen. A copy cannot know the webhook's response, so a client's request
 * fails, whatever the failurePolicy. The cluster's own components are admitted, because they only keep running the objects that the source
 * has already admitted.
 */
import { sameJson } from '../../../api/same-json.js'
import type { StatusError } from '../../../api/status.js'
import type { PodTemplateSpec } from '../../../api/types/core-v1.js'
import { type Warning, warning } from '../../../base/warning.js'
import type { UserInfo } from '../../authn/authenticator.js'
import type { AdmissionRequest } from '../admission.js'
import { type AdmissionDeps, admissionForbidden, resourceText } from '../plugin.js'
import type { Hook } from './webhook-source.js'

/** The control plane, the nodes, the controllers, a rehearsal, and the user as whom `quorate up` sets up a cluster. */
const ownUser =
  /^(?:system:(?:apiserver$|kube-|nodes$|node:|serviceaccount:kube-system:)|quorate:fleet$|quorate-rehearse$|kubernetes-super-admin$)/

/** Returns whether a user's requests need the responses of copied webhooks. */
export function needsResponses({ name }: UserInfo, { simulated }: Pick<AdmissionDeps, 'simulated'>): boolean {
  return !ownUser.test(name) && !simulated?.isPermissive
}

/** Returns the warning for a request that is admitted without the webhook's response. */
export function uncalledWarning({ webhook }: Hook): Warning {
  const name = JSON.stringify(webhook.name)
  return warning(`this cluster is a copy, and did not call webhook ${name}, which could deny or change the request`, {
    chosenWith: '--permissive',
  })
}

/** `subject` is the thing that the webhook would have seen. */
export function uncalledWebhook(request: AdmissionRequest, { webhook, configuration, mutates }: Hook, subject: string): StatusError {
  const owner = `${mutates ? 'Mutating' : 'Validating'}WebhookConfiguration ${configuration}`
  return admissionForbidden(
    request,
    `this cluster is a copy, and cannot call webhook ${JSON.stringify(webhook.name)}, which could deny or change ${subject}. ` +
      `Test it on the source with --dry-run=server. To continue without the webhook, delete ${owner} from the copy, ` +
      'or create the copy with --permissive (in the SDK, permissive: true)',
  )
}

const workloads = /^(?:replicationcontrollers|(?:deployments|replicasets|statefulsets|daemonsets)\.apps|(?:cron)?jobs\.batch)$/

interface WorkloadSpec {
  readonly template?: PodTemplateSpec
  readonly jobTemplate?: { readonly spec?: WorkloadSpec }
}

function templateOf(object: AdmissionRequest['object']): PodTemplateSpec | undefined {
  const spec = object?.spec as WorkloadSpec | undefined
  return (spec?.jobTemplate?.spec ?? spec)?.template
}

/** Returns the request with which a controller will create a pod, if this request gives a workload a new template. */
export function podRequestAfter(request: AdmissionRequest): AdmissionRequest | undefined {
  const { resource, subresource, object, oldObject, namespace, name } = request
  if (!workloads.test(resourceText(resource, subresource))) return undefined
  const template = templateOf(object)
  if (!template || sameJson(template, templateOf(oldObject))) return undefined
  return {
    ...request,
    operation: 'CREATE',
    resource: { group: '', version: 'v1', resource: 'pods' },
    kind: { group: '', version: 'v1', kind: 'Pod' },
    object: { metadata: { ...template.metadata, namespace, name }, spec: template.spec },
    oldObject: undefined,
  }
}
