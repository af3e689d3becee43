/** Reports the objects in files whose kinds or versions a copy does not hold. Most are routine, but some stand for pods. */
import { keyOf, type KubeObject, parseApiVersion, type UnknownObject } from '../../api/object.js'
import { removedApi, successorOf } from '../../api/removals/removals.js'
import { kubernetesMinor } from '../../api/version.js'
import { isRecord } from '../../base/record.js'
import type { Effect } from '../copy.js'
import { asOmission, canDecideOutcome, decidingKindLike, effectOfObject, likeLiveCopy } from '../omissions.js'
import { builtinOf } from './kinds.js'
import { irrelevant, type Ledger, unread } from './ledger.js'
import { type ReleaseParts, releasePartsOf, type RenderedObjects } from './releases.js'

/** These kinds run pods even if their manifests have no sign of it. */
const kindsWithPods =
  /^(?:Alertmanager|Application|ArgoCD|Grafana|HelmChart|HelmRelease|IstioOperator|Jaeger|Kafka|Keycloak|MariaDB|OpenTelemetryCollector|Prometheus|PrometheusAgent|RabbitmqCluster|Rollout|ThanosRuler|VirtualMachine)$/
/** These kinds count copies of data or machines, describe images or the pods of other objects, or run pods that nothing depends on. */
const kindsWithoutPods =
  /(?:Topic|Stream|Consumer|KeyValue|BlockPool|Certificate|Policy|Template|Class|Dashboard|Definition|Repository|Automation|Updater|Image|Build|BuildConfig|Workflow|Backup|Snapshot|Secret|Rule)$|^Machine(?:Set|Deployment|Pool)$/
/** These API groups and their subgroups configure policies, machines, cloud services, builds and deliveries. */
const groupsWithoutPods =
  `gatekeeper.sh kyverno.io karpenter.sh karpenter.k8s.aws cluster.x-k8s.io app.k8s.io kops.k8s.io metal3.io services.k8s.aws azure.com
  cnrm.cloud.google.com upbound.io tekton.dev kpack.io shipwright.io backstage.io image.toolkit.fluxcd.io source.toolkit.fluxcd.io
  notification.toolkit.fluxcd.io`.split(/\s+/)
/** The controllers of these GatewayClasses serve the traffic themselves, or use a cloud's load balancer. Others start a proxy. */
const gatewaysWithoutPods = /traefik|cilium|kong|haproxy|gke|aws|amazon|azure|alb/
const countFields = /^(?:replicas?(?:Count)?|instances|numberOfInstances|members|servers|nodes|count|size|clusterSize)$/
const podFields = /^(?:containers|podTemplates?|podSpec)$/
/** No CRD can add a kind to these groups. The core group is not among them, because kubeconfigs and OpenShift's files also say `v1`. */
const workloadGroups = /^(?:apps|autoscaling|batch|policy)$/
const unservedVersion = [
  'These objects have an API version that Quorate does not serve',
  'Use the API versions of v1.31 and later.',
] as const
const unrendered = [
  'The input lacks the objects of these releases',
  'Render each with a tool such as "helm template" or "argocd app manifests", and pass the output too. Leave out an ApplicationSet.',
] as const

export class UncopiedObjects {
  readonly #ledger: Ledger
  readonly #unserved: KubeObject[] = []
  readonly #withPods: KubeObject[] = []
  readonly #releases = new Map<KubeObject, ReleaseParts>()

  constructor(ledger: Ledger) {
    this.#ledger = ledger
  }

  add(object: UnknownObject): void {
    const { apiVersion, kind, metadata } = object
    const { name = metadata.generateName, namespace, uid } = metadata
    const reference = { apiVersion, kind, metadata: { name, namespace, uid } }
    const spelling = spellingRemedy(object)
    const parts = uid ? undefined : releasePartsOf(object)
    if (parts) this.#releases.set(reference, parts)
    else if (canDecideOutcome(object)) this.#unserved.push(reference)
    else if (spelling) this.#addOmitted(reference, 'Kubernetes has no such kind in the API version of these objects', spelling)
    else if (runsPods(object)) this.#withPods.push(reference)
    else this.#addRoutine(object)
  }

