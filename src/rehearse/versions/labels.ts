/** Finds the workloads that select nodes by a label that Kubernetes has removed or deprecated. */
import { deprecatedLabels, masterLabel } from '../../api/removals/removals.js'
import type { Node, NodeSelectorTerm, PodSpec } from '../../api/types/core-v1.js'
import { controlPlaneLabel } from '../../api/well-known.js'
import type { VersionFinding } from '../../availability/version-check.js'
import type { Named } from '../../copy/version-facts.js'
import { isRequiredSpread } from '../fit.js'
import { type CheckResult, combined } from './result.js'
import { instancesOf, type Survey } from './survey.js'
import type { Target } from './target.js'

export function checkLabels(survey: Survey, target: Target): CheckResult {
  const isRemoved = target.minor >= masterLabel.minor && !keepsMasterLabel(survey)
  const users = [
    ...survey.workloads.flatMap((workload) => requiredLabels(workload.spec).map((label) => ({ named: workload, label }))),
    ...survey.facts.masterLabelUsers.map((named) => ({ named, label: masterLabel.key })),
  ]
  return combined(
    users.map(({ named, label }) =>
      label === masterLabel.key && isRemoved ? { incompatibilities: [ofRemoved(named)] } : { warnings: [ofDeprecated(named, label)] },
    ),
  )
}

/** Returns whether the label has outlived its removal from kubeadm, or comes from another installer. */
function keepsMasterLabel(survey: Survey): boolean {
  const later = new Set(instancesOf('kubelet', survey).flatMap(({ place, minor }) => (minor >= masterLabel.minor ? place : [])))
  const hasOtherInstaller = ({ metadata, status }: Node): boolean =>
    /\+(?:k3s|rke2)/.test(status?.nodeInfo?.kubeletVersion ?? '') || metadata.labels?.['node.openshift.io/os_id'] !== undefined
  const labeled = survey.nodes.filter(({ metadata }) => metadata.labels?.[masterLabel.key] !== undefined)
  // In a running cluster without such nodes, the upgrade changes nothing.
  if (labeled.length === 0) return survey.nodes.length > 0 && survey.objects.some(({ kind, metadata }) => kind === 'Pod' && metadata.uid)
  return labeled.some((node) => later.has(node.metadata.name ?? '') || hasOtherInstaller(node))
}

/** Returns the deprecated labels without which the pod fits no node. */
function requiredLabels({ nodeSelector = {}, affinity, topologySpreadConstraints = [] }: PodSpec): string[] {
  const terms = affinity?.nodeAffinity?.requiredDuringSchedulingIgnoredDuringExecution?.nodeSelectorTerms ?? []
  const needs = (term: NodeSelectorTerm, label: string): boolean =>
    (term.matchExpressions ?? []).some(({ key, operator }) => key === label && operator !== 'NotIn' && operator !== 'DoesNotExist')
  return [...deprecatedLabels.keys()].filter(
    (label) =>
      label in nodeSelector ||
      (terms.length > 0 && terms.every((term) => needs(term, label))) ||
      topologySpreadConstraints.some((spread) => spread.topologyKey === label && isRequiredSpread(spread)),
  )
}

function ofRemoved({ subject, namespace }: Named): VersionFinding {
  return {
    check: 'label',
    subject: `${subject} (${masterLabel.key})`,
    namespace,
    reason: `It depends on the node label ${masterLabel.key}, which kubeadm removes in v1.${masterLabel.minor}.`,
    fix: `Select ${controlPlaneLabel} instead, and tolerate the taint of that name.`,
  }
}

function ofDeprecated({ subject, namespace }: Named, label: string): VersionFinding {
  const reason = `It depends on the deprecated node label ${label}, which new nodes can lack.`
  return { check: 'label', subject: `${subject} (${label})`, namespace, reason, fix: `Select ${deprecatedLabels.get(label)} instead.` }
}
