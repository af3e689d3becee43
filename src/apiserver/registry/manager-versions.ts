/**
 * Converts a custom resource to the versions that its field managers use.
 *
 * Structured merge cannot wait for a conversion webhook. A merge that needs the webhook is therefore interrupted, and runs
 * again with the response.
 */
import { stringifyJson } from '../../api/codec/exact-json.js'
import { apiVersionOf, type UnknownObject } from '../../api/object.js'
import { ConversionError } from '../../api/structured-merge/apply.js'
import type { Members } from '../../api/structured-merge/elements.js'
import { schemaViolations } from '../../api/structured-merge/schema-violations.js'
import { messageOf } from '../../base/errors.js'
import type { Steps } from '../../base/steps.js'
import { type Tracking, trackingOf } from './field-ownership.js'
import type { Pacer } from './pacer.js'
import type { ConversionWebhook, ServedResource } from './resource.js'

type Convert = (object: Members, apiVersion: string) => Members

export interface PacedWrite {
  readonly served: ServedResource
  readonly pacer: Pacer
}

class PendingConversion extends Error {
  constructor(readonly settled: Promise<unknown>) {
    super('the conversion webhook has not responded yet')
  }
}

/** Returns the result of `merge`, or a promise of it after a pause or a webhook call. `merge` can run several times, so it must be pure. */
export function acrossVersions<T>({ served, pacer }: PacedWrite, merge: (tracking: Tracking) => Steps<T>): T | Promise<T> {
  const tracking = trackingOf(served)
  const { defined, webhook } = served.stored
  if (!defined || defined.size === 1) return pacer.run(merge(tracking))
  const own = apiVersionOf(served.info)
  const step = webhook ? throughWebhook(webhook) : renamed
  const { typeOf } = tracking.versions
  const convert = (object: Members, from: string, to: string): Members => {
    // As in Kubernetes, every conversion passes through the version of the request, and the result is checked instead of pruned.
    const converted = step(from === own || to === own ? object : step(object, own), to)
    const type = typeOf(to)
    const misfits = type ? schemaViolations(type, converted) : []
    if (misfits.length > 0) throw new ConversionError((misfits.length > 1 ? ['errors:', ...misfits] : misfits).join('\n  '))
    return converted
  }
  const retry = (error: unknown): Promise<T> => {
    if (error instanceof PendingConversion) return error.settled.then(attempt)
    throw error
  }
  const attempt = (): T | Promise<T> => {
    try {
      const result = pacer.run(merge({ ...tracking, versions: { typeOf, convert } }))
      return result instanceof Promise ? result.catch(retry) : result
    } catch (error) {
      return retry(error)
    }
  }
  return attempt()
}

const renamed: Convert = (object, apiVersion) => ({ ...object, apiVersion })

function throughWebhook(webhook: ConversionWebhook): Convert {
  const responses = new Map<string, Members | ConversionError>()
  return (object, apiVersion) => {
    const sent = { ...object, metadata: object.metadata ?? {} } as UnknownObject
    if (isBlank(sent)) return renamed(object, apiVersion)
    const key = apiVersion + stringifyJson(sent)
    const response = responses.get(key)
    if (response instanceof ConversionError) throw response
    if (response) return response
    throw new PendingConversion(
      webhook.convert(sent, apiVersion).then(
        (converted) => responses.set(key, converted),
        (error: unknown) => responses.set(key, new ConversionError(messageOf(error))),
      ),
    )
  }
}

/** A create is compared with a blank object, which webhooks do not expect. */
function isBlank({ apiVersion: _, kind: __, metadata, ...content }: UnknownObject): boolean {
  return Object.keys(content).length === 0 && Object.keys(metadata).length === 0
}
