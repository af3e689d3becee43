/** The input from which paths are derived. */
import type { Hosts } from '../../host.js'
import type { VisibleHost } from '../../per-host.js'
import type { Objects } from './objects.js'
import type { Station } from './stations.js'
import type { Path } from './path.js'

/** A cluster from the point of view of one host. */
export interface Layout extends Objects {
  readonly here: Station & VisibleHost
  readonly stations: readonly Station[]
  readonly hosts: Hosts
}

export type PathSource = (layout: Layout) => readonly Path[] | Promise<readonly Path[]>
