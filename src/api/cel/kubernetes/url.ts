import { type CallCost, exactly, fixedCost, times, traversalCost, unknownSize } from '../cost.js'
import { fn, global, type Library, member } from '../functions.js'
import { boolType, listOf, mapOf, opaqueType, stringType } from '../types.js'
import { ArrayList, CelError, type CelValue, KeyedMap } from '../values.js'
import { Compared } from './opaque.js'
import { hostNameOf, isRequestUri, type ParsedUrl, parseRequestUri, portOf } from '../../request-uri.js'

const urlType = opaqueType('kubernetes.URL')

class Url extends Compared<string> {
  readonly type = urlType
  constructor(
    readonly identity: string,
    readonly parts: ParsedUrl,
  ) {
    super()
  }
}

function urlOf(text: string): CelValue {
  const parts = parseRequestUri(text)
  return 'error' in parts ? new CelError(`URL parse error during conversion from string: ${parts.error}`) : new Url(text, parts)
}

function queryOf({ parts }: Url): CelValue {
  const query = new KeyedMap()
  for (const [key, values] of parts.query) query.set(key, new ArrayList(values))
  return query
}

/** Returns the cost of an accessor whose result is at most `growth` times as large as the URL. */
const partCost = (growth = 1): CallCost => ({
  ...fixedCost(1),
  estimate: ([url]) => ({ cost: exactly(1), size: times(url?.size ?? unknownSize, { min: 1, max: growth }) }),
})

const part = (name: string, id: string, read: (parts: ParsedUrl) => string, cost = partCost()) =>
  fn(
    name,
    member(`url_get_${id}`, [urlType], stringType, ({ parts }: Url) => read(parts), cost),
  )

export const urlLibrary: Library = {
  types: { 'kubernetes.URL': urlType },
  functions: [
    fn('url', global('string_to_url', [stringType], urlType, urlOf, traversalCost(0, { keepsSize: true }))),
    fn('isURL', global('is_url_string', [stringType], boolType, isRequestUri)),
    part('getScheme', 'scheme', ({ scheme }) => scheme),
    part('getHost', 'host', ({ host }) => host),
    part('getHostname', 'hostname', ({ host }) => hostNameOf(host)),
    part('getPort', 'port', ({ host }) => portOf(host)),
    // Percent-encoding turns one byte into three.
    part('getEscapedPath', 'escaped_path', ({ path }) => path, partCost(3)),
    fn('getQuery', member('url_get_query', [urlType], mapOf(stringType, listOf(stringType)), queryOf, partCost())),
  ],
}
