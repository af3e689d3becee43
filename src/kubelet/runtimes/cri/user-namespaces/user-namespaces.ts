import { mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import type { Pod } from '../../../../api/types/core-v1.js'
import { RuntimeError } from '../../../runtime.js'
import { type IdMapping, namespaceMode, type RuntimeStatus, type UserNamespace } from '../api/types.js'
import { type IdBlock, IdRanges } from './id-ranges.js'

/**
 * Assigns user namespaces to pods with `hostUsers: false` (KEP-127), so that root in the pod is unprivileged on the host. Each range is
 * stored in the pod's directory in upstream's format, so it survives a restart.
 */
export interface UserNamespacesOptions {
  /** The parent of the pod directories. */
  readonly podsDir: string
  /** The host IDs available to pods. */
  readonly ids: IdBlock
  /** userNamespaces.idsPerPod */
  readonly idsPerPod: number
}

const fileName = 'userns'

interface Mappings {
  readonly uidMappings: readonly IdMapping[]
  readonly gidMappings: readonly IdMapping[]
}

export class UserNamespaces {
  readonly #options: UserNamespacesOptions
  readonly #ranges: IdRanges

  constructor(options: UserNamespacesOptions) {
    this.#options = options
    this.#ranges = new IdRanges(options.ids, options.idsPerPod)
    for (const uid of directoriesIn(options.podsDir)) {
      const first = this.#recorded(uid)
      if (first !== undefined) this.#ranges.keep(uid, first)
    }
  }

  /** Returns the pod's user namespace. Throws RuntimeError instead of running the pod with less isolation than it requests. */
  of({ metadata, spec }: Pod, handler: string, handlers: RuntimeStatus['runtimeHandlers'] = []): UserNamespace {
    if (spec?.hostUsers !== false) return { mode: namespaceMode.node }
    if (!handlers.find(({ name = '' }) => name === handler)?.features?.userNamespaces) {
      const who = handler === '' ? 'runtime' : `RuntimeClass handler ${JSON.stringify(handler)}`
      throw new RuntimeError('FailedCreatePodSandBox', `can't set \`spec.hostUsers: false\`, ${who} does not support user namespaces`)
    }
    const { uid = '' } = metadata
    const hostId = this.#ranges.take(uid)
    if (hostId === undefined)
      throw new RuntimeError('FailedCreatePodSandBox', 'create user namespace: could not find an empty slot to allocate a user namespace')
    const mappings = [{ hostId, containerId: 0, length: this.#options.idsPerPod }]
    this.#record(uid, { uidMappings: mappings, gidMappings: mappings })
    return { mode: namespaceMode.pod, uids: mappings, gids: mappings }
  }

  /** Frees the range of a pod whose processes have all exited. */
  release(uid: string): void {
    this.#ranges.release(uid)
  }

  #record(uid: string, mappings: Mappings): void {
    if (this.#recorded(uid) !== undefined) return
    const directory = join(this.#options.podsDir, uid)
    mkdirSync(directory, { recursive: true })
    writeFileSync(join(directory, fileName), JSON.stringify(mappings))
  }

  #recorded(uid: string): number | undefined {
    try {
      const { uidMappings } = JSON.parse(readFileSync(join(this.#options.podsDir, uid, fileName), 'utf8')) as Mappings
      return uidMappings[0]?.hostId
    } catch {
      return undefined
    }
  }
}

function directoriesIn(directory: string): string[] {
  try {
    return readdirSync(directory)
  } catch {
    return []
  }
}
