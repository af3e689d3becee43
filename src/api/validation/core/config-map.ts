/** ConfigMaps (core/v1). */
import { wasEmptied } from '../../codec/emptied.js'
import type { ConfigMap } from '../../types/core-v1.js'
import { sameJson } from '../../same-json.js'
import type { FieldErrors } from '../field-errors.js'
import type { KindRules } from '../kind-rules.js'
import { mustBeConfigKey, utf8Length } from '../names.js'

export const dataBytesMax = 1024 * 1024

export function decodedLength(base64: string): number {
  const padding = base64.endsWith('==') ? 2 : base64.endsWith('=') ? 1 : 0
  return Math.floor((base64.length * 3) / 4) - padding
}

function validateConfigMap(errors: FieldErrors, { data = {}, binaryData = {} }: ConfigMap): void {
  let bytes = 0
  for (const key in data) {
    mustBeConfigKey(errors, `data[${key}]`, key)
    if (Object.hasOwn(binaryData, key)) errors.invalid(`data[${key}]`, key, 'duplicate of key present in binaryData')
    bytes += utf8Length(data[key] ?? '')
  }
  for (const key in binaryData) {
    mustBeConfigKey(errors, `binaryData[${key}]`, key)
    bytes += decodedLength(binaryData[key] ?? '')
  }
  // Upstream uses the path "[]" for the whole object.
  if (bytes > dataBytesMax) errors.tooLong('[]', dataBytesMax)
}

export const configMapRules: KindRules<ConfigMap> = {
  create: validateConfigMap,
  update(errors, map, old) {
    if (old.immutable) {
      const detail = 'field is immutable when `immutable` is set'
      if (!map.immutable) errors.forbidden('immutable', detail)
      if (!sameJson(map.data ?? {}, old.data ?? {})) errors.forbidden('data', detail)
      // Kubernetes defaults only `data` to an empty map, so an empty `binaryData` differs from an omitted one.
      if (!sameJson(map.binaryData ?? {}, old.binaryData ?? {}) || wasEmptied(map, 'binaryData')) errors.forbidden('binaryData', detail)
    }
    validateConfigMap(errors, map)
  },
}
