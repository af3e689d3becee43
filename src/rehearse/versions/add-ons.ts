/** Checks the add-ons that declare their versions of Kubernetes or follow its numbering, and lists the others. */
import { groupBy } from '../../api/lists.js'
import { selectorOfLabels } from '../../api/selectors/label.js'
import type { Service } from '../../api/types/core-v1.js'
import { minorVersionOf } from '../../api/version.js'
import type { AddOn } from '../../availability/version-check.js'
import { objectsByKey } from '../../copy/copy.js'
import { podTemplateOf } from '../../copy/seed/templates.js'
import { componentsIn, type DeclaredRange, imageParts } from '../../copy/version-facts.js'
import { servedWebhooks } from '../explain/shared-services.js'
import { matchRange, rangeLengthMax } from './ranges.js'
import { type CheckResult, combined, unproven } from './result.js'
import type { Survey, SurveyedWorkload } from './survey.js'
import type { Target } from './target.js'

/** These images have the minor version of Kubernetes that they are built for. Other cloud controller managers have their own numbers. */
const followers = /^(?:cluster-autoscaler|kube-scheduler|(?:azure-|openstack-)?cloud-controller-manager|azure-cloud-node-manager)$/
const systemNamespace = /^kube-|-system$/
const operatorName = /operator|controller/

type Identity = Omit<AddOn, 'status'>

export function checkAddOns(survey: Survey, target: Target): CheckResult {
  const isOpenShift = survey.nodes.some(({ metadata }) => metadata.labels?.['node.openshift.io/os_id'])
  const declared = survey.facts.ranges.filter(({ origin }) => isOpenShift || !origin.includes('OpenShift'))
  const ranges = groupBy(declared, ({ subject }) => subject)
  const servesWebhook = webhookServers(survey)
  const workloads = survey.workloads.filter(({ object }) => componentsIn(object).length === 0)
  const ofWorkloads = workloads.map((workload): CheckResult => {
    const { subject, namespace, spec } = workload
    const images = (spec.containers ?? []).map(({ image }) => imageParts(image))
    const follower = images.find(({ name, tag }) => followers.test(name) && minorVersionOf(tag) !== undefined)
    const identity = { subject, namespace, version: (follower ?? images[0])?.tag }
    const own = ranges.get(subject)
    if (own) return byRanges(identity, own, target)
    if (follower) return byNumbering(identity, follower.name, target)
    return isAddOn(workload) || servesWebhook(workload) ? { addOns: [{ ...identity, status: 'unchecked' }] } : {}
  })
  // The other ranges belong to Helm releases and ClusterServiceVersions.
  const others = [...ranges].filter(([subject]) => /^(?:HelmRelease|ClusterServiceVersion) /.test(subject))
  const ofOthers = others.map(([subject, own]) =>
    byRanges({ subject, namespace: own[0]?.namespace, version: own[0]?.version }, own, target),
  )
  return combined([...ofWorkloads, ...ofOthers])
}

/** Guesses whether a workload extends the cluster, and so depends on its version. */
function isAddOn({ object, namespace = '', spec }: SurveyedWorkload): boolean {
  const { kind, metadata } = object
  if (kind === 'Job' || kind === 'CronJob') return false
  const isCritical = spec.priorityClassName?.startsWith('system-') === true
  return kind === 'DaemonSet' || isCritical || systemNamespace.test(namespace) || operatorName.test(metadata.name ?? '')
}

function webhookServers({ objects }: Survey): (workload: SurveyedWorkload) => boolean {
  const services = objectsByKey<Service>(objects, 'v1', 'Service')
  const served = [...new Set(servedWebhooks(objects).map(({ service }) => service))].flatMap((key) => services.get(key) ?? [])
  const byNamespace = groupBy(served, ({ metadata }) => metadata.namespace)
  return ({ object, namespace }) => {
    const { labels } = (podTemplateOf(object) ?? object).metadata ?? {}
    return (byNamespace.get(namespace) ?? []).some(({ spec }) => spec?.selector && selectorOfLabels(spec.selector).matches(labels))
  }
}

function byRanges(identity: Identity, ranges: readonly DeclaredRange[], target: Target): CheckResult {
  const { subject, namespace, version } = identity
  const matches = groupBy(ranges, ({ range }) => matchRange(range, target.minor))
  const finding = ({ range, origin }: DeclaredRange, problem: string, fix: string) => ({
    check: 'add-on' as const,
    subject: `${subject} (${version ?? 'no version'})`,
    namespace,
    reason: `It declares the range "${range.slice(0, rangeLengthMax)}" in ${origin}, which ${problem}.`,
    fix,
  })
  const [outside] = matches.get('outside') ?? []
  if (outside) {
    const found = finding(outside, `excludes ${target.text}`, `Install a version that supports ${target.text} first.`)
    return { incompatibilities: [found], addOns: [{ ...identity, status: 'incompatible' }] }
  }
  const [invalid] = matches.get('invalid') ?? []
  const warnings = invalid ? [unproven(finding(invalid, 'Quorate cannot read', 'Use a range such as ">=1.31 <=1.34".'))] : []
  return { warnings, addOns: [{ ...identity, status: matches.has('inside') && !invalid ? 'compatible' : 'unchecked' }] }
}

/** It cannot be upgraded before the control plane, so one minor version behind is the normal state during an upgrade. */
function byNumbering(identity: Identity, image: string, target: Target): CheckResult {
  const { subject, namespace, version } = identity
  const behind = target.minor - (minorVersionOf(version) ?? 0)
  if (behind === 0) return { addOns: [{ ...identity, status: 'compatible' }] }
  const named = { check: 'add-on', subject: `${subject} (v1.${target.minor - behind})`, namespace } as const
  const reason = `The minor version of ${image} must follow that of Kubernetes, and it runs ${version}.`
  const afterward = `v1.${target.minor} right after the control plane.`
  if (behind === 1)
    return { warnings: [{ ...named, reason, fix: `Upgrade it to ${afterward}` }], addOns: [{ ...identity, status: 'follows' }] }
  const fix = `Run the version that matches the cluster, and move it to ${afterward}`
  return { incompatibilities: [{ ...named, reason, fix }], addOns: [{ ...identity, status: 'incompatible' }] }
}