  /** Adds the gaps that depend on the objects of the copy. Those can include another version of an object, or the pods of an operator. */
  finish(copied: readonly UnknownObject[], rendered: RenderedObjects): void {
    for (const [release, parts] of this.#releases) {
      if (rendered.isRendered(parts))
        this.#ledger.record('object', release.kind ?? '', irrelevant('The input has the objects of these releases'))
      else this.#addOmitted(release, ...unrendered)
    }
    if (this.#unserved.length + this.#withPods.length === 0) return
    const uids = new Set(copied.flatMap(({ metadata }) => metadata.uid ?? []))
    for (const object of this.#unserved.filter(({ metadata }) => !uids.has(metadata.uid ?? '')))
      this.#addOmitted(object, ...(removalOf(object) ?? unservedVersion))

    const owners = new Set(copied.flatMap(ownerKeysOf))
    const podNamespaces = new Set(copied.filter(({ kind }) => kind === 'Pod').map(({ metadata }) => metadata.namespace))
    for (const object of this.#withPods) {
      const { uid, namespace, name } = object.metadata
      // An export with pods shows all that the operator runs, even if they do not name their owner.
      const isExported = Boolean(uid) && (namespace ? podNamespaces.has(namespace) : podNamespaces.size > 0)
      const hasPods = owners.has(`${object.kind} ${namespace ?? 'default'}/${name}`)
      if (isExported || (hasPods && uid)) {
        this.#addRoutine(object)
      } else if (hasPods) {
        const problem = 'These manifests have no effect on their pods, because their operators do not run in a copy'
        this.#addOmitted(object, problem, 'Leave them out if the cluster already has them.')
      } else {
        const problem = 'The pods of these objects are missing, because their operators do not run in a copy'
        this.#addOmitted(object, problem, 'Use a cluster that runs them as the source, or its export.')
      }
    }
  }

  #addOmitted(object: KubeObject, problem: string, remedy: string): void {
    const { apiVersion, kind = '' } = object
    this.#ledger.record('object', `${kind} ${keyOf(object)} (${apiVersion})`, unread(problem, remedy, { kind, effect: asOmission(object) }))
  }

  #addRoutine(object: KubeObject): void {
    const { apiVersion, kind = '' } = object
    const [reason, remedy] = removalOf(object) ?? [
      'A copy does not hold these kinds',
      'It has only the built-in kinds that affect pods, in the API versions of v1.31 and later. Add others with kubectl.',
    ]
    this.#ledger.record('object', `${kind} (${apiVersion})`, irrelevant(reason))
    this.#ledger.gaps.add(kind, reason, `${kind} (${apiVersion})`, remedy, this.#effectOfRoutine(object))
  }

  #effectOfRoutine(object: KubeObject): Effect {
    if (isLocalConfig(object)) return { changesNoResult: 'the object configures a tool, and no cluster gets it' }
    return object.metadata.uid ? likeLiveCopy : effectOfObject(object)
  }
}

/** Returns the problem and the remedy for an object in an API version that Kubernetes has removed. */
function removalOf({ apiVersion, kind = '' }: Omit<KubeObject, 'metadata'>): readonly [string, string] | undefined {
  const api = removedApi(apiVersion, kind)
  if (!api) return undefined
  const successor = successorOf(api, kind, kubernetesMinor)?.apiVersion
  const problem = `Kubernetes v1.${api.minor} removed the API version of these ${kind} objects, so a copy cannot load them`
  return [problem, successor ? `Migrate them to ${successor}.` : 'No other API version has that kind.']
}

/** Returns the remedy for an object whose kind is a misspelled built-in one. */
function spellingRemedy(object: KubeObject): string | undefined {
  const { apiVersion = '', kind = '' } = object
  const meant = decidingKindLike(kind)
  if (meant && canDecideOutcome({ ...object, kind: meant })) return `Write the kind as ${meant}.`
  const isKnown = builtinOf(object) !== undefined || removalOf(object) !== undefined
  return workloadGroups.test(parseApiVersion(apiVersion).group) && !isKnown ? 'Correct the kind.' : undefined
}

function ownerKeysOf({ metadata: { namespace, ownerReferences } }: KubeObject): string[] {
  return (ownerReferences ?? []).map((owner) => `${owner?.kind} ${namespace}/${owner?.name}`)
}

/** Kustomize and kpt never apply a file with this annotation. */
function isLocalConfig({ metadata }: KubeObject): boolean {
  return metadata.annotations?.['config.kubernetes.io/local-config'] === 'true'
}

/** Guesses from the fields of a custom resource whether its operator creates pods for it. */
function runsPods(object: UnknownObject): boolean {
  const { apiVersion = '', kind = '' } = object
  // An OpenShift Template in a manifest has not been rendered yet.
  if (kind === 'Template') return !object.metadata.uid && describesPods(object.objects)
  const { group } = parseApiVersion(apiVersion)
  if (builtinOf(object) || kindsWithoutPods.test(kind) || groupsWithoutPods.some((each) => `.${group}`.endsWith(`.${each}`))) return false
  if (isLocalConfig(object)) return false
  if (releasePartsOf(object)) return true
  const spec = isRecord(object.spec) ? object.spec : {}
  if (group === 'gateway.networking.k8s.io') return kind === 'Gateway' && !gatewaysWithoutPods.test(String(spec.gatewayClassName))
  if (spec.replicas === 0 || spec.targetRef || spec.scaleTargetRef || spec.forProvider) return false
  return kindsWithPods.test(kind) || Boolean(spec.image ?? spec.imageName) || describesPods(spec)
}

function describesPods(parent: unknown): boolean {
  if (typeof parent !== 'object' || parent === null) return false
  return Object.entries(parent).some(([name, value]) => {
    if (typeof value === 'number') return value > 0 && countFields.test(name)
    return podFields.test(name) || describesPods(value)
  })
}
