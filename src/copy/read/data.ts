/** Removes the data of ConfigMaps and Secrets, so that the API server still accepts or rejects the same ones. */
import type { UnknownObject } from '../../api/object.js'
import { dataBytesMax } from '../../api/validation/core/config-map.js'
import { isJsonObject } from '../../api/validation/core/secret.js'
import { isRecord } from '../../base/record.js'

const dataFields = ['data', 'binaryData', 'stringData']

/** Returns true for a ConfigMap or Secret that has a value to lose. */
export function hasData(object: UnknownObject): boolean {
  return (
    (object.kind === 'ConfigMap' || object.kind === 'Secret') &&
    dataFields.some((field) => Object.values(object[field] ?? {}).some(Boolean))
  )
}

/** Changes the object in place. The keys stay, because a pod does not start without a key that it refers to. */
export function removeData(object: UnknownObject): void {
  const entries = dataFields.flatMap((field) => {
    const map = object[field]
    if (!isRecord(map)) return []
    const encoding: BufferEncoding = field === (object.kind === 'Secret' ? 'data' : 'binaryData') ? 'base64' : 'utf8'
    // In a patch, null removes a key.
    return Object.entries(map).flatMap(([key, value]) =>
      typeof value === 'string' ? [{ map: map as Record<string, unknown>, key, encoding, bytes: Buffer.from(value, encoding) }] : [],
    )
  })
  // A key of stringData overrides the same key of data.
  const sizes = new Map(entries.map(({ key, bytes }) => [key, bytes.length]))
  const isTooLarge = [...sizes.values()].reduce((sum, size) => sum + size, 0) > dataBytesMax
  for (const { map, key, encoding, bytes } of entries) {
    const text = isTooLarge ? 'x'.repeat(bytes.length) : substituteFor(object.type, key, bytes)
    map[key] = Buffer.from(text).toString(encoding)
  }
  // The token controller would delete an exported token whose ServiceAccount the copy lacks.
  if (object.metadata.uid && object.type === 'kubernetes.io/service-account-token') object.type = 'Opaque'
}

/** Returns an empty text, unless the type of the Secret requires more and the original value has it. */
function substituteFor(type: unknown, key: string, value: Buffer): string {
  if (type === 'kubernetes.io/ssh-auth') return key === 'ssh-privatekey' && value.length > 0 ? 'removed' : ''
  const isDockerConfig = type === 'kubernetes.io/dockercfg' || type === 'kubernetes.io/dockerconfigjson'
  return isDockerConfig && isJsonObject(value.toString('base64')) ? '{}' : ''
}
