import type { Deployment } from '../../../api/types/apps-v1.js'
import { msSince } from '../../objects/age.js'
import type { Check, Finding } from '../../findings/check.js'
import { kubectlOn } from '../../objects/kubectl.js'
import { subjectOf, subjectText } from '../../objects/subject.js'

/** A user who pauses a rollout to inspect it usually resumes or undoes it within this time. */
const usualMs = 10 * 60_000
/** A Deployment that was created paused serves nothing, so it is reported sooner. */
const emptyMs = 60_000

/** Finds Deployments whose new version waits for `kubectl rollout resume`. They look healthy, but never update. */
export const pausedRollout: Check = {
  id: 'paused-rollout',
  area: 'application',
  title: 'rollouts that have been paused for more than 10 minutes, or before they created any pod',
  explanation: {
    reads: 'Deployments.',
    manually: 'Look for spec.paused, and for fewer updated replicas than desired.',
    commands: ['kubectl get deployment NAME -n NAMESPACE -o yaml'],
  },
  run: ({ deployments, nowMs }) => deployments.flatMap((deployment) => findingOf(deployment, nowMs) ?? []),
}

function findingOf(deployment: Deployment, nowMs: number): Finding | undefined {
  const { paused, replicas: wanted = 1 } = deployment.spec ?? {}
  const { replicas = 0, updatedReplicas = 0, conditions } = deployment.status ?? {}
  const pausedAt = conditions?.find(({ reason }) => reason === 'DeploymentPaused')?.lastUpdateTime ?? deployment.metadata.creationTimestamp
  if (!paused || updatedReplicas >= wanted || msSince(nowMs, pausedAt) <= (replicas > 0 ? usualMs : emptyMs)) return undefined
  const subject = subjectOf('Deployment', deployment)
  return {
    cause: `the rollout of ${subjectText(subject)} is paused, so ${replicas > 0 ? 'its new version is not being deployed' : 'it has no pods'}`,
    about: [subject],
    evidence: [`${updatedReplicas} of ${wanted} replicas updated, paused since ${pausedAt}`],
    remedy: 'Resume the rollout.',
    commands: [kubectlOn('rollout resume', subject)],
    ...(replicas > 0 ? { isRisk: true } : {}),
  }
}
