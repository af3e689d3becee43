/**
 * Maintains a local APIService for each group version that has custom resources, like upstream's autoregister controller. It restores a
 * deleted or modified APIService and removes an unused one. APIServices without the automanaged label are left alone.
 */
import type { GroupVersionKind } from '../../api/object.js'
import { hasReason } from '../../api/status.js'
import type { APIService } from '../../api/types/apiregistration-v1.js'
import type { Clock } from '../../base/clock.js'
import { messageOf } from '../../base/errors.js'
import type { Logger } from '../../base/logger.js'
import { retried, warning } from '../../base/warning.js'
import type { ServerAccess, ServerLister } from '../access.js'
import type { Resources } from '../resources.js'

type GroupVersion = Pick<GroupVersionKind, 'group' | 'version'>

const apiServices = { group: 'apiregistration.k8s.io', version: 'v1', resource: 'apiservices' }
const automanaged = 'kube-aggregator.kubernetes.io/automanaged'
const priorities = { groupPriorityMinimum: 1000, versionPriority: 100 }
const retryMs = 1_000

export interface LocalApiServicesDeps {
  readonly access: ServerAccess
  readonly resources: Resources
  readonly clock: Clock
  readonly logger: Logger
}

export class LocalApiServices {
  readonly #deps: LocalApiServicesDeps
  readonly #lister: ServerLister<APIService>
  readonly #stopping = new AbortController()
  /** The names of the APIServices that wait for another attempt. */
  readonly #failed = new Set<string>()

  constructor(deps: LocalApiServicesDeps) {
    this.#deps = deps
    this.#lister = deps.access.lister<APIService>(apiServices)
  }

  /** Call this only after all CRDs are served, because it deletes the APIServices of unserved group versions. */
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

  /** Cancels the retries. */
  stop(): void {
    this.#stopping.abort()
  }

  /** Syncs the APIService after a resource in the group version was added or removed. */
  update(of: GroupVersion): void {
    this.#sync(of).catch((error: unknown) => {
      // Another writer won the race, and its change triggers a new sync.
      if (['AlreadyExists', 'Conflict', 'NotFound'].some((reason) => hasReason(error, reason))) return
      this.#deps.logger.warn(warning('Failed to write the APIService', retried), { name: nameOf(of), error: messageOf(error) })
      this.#retry(of)
    })
  }

  #retry(of: GroupVersion): void {
    const name = nameOf(of)
    if (this.#failed.has(name)) return
    this.#failed.add(name)
    const again = (): void => {
      this.#failed.delete(name)
      this.update(of)
    }
    this.#deps.clock.sleep(retryMs, this.#stopping.signal).then(again, () => undefined)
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
    } else if (!hasDesiredSpec(found)) await client.update({ ...found, spec })
  }
}

const nameOf = ({ group, version }: GroupVersion) => `${version}.${group}`

const isManaged = ({ metadata }: APIService) => metadata.labels?.[automanaged] === 'true'

function hasDesiredSpec({ spec }: APIService): boolean {
  return (
    !spec?.service && spec?.groupPriorityMinimum === priorities.groupPriorityMinimum && spec.versionPriority === priorities.versionPriority
  )
}
