import type { UnknownObject } from '../../object.js'
import { builtinResources } from '../../registry.js'
import { kindCodec } from '../../scheme.js'
import { FieldErrors } from '../field-errors.js'
import type { KindRules } from '../kind-rules.js'
import { kindRules } from '../kinds.js'

/** Decodes, defaults and validates objects as if a client had sent them. Errors read "Invalid spec.replicas". */
export function validationErrors(key: string, object: object, old?: object, subresource = ''): string[] {
  const rules = kindRules[key] as KindRules<UnknownObject> | undefined
  if (!rules) throw new Error(`no rules of ${key}`)
  const errors = new FieldErrors()
  const [now, before] = [complete(key, object), old && complete(key, old)]
  if (!before) rules.create(errors, now)
  else if (subresource === '') rules.update(errors, now, before)
  else if (subresource === 'status') rules.status?.(errors, now, before)
  else rules.subresources?.[subresource]?.(errors, now, before)
  return errors.list.map(({ reason, path }) => `${reason.replace('FieldValue', '')} ${path}`)
}

export function complete(key: string, object: object): UnknownObject {
  const info = builtinResources().find(({ group, resource }) => `${group}/${resource}` === key)
  const codec = info && kindCodec(info)
  if (!codec) throw new Error(`no kind of ${key}`)
  const decoded = codec.decode(structuredClone(object) as never)
  codec.applyDefaults(decoded)
  return decoded
}
