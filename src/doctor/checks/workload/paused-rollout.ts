import type { Deployment } from '../../../api/types/apps-v1.js'
import { sh } from '../../../base/shell-word.js'
import { resources } from '../../../client/resources.js'
import { msSince } from '../../age.js'
import type { Check } from '../../check.js'
import { subjectOf, subjectText } from '../../subject.js'

/** Who pauses a rollout to look at it goes on, or takes it back, within this time. */
const usualMs = 10 * 60_000

/** Deployments whose new version waits for `kubectl rollout resume`: everything looks well, and nothing changes. */
export const pausedRollout: Check = {
  id: 'paused-rollout',
  area: 'application',
  title: 'rollouts that were paused and forgotten',
  async run(cluster) {
    const paused = (await cluster.list(resources.deployments)).filter(
      (deployment) => deployment.spec?.paused && !isUpdated(deployment) && msSince(cluster.nowMs, pausedAt(deployment)) > usualMs,
    )
    return paused.map((deployment) => {
      const { name, namespace } = deployment.metadata
      const { updatedReplicas = 0 } = deployment.status ?? {}
      return {
        cause: `the rollout of ${subjectText(subjectOf('Deployment', deployment))} is paused: its new version does not arrive`,
        about: [subjectOf('Deployment', deployment)],
        evidence: [
          `${updatedReplicas} of ${deployment.spec?.replicas ?? 1} replicas have the new template, paused since ${pausedAt(deployment)}`,
        ],
        remedy: sh`Let it go on: kubectl rollout resume deployment ${name} -n ${namespace}`,
        isRisk: true,
      }
    })
  },
}

const isUpdated = ({ spec, status }: Deployment) => (status?.updatedReplicas ?? 0) >= (spec?.replicas ?? 1)

const pausedAt = ({ metadata, status }: Deployment) =>
  status?.conditions?.find(({ reason }) => reason === 'DeploymentPaused')?.lastUpdateTime ?? metadata.creationTimestamp
