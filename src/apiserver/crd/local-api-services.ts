/**
 * Each group-version that custom resources are served in has an APIService that says so: this very server has it. One that is
 * deleted or changed comes back as it was, and goes with the last resource of its group-version (upstream's autoregister controller).
 * What has not the label is somebody's own and left alone.
 */
import type { GroupVersionKind } from '../../api/object.js'
import { hasReason } from '../../api/status.js'
import type { APIService } from '../../api/types/apiregistration-v1.js'
import { messageOf } from '../../base/errors.js'
import type { Logger } from '../../base/logger.js'
import type { ServerAccess, ServerLister } from '../access.js'
import type { Resources } from '../resources.js'

type GroupVersion = Pick<GroupVersionKind, 'group' | 'version'>

const apiServices = { group: 'apiregistration.k8s.io', version: 'v1', resource: 'apiservices' }
const automanaged = 'kube-aggregator.kubernetes.io/automanaged'
const priorities = { groupPriorityMinimum: 1000, versionPriority: 100 }

export interface LocalApiServicesDeps {
  readonly access: ServerAccess
  readonly resources: Resources
  readonly logger: Logger
}

export class LocalApiServices {
  readonly #deps: LocalApiServicesDeps
  readonly #lister: ServerLister<APIService>

  constructor(deps: LocalApiServicesDeps) {
    this.#deps = deps
    this.#lister = deps.access.lister<APIService>(apiServices)
  }

  /** To be called once everything that is defined is served: what is not is taken for gone. */
  async start(signal: AbortSignal): Promise<void> {
    await this.#lister.synced()
    const look = (service: APIService | undefined) => {
      if (service?.spec && isManaged(service)) this.update(service.spec as GroupVersion)
    }
    signal.addEventListener(
      'abort',
      this.#lister.onChange((_, service, old) => look(service ?? old)),
    )
    for (const service of this.#lister.list()) look(service)
  }

  /** After something of the group-version has come or gone. */
  update(of: GroupVersion): void {
    this.#sync(of).catch((error: unknown) => {
      // Somebody else was faster: his change is told too.
      if (['AlreadyExists', 'Conflict', 'NotFound'].some((reason) => hasReason(error, reason))) return
      this.#deps.logger.warn('Failed to write the APIService', { name: nameOf(of), error: messageOf(error) })
    })
  }

  async #sync(of: GroupVersion): Promise<void> {
    const { group, version } = of
    const name = nameOf(of)
    const found = this.#lister.get(name)
    if (found && !isManaged(found)) return
    const client = this.#deps.access.client.resource<APIService>(apiServices)
    const isServed = this.#deps.resources
      .infos()
      .some((info) => info.typeId === 'custom' && info.group === group && info.version === version)
    const spec = { group, version, ...priorities }
    if (!isServed) {
      if (found) await client.delete('', name)
    } else if (!found) {
      const metadata = { name, labels: { [automanaged]: 'true' } }
      await client.create({ apiVersion: 'apiregistration.k8s.io/v1', kind: 'APIService', metadata, spec })
    } else if (!isAsMade(found)) await client.update({ ...found, spec })
  }
}

const nameOf = ({ group, version }: GroupVersion) => `${version}.${group}`

const isManaged = ({ metadata }: APIService) => metadata.labels?.[automanaged] === 'true'

function isAsMade({ spec }: APIService): boolean {
  return (
    !spec?.service && spec?.groupPriorityMinimum === priorities.groupPriorityMinimum && spec.versionPriority === priorities.versionPriority
  )
}
