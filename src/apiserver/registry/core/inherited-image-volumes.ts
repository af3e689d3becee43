/**
 * A Deployment or CronJob that an earlier release stored can have an image volume without a reference. Validation therefore lets a
 * ReplicaSet or Job with such a controller omit it too, and this step rejects it unless the stored controller really does.
 */
import type { UnknownObject } from '../../../api/object.js'
import { controllerOf } from '../../../api/owner.js'
import { type FieldError, ignoreNotFound, invalid } from '../../../api/status.js'
import type { PodTemplateSpec } from '../../../api/types/core-v1.js'
import type { Client } from '../../../client/client.js'
import { resources } from '../../../client/resources.js'
import type { Strategy } from '../strategy.js'

interface WorkloadSpec {
  readonly template?: PodTemplateSpec
  readonly jobTemplate?: { readonly spec?: WorkloadSpec }
}

const inheritances = [
  { resource: resources.replicaSets, kind: 'ReplicaSet', ownerKind: 'Deployment', owners: resources.deployments },
  { resource: resources.jobs, kind: 'Job', ownerKind: 'CronJob', owners: resources.cronJobs },
]

/** Returns the strategy with that step if it is for ReplicaSets or Jobs, which allocate nothing in `beforeWrite`. */
export function withInheritanceCheck(strategy: Strategy, client: () => Client): Strategy {
  const { group, resource } = strategy.resource
  const inheritance = inheritances.find((each) => each.resource.group === group && each.resource.resource === resource)
  if (!inheritance) return strategy
  const { kind, ownerKind, owners } = inheritance
  return {
    ...strategy,
    async beforeWrite(object, old) {
      const controller = old ? undefined : controllerOf(object)
      const errors = controller?.kind === ownerKind ? missingReferences(object) : []
      if (!controller || errors.length === 0) return undefined
      const { namespace = '', name = '' } = object.metadata
      const owner = await ignoreNotFound(client().resource<UnknownObject>(owners).get(namespace, controller.name))
      if (owner?.metadata.uid === controller.uid && missingReferences(owner).length > 0) return undefined
      throw invalid({ group, kind }, name, errors)
    },
  }
}

function missingReferences(workload: UnknownObject): FieldError[] {
  const spec = workload.spec as WorkloadSpec | undefined
  const volumes = (spec?.jobTemplate?.spec ?? spec)?.template?.spec?.volumes ?? []
  return volumes.flatMap(({ image }, i): FieldError[] =>
    image && !image.reference
      ? [{ path: `spec.template.spec.volumes[${i}].image.reference`, reason: 'FieldValueRequired', detail: '' }]
      : [],
  )
}
