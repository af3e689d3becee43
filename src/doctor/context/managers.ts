/** Names the tool that manages an object, because it would undo an edit that is made with kubectl. */
import type { KubeObject } from '../../api/object.js'
import { releaseAnnotation } from '../changes/helm-records.js'
import { type Subject, subjectText } from '../objects/subject.js'

/** The tools that install Helm releases come before Helm, because the change belongs in their source. */
export function managerAdvice(subject: Subject, { metadata }: KubeObject): string | undefined {
  const { labels = {}, annotations = {}, ownerReferences = [] } = metadata
  const advice = (manager: string, source: string): string =>
    `${manager} manages ${subjectText(subject)} and would undo an edit, so make the change in ${source}.`
  const owner = ownerReferences.find(({ controller, apiVersion }) => controller && apiVersion.includes('.'))
  if (owner) return advice(`${owner.kind} ${owner.name}`, `that ${owner.kind}`)
  const application = annotations['argocd.argoproj.io/tracking-id']?.split(':')[0] ?? labels['argocd.argoproj.io/instance']
  if (application) return advice(`The Argo CD Application ${application}`, 'its repository')
  const kustomization = labels['kustomize.toolkit.fluxcd.io/name']
  if (kustomization) return advice(`The Flux Kustomization ${kustomization}`, 'its repository')
  const helmRelease = labels['helm.toolkit.fluxcd.io/name']
  if (helmRelease) return advice(`The Flux HelmRelease ${helmRelease}`, 'its values or chart')
  const release = annotations[releaseAnnotation]
  return release && advice(`The Helm release ${release}`, 'its values or chart')
}
