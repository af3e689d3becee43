/** Finds the kind of failure that a line reports, whichever program wrote it. */
import { addressIn, bounded } from '../../logs/facts.js'
import { tolerated } from '../../logs/kinds.js'
import { type Matcher, matcherOf, unescaped, type Values } from '../../logs/patterns.js'
import { housekeeping, phrases } from '../../logs/phrases.js'
import { withoutCredentials } from '../../objects/text.js'
import { admissionRules } from './admission.js'
import { isComponent } from './advice.js'
import { apiAccessRules } from './api-access.js'
import { apiKindRules } from './api-kinds.js'
import { certificateRules } from './certificates.js'
import { chartRules } from './charts.js'
import { clientRules } from './clients.js'
import { cloudRules } from './cloud.js'
import { connectionRules } from './connections.js'
import { dataRules } from './data.js'
import { databaseRules } from './databases.js'
import type { Circumstances, FailureKind, LoggedError, Rule } from './failure-kind.js'
import { fileRules } from './files.js'
import { generalRules } from './general.js'
import { imageRules } from './images.js'
import { ingressRules } from './ingress.js'
import { invocationRules } from './invocation.js'
import { kubectlRequestRules } from './kubectl-requests.js'
import { limitRules } from './limits.js'
import { loadBalancerRules } from './load-balancers.js'
import { loginRules } from './logins.js'
import { lookupRules } from './lookups.js'
import { manifestRules } from './manifests.js'
import { nodeRejectionRules } from './node-rejections.js'
import { peerRules } from './peers.js'
import { permissionRules } from './permissions.js'
import { podStartRules } from './pod-start.js'
import { provisioningRules } from './provisioning.js'
import { pullRules } from './pulls.js'
import { releaseRules } from './releases.js'
import { runtimeRules } from './runtimes.js'
import { serviceLinkRules, settingRules } from './settings.js'
import { validationRules } from './validation.js'
import { valueRules } from './values.js'
import { volumeRules } from './volumes.js'

/** The first rule that applies counts, so a message such as that of a failed pull precedes the errors that it quotes. */
const orderedRules: readonly Rule[] = [
  ...[...pullRules, ...podStartRules, ...nodeRejectionRules, ...provisioningRules, ...volumeRules].map((rule) => ({
    ...rule,
    subject: 'a pod',
  })),
  ...admissionRules,
  ...manifestRules,
  ...validationRules,
  ...releaseRules,
  ...chartRules,
  ...loadBalancerRules,
  ...serviceLinkRules,
  ...apiAccessRules,
  ...apiKindRules,
  ...clientRules,
  ...limitRules,
  ...certificateRules,
  ...lookupRules,
  ...cloudRules,
  ...databaseRules,
  ...valueRules,
  ...loginRules,
  ...runtimeRules,
  ...imageRules,
  ...permissionRules,
  ...dataRules,
  ...fileRules,
  ...ingressRules,
  ...peerRules,
  ...connectionRules,
  ...settingRules,
  ...invocationRules,
  ...kubectlRequestRules,
  ...generalRules,
]

/** A wide class of errors applies only if no specific rule does. */
export const rules: readonly Rule[] = orderedRules.toSorted((a, b) => Number(a.isGeneral ?? false) - Number(b.isGeneral ?? false))

const nearbyMax = 20
/** The errors that a network plugin quotes have other causes than they seem to, which the table of components knows. */
const podNetworkSetup = /setup network for sandbox|NetworkPlugin cni failed|plugin type="/i
const aboutContainer = /container process|Container creation error|"StartContainer"|MountVolume|kubernetes\.io~/
const nodePath = /(?<![\w/])\/(?:etc\/(?:kubernetes|cni)|var\/lib\/(?:kubelet|kube-proxy|etcd|containerd|rancher))\//

/** Hides credentials, because a kind repeats parts of the line. */
const plain = (line: string): string => withoutCredentials(unescaped(bounded(line)))

/** Returns the kind of failure in a line, or undefined if the doctor knows none. */
export function failureKindOf(text: string, circumstances: Circumstances, among: readonly Rule[] = rules): FailureKind | undefined {
  // Few lines match any rule, and hiding their credentials takes longer than finding that out.
  const unhidden = matcherOf(bounded(text), (form) => form.replace(housekeeping, ''))
  const firstAt = among.findIndex((rule) => valuesOf(rule, unhidden))
  if (firstAt < 0 || podNetworkSetup.test(unhidden.line)) return undefined

  const matcher = matcherOf(bounded(text), (form) => withoutCredentials(form).replace(housekeeping, ''))
  let error: LoggedError | undefined
  for (const rule of among.slice(firstAt)) {
    const values = valuesOf(rule, matcher)
    if (!values) continue
    error ??= loggedError(matcher.line, circumstances)
    if (rule.isForPods && isComponent(error)) continue
    const explanation = rule.explain(error, values)
    const { id, subject, isGeneral, canPass = false } = rule
    if (explanation) return { id, subject, isGeneral, commands: [], canPass, ...explanation }
  }
  return undefined
}

function valuesOf({ facts, patterns, isGeneral }: Rule, { line, match }: Matcher): Values | undefined {
  if (facts && !facts.some((fact) => phrases[fact].test(line))) return undefined
  const values = patterns ? match(patterns)?.values : {}
  // The words of a wide class also occur in the notice that a program does without something.
  return values && isGeneral && tolerated.test(line) ? undefined : values
}

function loggedError(line: string, circumstances: Circumstances): LoggedError {
  const nearby = (circumstances.nearby ?? []).slice(-nearbyMax).map(plain)
  return { ...circumstances, ...addressIn(line), writer: concernOf(line, circumstances), line, nearby }
}

/** The kubelet and the runtimes also log the errors of pods, and only the programs of a node use these paths. */
function concernOf(line: string, { writer }: Circumstances): Circumstances['writer'] {
  if (writer === 'component') return aboutContainer.test(line) ? 'event' : writer
  return writer === 'unknown' && nodePath.test(line) && !aboutContainer.test(line) ? 'component' : writer
}
