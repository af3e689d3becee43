/** Reports the objects that are written in an API version that the target does not serve, with their clients. */
import { groupBy } from '../../api/lists.js'
import { knownMinors, removedApi, removedApis, successorOf } from '../../api/removals/removals.js'
import type { VersionFinding } from '../../availability/version-check.js'
import type { ApiUse, RequestedApi } from '../../copy/version-facts.js'
import { someOf } from '../phrases.js'
import { apiAdvice } from './api-advice.js'
import { type CheckResult, unproven } from './result.js'
import { controlPlaneInstance, type Survey } from './survey.js'
import type { Target } from './target.js'

const sources: Readonly<Record<ApiUse['evidence'], (client: string | undefined) => string>> = {
  manifest: (file) => (file ? `the manifest in ${file}` : 'its manifest'),
  'helm-release': (release) => `the Helm release ${release}`,
  'managed-fields': (manager) => `the client "${manager}" (managedFields)`,
  'last-applied': () => 'the last "kubectl apply" (last-applied-configuration)',
  export: () => 'the stored object',
}

export function checkApis(survey: Survey, target: Target): CheckResult {
  const current = controlPlaneInstance(survey)?.minor
  const uses = survey.facts.apiUses.filter((use) => isBroken(use, current, target))
  const incompatibilities = [...groupBy(uses, subjectOf).values()].flatMap((group) => findingOf(group, current, target))
  const warnings = (survey.facts.requestedApis ?? []).flatMap((api) => requestWarning(api, target))
  const unchecked = [...survey.facts.unread, ...unsearchedReleases(survey), ...unsearchedClients(survey, current, target)]
  return { incompatibilities, warnings, unchecked }
}

function subjectOf({ subject, apiVersion }: ApiUse): string {
  return `${subject} (${apiVersion})`
}

function isBroken({ apiVersion, kind, evidence }: ApiUse, current: number | undefined, target: Target): boolean {
  const api = removedApi(apiVersion, kind)
  if (!api || api.minor > target.minor) return false
  if (evidence === 'manifest' || evidence === 'helm-release') return true
  // A client cannot still be using a version that the cluster has stopped serving.
  if (current !== undefined && api.minor <= current) return false
  // The API server converts a stored object, unless its kind disappears.
  return evidence !== 'export' || !successorOf(api, kind, target.minor)
}

function findingOf(uses: readonly ApiUse[], current: number | undefined, target: Target): VersionFinding[] {
  const [first] = uses
  const api = removedApi(first?.apiVersion, first?.kind)
  if (!first || !api) return []
  const { apiVersion, kind, namespace } = first
  const users = [...new Set(uses.map(({ evidence, client }) => sources[evidence](client)))].toSorted()
  const reason = `Kubernetes v1.${api.minor} removes ${kind} from ${apiVersion}, which is used by ${someOf(users, 5)}.`
  return [{ check: 'api', subject: subjectOf(first), namespace, reason, fix: apiAdvice({ api, kind, uses, current, target }) }]
}

/** The metric only warns. One request sets it until the API server restarts, and that request can have come from Kubernetes itself. */
function requestWarning(api: RequestedApi, target: Target): VersionFinding[] {
  const { apiVersion, resource, kind, plannedRemoval, isPreferred } = api
  // Later releases have postponed some of the removals that earlier ones planned.
  const isKnown = kind !== undefined && target.minor <= knownMinors.last
  const minor = removedApi(apiVersion, kind)?.minor ?? (isKnown ? undefined : plannedRemoval)
  if (minor === undefined || minor > target.minor) return []
  const requested = `The API server has had a request for this API since it started, and Kubernetes v1.${minor} removes it.`
  const client = isPreferred
    ? "Kubernetes' controllers and Quorate request it too, because the cluster serves no later version."
    : 'The metric apiserver_requested_deprecated_apis names no client.'
  const fix = 'Find its clients in the audit log by the annotation k8s.io/removed-release, and update any that is not part of Kubernetes.'
  const finding: VersionFinding = {
    check: 'api',
    subject: `requests for ${resource} (${apiVersion})`,
    reason: `${requested} ${client}`,
    fix,
  }
  return [isPreferred ? finding : unproven(finding)]
}

/** A chart's kubeVersion can exclude any target. For a live cluster, the facts name the requests that failed. */
function unsearchedReleases({ facts: { searchedKinds, hasHelmReleases } }: Survey): string[] {
  if (!searchedKinds || hasHelmReleases) return []
  return ['Helm releases were not searched, because the files lack their Secrets (kubectl get secrets -A -l owner=helm -o json).']
}

/** A source can lack the evidence. That matters only if the upgrade removes a beta API, because alpha APIs are off by default. */
function unsearchedClients({ facts, objects }: Survey, current: number | undefined, target: Target): string[] {
  const { searchedKinds, hasManagedFields, requestedApis } = facts
  const isCluster = objects.some(({ metadata }) => metadata.uid)
  const removed = [...removedApis].filter(([id, { minor }]) => id.includes('beta') && minor > (current ?? 0) && minor <= target.minor)
  if (!isCluster || removed.length === 0) return []
  if (!searchedKinds)
    return requestedApis ? ['The metric of requested deprecated APIs covers only one API server, since its last start.'] : []
  // These kinds are requests or records, which no manifest has.
  const kinds = [...new Set(removed.map(([id]) => id.split(' ')[1] ?? ''))].filter((kind) => !/Review$|^Event$/.test(kind))
  const missing = kinds.filter((kind) => !searchedKinds.includes(kind))
  return [
    missing.length > 0 && `The files have no ${someOf(missing, 8)} objects, although the upgrade removes one of their API versions.`,
    !hasManagedFields && 'No object has managedFields, which name its clients. Export with --show-managed-fields.',
    'Clients that only read leave no trace in objects. Look for apiserver_requested_deprecated_apis in "kubectl get --raw /metrics".',
  ].filter((sentence) => typeof sentence === 'string')
}
