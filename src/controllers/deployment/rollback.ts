/** Implements the annotation `deprecated.deployment.rollback.to`, the apps/v1 form of an extensions/v1beta1 rollback. */
import type { Deployment, ReplicaSet } from '../../api/types/apps-v1.js'
import { compareInt64, parseInt64 } from '../common/int64.js'
import { annotations, revisionOf, sameTemplate, withoutHash } from './replica-sets.js'
import { inheritedAnnotations } from './revision.js'

export interface Rollback {
  /** The Deployment without the rollback annotation. If the revision was found, it has that revision's template and annotations. */
  readonly deployment: Deployment
  readonly event: readonly [type: 'Normal' | 'Warning', reason: string, message: string]
}

/** Returns the requested revision, if any. 0 means the previous revision. */
export function requestedRollback({ metadata }: Deployment): bigint | undefined {
  return parseInt64(metadata.annotations?.[annotations.rollbackTo] ?? '')
}

export function rollBack(deployment: Deployment, sets: readonly ReplicaSet[], requested: bigint): Rollback {
  const { name } = deployment.metadata
  const { [annotations.rollbackTo]: _, ...rest } = deployment.metadata.annotations ?? {}
  const still = { ...deployment, metadata: { ...deployment.metadata, annotations: rest } }
  const notFound = (message: string): Rollback => ({
    deployment: still,
    event: ['Warning', 'DeploymentRollbackRevisionNotFound', message],
  })
  const revision = requested || (sets.map(revisionOf).sort(compareInt64).at(-2) ?? 0n)
  if (revision === 0n) return notFound('Unable to find last revision.')
  const set = sets.find((each) => revisionOf(each) === revision)
  if (!set) return notFound('Unable to find the revision to rollback to.')
  if (sameTemplate(set.spec?.template, deployment.spec?.template)) {
    const message = `The rollback revision contains the same template as current deployment "${name}"`
    return { deployment: still, event: ['Warning', 'DeploymentRollbackTemplateUnchanged', message] }
  }
  const own = Object.entries(rest).filter(([key]) => !(key in inheritedAnnotations(rest)))
  return {
    deployment: {
      ...still,
      metadata: { ...still.metadata, annotations: { ...Object.fromEntries(own), ...inheritedAnnotations(set.metadata.annotations) } },
      spec: { ...deployment.spec, selector: deployment.spec?.selector ?? {}, template: withoutHash(set.spec?.template) ?? {} },
    },
    event: ['Normal', 'DeploymentRollback', `Rolled back deployment "${name}" to revision ${revision}`],
  }
}
