import { unknownPath } from '../../api/status.js'
import { CacheStoppedError } from '../cacher/cacher.js'
import type { Resources } from '../resources.js'
import type { RestRequest } from '../rest/context.js'
import { fitsScope, needsLatestCrds } from './crd-paths.js'
import { unconfirmedPath } from './latest-crds.js'

type Serve = (rest: RestRequest) => Promise<void>

/**
 * Returns a handler that serves a request again if a CRD update replaced the watch cache for which it waited. That is safe because
 * handlers wait for the cache before they write anything.
 */
export function followingCrdUpdates(resources: Resources, awaitLatestCrds: () => Promise<boolean>, serve: Serve): Serve {
  const follow: Serve = async (rest) => {
    const warningCount = rest.warnings.length
    try {
      await serve(rest)
    } catch (error) {
      if (!(error instanceof CacheStoppedError)) throw error
      const isLatest = !needsLatestCrds(rest.info, resources.find(rest.served.info)) || (await awaitLatestCrds())
      const served = resources.find(rest.served.info)
      // A CRD that was created again with another scope has other paths.
      if (!served || !fitsScope(rest.info, served)) throw isLatest ? unknownPath() : unconfirmedPath()
      if (served === rest.served) throw error
      rest.warnings.length = warningCount
      await follow({ ...rest, served })
    }
  }
  return (rest) => (rest.served.info.typeId === 'custom' ? follow(rest) : serve(rest))
}
