import { humanDuration } from '../../../api/tables/human-duration.js'
import { sh } from '../../../base/shell-word.js'
import { ageMs } from '../../age.js'
import { type HelmHistory, helmHistories } from '../../changes/helm-records.js'
import type { Check, Finding } from '../../check.js'

/** Helm waits for five minutes by default, and then records a failure. */
const pendingMs = 10 * 60_000

/** Helm keeps each revision in a Secret, whose name and labels are enough for this check. */
export const helmReleases: Check = {
  id: 'helm-releases',
  area: 'application',
  title: 'Helm releases that an interrupted command has left pending',
  explanation: {
    reads: "The names and labels of Helm's release Secrets.",
    manually: 'List the pending releases, and find the last revision that was deployed.',
    commands: ['helm list --pending -A', 'helm history RELEASE -n NAMESPACE'],
  },
  async run(cluster) {
    return (await helmHistories(cluster))
      .filter(([{ status, record }]) => status.startsWith('pending-') && ageMs(cluster.nowMs, record) > pendingMs)
      .map((history) => findingOf(history, cluster.nowMs))
  },
}

function findingOf([{ namespace, release, number, status, record }, ...earlier]: HelmHistory, nowMs: number): Finding {
  const deployed = earlier.find((each) => each.status === 'deployed')
  const precaution = 'Make sure that no Helm command is still running.'
  return {
    cause: `Helm release ${namespace}/${release} is stuck in ${status}, so Helm rejects every upgrade`,
    about: [{ kind: 'Release', namespace, name: release }],
    evidence: [`revision ${number} has been ${status} for ${humanDuration(ageMs(nowMs, record))}`],
    remedy: deployed
      ? `${precaution} Then roll back to revision ${deployed.number}, which also reverts the objects of the release, and upgrade again.`
      : `${precaution} No revision was deployed, so uninstall the release, which deletes its objects, and install it again.`,
    commands: [
      deployed ? sh`helm rollback ${release} ${String(deployed.number)} -n ${namespace}` : sh`helm history ${release} -n ${namespace}`,
    ],
    confidence: 'likely',
  }
}
