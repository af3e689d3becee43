import { unknownPath } from '../../api/status.js'
import { CacheStoppedError } from '../cacher/cacher.js'
import type { Resources } from '../resources.js'
import type { RestRequest } from '../rest/context.js'

type Serve = (rest: RestRequest) => Promise<void>

/**
 * Returns a handler that serves a request again if a CRD update replaced the watch cache for which it waited. That is safe because
 * handlers wait for the cache before they write anything.
 */
export function followingCrdUpdates(resources: Resources, serve: Serve): Serve {
  const follow: Serve = async (rest) => {
    const warningCount = rest.warnings.length
    try {
      await serve(rest)
    } catch (error) {
      if (!(error instanceof CacheStoppedError)) throw error
      const served = resources.find(rest.served.info)
      // A CRD that was created again with another scope has other paths, for which the request was not authorized.
      if (!served || served.info.namespaced !== rest.served.info.namespaced) throw unknownPath()
      if (served === rest.served) throw error
      rest.warnings.length = warningCount
      await follow({ ...rest, served })
    }
  }
  return (rest) => (rest.served.info.typeId === 'custom' ? follow(rest) : serve(rest))
}
