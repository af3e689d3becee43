/** How commands reach the embedded store of a cluster. */
import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { socketUrl } from '../../../../base/local-socket.js'
import { writeFileAtomically } from '../../../../base/node/files.js'
import { creationPermitName } from '../../../../storage/embedded/data-files.js'
import type { LocalContext } from '../../../context.js'
import { entriesOf } from '../../../home/entries.js'
import type { ClusterPaths } from '../../../home/paths.js'

/** Returns the socket on which the store serves the etcd API, for `quorate etcd ... -c NAME`. */
export function maintenanceUrl({ platform }: LocalContext, paths: ClusterPaths): string {
  return socketUrl(platform.socketAddress(paths.socket('etcd')))
}

/** Lets the store of a new cluster start empty once. After that, missing files mean that data was lost. */
export function permitStoreCreation(paths: ClusterPaths): void {
  writeFileAtomically(join(paths.store, creationPermitName), '')
}

/** Returns whether a cluster has run or has store files. A directory that has lost its cluster.json can still hold data. */
export function mayHoldData(paths: ClusterPaths): boolean {
  return existsSync(paths.run) || entriesOf(paths.store).some((name) => name !== creationPermitName)
}
