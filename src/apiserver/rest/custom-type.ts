import { stringifyJson } from '../../api/codec/exact-json.js'
import { apiVersionOf, type GroupVersionKind, type JsonObject } from '../../api/object.js'
import { badRequest, invalid } from '../../api/status.js'

const shownMax = 30

/** Requires apiVersion and kind in a custom resource, although built-in kinds can omit them. Throws BadRequest or Invalid. */
export function assertCustomType(info: GroupVersionKind, value: JsonObject): void {
  const { apiVersion, kind, metadata } = value
  if (kind === undefined || kind === null || kind === '') {
    const text = stringifyJson(value)
    const beginning = text.length > shownMax ? `${text.slice(0, shownMax)} ...` : text
    throw badRequest(
      `the object provided is unrecognized (must be of type ${info.kind}): Object 'Kind' is missing in '${text}' (${beginning})`,
    )
  }
  if (apiVersion === undefined || apiVersion === null || apiVersion === '')
    throw badRequest(`the API version in the data () does not match the expected API version (${apiVersionOf(info)})`)
  if (kind === info.kind || typeof kind !== 'string' || apiVersion !== apiVersionOf(info)) return
  const { name } = (metadata ?? {}) as { readonly name?: unknown }
  throw invalid({ group: info.group, kind }, typeof name === 'string' ? name : '', [
    { path: 'kind', reason: 'FieldValueInvalid', value: kind, detail: `must be ${info.kind}` },
  ])
}
