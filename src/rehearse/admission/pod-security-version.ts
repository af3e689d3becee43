/**
 * Makes Pod Security admission follow the version of the rehearsed cluster. An API server applies its own version of the standards unless a
 * namespace pins an earlier one. A simulation's API server has Quorate's version, so the copy's Namespaces get a pin.
 */
import { keyOf, type UnknownObject } from '../../api/object.js'
import { kubernetesMinor, minorVersionOf } from '../../api/version.js'
import { enforcedViolations, labelsAsOf } from '../../apiserver/admission/pod-security/pod-security.js'
import { enforceLabel, enforceVersionLabel } from '../../api/well-known.js'
import type { ClusterCopy, Gap, Limit } from '../../copy/copy.js'
import { podTemplateOf } from '../../copy/seed/templates.js'
import { someOf } from '../phrases.js'
import type { VersionOptions } from '../versions/check.js'
import { instancesOf, type Survey, surveyOf } from '../versions/survey.js'

export interface Input {
  readonly copy: ClusterCopy
  readonly changes: readonly UnknownObject[]
}

interface Version {
  readonly minor: number
  readonly origin: string
}

const ofServer = 'the API server'

/** With `to`, the target applies, because the control plane is upgraded first. An unknown version leaves the latest standards. */
export function withPodSecurityVersion(copy: ClusterCopy, { to, changes = [] }: Pick<VersionOptions, 'to' | 'changes'>): Input {
  if (![copy.objects, copy.manifests, changes].some((objects) => objects.some(isLabeled))) return { copy, changes }
  const survey = surveyOf(copy, changes)
  const current = currentVersion(copy, survey)
  const minor = to?.minor ?? current?.minor
  if (minor === undefined || minor >= kubernetesMinor) return { copy, changes }
  const pins = new Map<string, string | undefined>()
  const pinned = (object: UnknownObject): UnknownObject => {
    if (!isLabeled(object)) return object
    // A manifest is merged into the earlier Namespace, so it keeps a pin that it does not mention.
    const labels = { [enforceVersionLabel]: pins.get(keyOf(object)), ...object.metadata.labels } as Record<string, string>
    pins.set(keyOf(object), labels[enforceVersionLabel])
    return { ...object, metadata: { ...object.metadata, labels: labelsAsOf(labels, minor) } }
  }
  const gaps = [...copy.gaps, ...(current && !to ? laterRejections(survey, current) : [])]
  const objects = copy.objects.map(pinned)
  const manifests = copy.manifests.map(pinned)
  return { copy: { ...copy, objects, manifests, gaps }, changes: changes.map(pinned) }
}

function isNamespace({ apiVersion, kind }: UnknownObject): boolean {
  return kind === 'Namespace' && apiVersion === 'v1'
}

function isLabeled(object: UnknownObject): boolean {
  return isNamespace(object) && [enforceLabel, enforceVersionLabel].some((key) => object.metadata.labels?.[key] !== undefined)
}

/** The newest API server counts, because the others follow it. */
function currentVersion({ serverVersion }: ClusterCopy, survey: Survey): Version | undefined {
  const server = minorVersionOf(serverVersion) ?? instancesOf('kube-apiserver', survey).at(-1)?.minor
  if (server !== undefined) return { minor: server, origin: ofServer }
  const kubelet = instancesOf('kubelet', survey).at(-1)
  return kubelet && { minor: kubelet.minor, origin: 'the newest kubelet' }
}

/** The control plane can be newer than its kubelets, and an upgrade without `--to` can lead to any version. */
function laterRejections({ objects, workloads }: Survey, { minor, origin }: Version): Gap[] {
  const labelsByName = new Map(objects.filter(isNamespace).map(({ metadata }) => [metadata.name, metadata.labels]))
  const rejected = workloads.filter(({ object, namespace, spec }) => {
    const labels = labelsByName.get(namespace) ?? {}
    const pod = { metadata: (podTemplateOf(object) ?? object).metadata ?? {}, spec }
    return enforcedViolations(labels, pod).length > 0 && enforcedViolations(labelsAsOf(labels, minor), pod).length === 0
  })
  if (rejected.length === 0) return []
  const names = someOf(rejected.map(({ subject }) => subject))
  const message = `Pod Security admits the pods of ${names} in v1.${minor}, the version of ${origin}, but a later version rejects them. Pass --upgrade --to VERSION to check the version of the control plane after its upgrade.`
  const limit: Limit = { uses: ['upgrade'], otherwise: { changesNoResult: 'only an upgrade changes the version of the API server' } }
  const omitted = rejected.map(({ subject, namespace }) => ({ subject: `${subject} (Pod Security)`, namespace }))
  return [{ kind: 'Namespace', message, omitted: origin === ofServer ? omitted.map((part) => ({ ...part, limit })) : omitted }]
}
