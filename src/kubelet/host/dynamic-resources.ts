/** Sets up dynamic resource allocation on a node: the registry of DRA drivers and the checkpoint file of prepared claims. */
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { crc32 } from 'node:zlib'
import { QuorateError, messageOf } from '../../base/errors.js'
import { writeFileAtomically } from '../../base/node/files.js'
import type { Client } from '../../client/client.js'
import { DraDrivers, type DriverCaller } from '../dynamic-resources/drivers.js'
import { DynamicResources } from '../dynamic-resources/dynamic-resources.js'
import type { HostedDeps } from '../../client/hosted.js'

export interface DynamicResourcesOfNode {
  readonly drivers: DraDrivers
  readonly claims: DynamicResources
}

export interface DynamicResourcesPlace {
  readonly rootDir: string
  readonly nodeName: string
  readonly client: Client
  readonly connect: (socketPath: string) => DriverCaller
  onHealth(): void
}

export function openDynamicResources({ rootDir, ...place }: DynamicResourcesPlace, { clock, logger }: HostedDeps): DynamicResourcesOfNode {
  const file = join(rootDir, 'dra_manager_state')
  const drivers = new DraDrivers({ ...place, clock, logger })
  try {
    const claims = new DynamicResources({
      client: place.client,
      clock,
      logger,
      drivers,
      load: () => textOf(file),
      save: (text) => writeFileAtomically(file, text),
      checksum: (text) => crc32(text),
    })
    return { drivers, claims }
  } catch (error) {
    const message = `could not initialize checkpoint manager, please drain node and remove DRA state file ${file}: ${messageOf(error)}`
    throw new QuorateError('CheckpointUnreadable', message, { cause: error })
  }
}

function textOf(file: string): string | undefined {
  try {
    return readFileSync(file, 'utf8')
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ENOENT') return undefined
    throw error
  }
}
