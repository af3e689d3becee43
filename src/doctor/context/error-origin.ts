/** Traces a failure to the setting of the failing pod that is behind it. It never changes a verdict. */
import { initAndRegularContainers } from '../../api/pods/containers.js'
import type { Container, Pod } from '../../api/types/core-v1.js'
import { settingsOf } from '../../dependencies/settings.js'
import type { Found } from '../findings/check.js'
import { failingLog, isFailing } from '../checks/application/containers.js'
import { storesIn } from '../snapshot/config-maps.js'
import { redact } from '../credentials/redact.js'
import { isErrorLine } from '../logs/log-lines.js'
import { isRoutine } from '../logs/entries.js'
import { bounded, type FactKind, factOf, isFailedCall } from '../logs/facts.js'
import { errorPattern } from '../logs/phrases.js'
import type { Snapshot } from '../snapshot/snapshot.js'
import { lastRunOf, statusesOf } from '../objects/workloads.js'
import type { Clause } from '../findings/clause.js'
import { settingIn } from './error-settings.js'

/** These checks report that a program fails. The others already name a field. */
const symptomChecks = /^(?:crash-loop|not-ready|init-blocked|job-failed|logged-failures|listening-address|pod-settings)$/
/** Matches the errors that have none of the usual words. */
const alert = /\b(?:emerg|alert|crit|ERR)\b|^usage:|^>>>|bad |is a directory/i
const linesMax = 25

/** Ignores a warning that follows an error in the same line. */
const isWarningLine = (line: string): boolean => /^\W*warn|\[warn|WARN/.test(line.split(errorPattern, 1).join(''))
const isFailureLine = (line: string): boolean => (isErrorLine(line) || alert.test(line) || Boolean(factOf(line))) && !isWarningLine(line)
const isAboutRequest = (line: string): boolean => isFailedCall(factOf(line)) || /https?:\/\/|upstream|\b404\b/.test(line)
const hasFact = (line: string, kind: FactKind): boolean => factOf(line)?.kind === kind
const isAboutFile = (line: string): boolean => hasFact(line, 'missing-file')

/** Leaves out failed requests, whose address is usually right, unless they also name a file or a failed login. */
function isAboutSetting(line: string): boolean {
  return !isAboutRequest(line) || isAboutFile(line) || hasFact(line, 'login-rejected') || /\.(?:conf|cfg):\d/.test(line)
}

/** Returns a fact that continues the headline of a finding about the pod, or undefined if the finding needs none. */
export async function originOf(cluster: Snapshot, pod: Pod, finding: Found): Promise<Clause | undefined> {
  const wasKilled = statusesOf(pod).some((status) => /OOMKilled|StartError/.test(lastRunOf(status)?.reason ?? ''))
  if (!symptomChecks.test(finding.check) || wasKilled) return undefined
  const stores = await storesIn(cluster, pod.metadata.namespace ?? '')
  const isWanted = finding.check === 'pod-settings' ? isAboutFile : isAboutSetting
  const containers = initAndRegularContainers(pod.spec).filter(({ name }) => name === (finding.container ?? name))
  const clauses = containers.map(async (container) => {
    const errors = (await errorsOf(cluster, pod, container)).map((line) => redact(bounded(line)))
    return settingIn(settingsOf(pod, container, stores), errors.filter(isWanted).reverse())
  })
  return (await Promise.all(clauses)).find(Boolean)
}

/** Returns the current errors of a container. A working pod's init containers have none. */
async function errorsOf(cluster: Snapshot, pod: Pod, container: Container): Promise<readonly string[]> {
  if (isFailing(pod)) return (await failingLog(cluster, pod, container.name)).slice(-linesMax).filter(isFailureLine)
  if (!pod.spec?.containers.includes(container)) return []
  const { entries } = await cluster.logOf(pod, container.name)
  return entries.slice(-linesMax).flatMap((entry) => (!isRoutine(entry) && isFailureLine(entry.text) ? [entry.text] : []))
}
