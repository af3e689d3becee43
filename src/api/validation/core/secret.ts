/** Validates Secrets (core/v1), including the keys that each type requires. */
import { fromBase64 } from '../../codec/base64.js'
import { wasEmptied } from '../../codec/emptied.js'
import type { Secret } from '../../types/core-v1.js'
import { sameJson } from '../../same-json.js'
import { serviceAccountNameAnnotation } from '../../well-known.js'
import { type FieldErrors, immutable } from '../field-errors.js'
import type { KindRules } from '../kind-rules.js'
import { mustBeConfigKey } from '../names.js'
import { dataBytesMax, decodedLength } from './config-map.js'

function validateSecret(errors: FieldErrors, secret: Secret): void {
  const { data = {} } = secret
  let bytes = 0
  for (const key in data) {
    mustBeConfigKey(errors, `data[${key}]`, key)
    bytes += decodedLength(data[key] ?? '')
  }
  if (bytes > dataBytesMax) errors.tooLong('data', dataBytesMax)
  validateType(errors, secret, data)
}

function validateType(errors: FieldErrors, { type, metadata }: Secret, data: Readonly<Record<string, string>>): void {
  const has = (key: string) => Object.hasOwn(data, key)
  switch (type) {
    case 'kubernetes.io/service-account-token':
      if (!metadata.annotations?.[serviceAccountNameAnnotation]) errors.required(`metadata.annotations[${serviceAccountNameAnnotation}]`)
      return
    case 'kubernetes.io/dockercfg':
      return validateJson(errors, '.dockercfg', data)
    case 'kubernetes.io/dockerconfigjson':
      return validateJson(errors, '.dockerconfigjson', data)
    case 'kubernetes.io/basic-auth':
      if (has('username') || has('password')) return
      errors.required('data[username]')
      errors.required('data[password]')
      return
    case 'kubernetes.io/ssh-auth':
      if (!data['ssh-privatekey']) errors.required('data[ssh-privatekey]')
      return
    case 'kubernetes.io/tls':
      for (const key of ['tls.crt', 'tls.key']) if (!has(key)) errors.required(`data[${key}]`)
      return
    default:
  }
}

function validateJson(errors: FieldErrors, key: string, data: Readonly<Record<string, string>>): void {
  if (!Object.hasOwn(data, key)) return errors.required(`data[${key}]`)
  if (!isJsonObject(data[key] ?? '')) errors.invalid(`data[${key}]`, '<secret contents redacted>', 'must be a valid JSON object')
}

export function isJsonObject(base64: string): boolean {
  try {
    const value: unknown = JSON.parse(new TextDecoder().decode(fromBase64(base64)))
    return typeof value === 'object' && !Array.isArray(value)
  } catch {
    return false
  }
}

export const secretRules: KindRules<Secret> = {
  create: validateSecret,
  update(errors, secret, old) {
    if (secret.type !== old.type) errors.invalid('type', secret.type ?? '', immutable)
    if (old.immutable) {
      const detail = 'field is immutable when `immutable` is set'
      if (!secret.immutable) errors.forbidden('immutable', detail)
      // In Kubernetes, empty data differs from the omitted data of a stored Secret.
      if (!sameJson(secret.data ?? {}, old.data ?? {}) || wasEmptied(secret, 'data')) errors.forbidden('data', detail)
    }
    validateSecret(errors, secret)
  },
}
