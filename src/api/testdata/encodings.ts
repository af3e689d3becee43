/** Provides fully populated objects as upstream's serializers encode them. */
import { existsSync, readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { brotliDecompressSync } from 'node:zlib'

interface Encodings {
  readonly json: string
  readonly yaml: string
  /** It is absent if the fields of the kind have changed since the object was encoded. */
  readonly protobuf?: Buffer
  /** Whether the kind must have a codec. The optional fixtures include versions that are not served. */
  readonly needsCodec: boolean
}

/** Returns one object of each served kind. `make update-kubernetes` generates them with test/support/kubernetes/encode. */
function generated(): [string, Encodings][] {
  const text = brotliDecompressSync(readFileSync(new URL('./encodings.json.br', import.meta.url))).toString()
  const objects = JSON.parse(text) as Record<'name' | 'json' | 'yaml' | 'protobuf', string>[]
  return objects.map(({ name, json, yaml, protobuf }) => [
    name,
    { json, yaml, protobuf: Buffer.from(protobuf, 'base64'), needsCodec: true },
  ])
}

/** The fixtures are from v1.36. Since then, Pod and ResourceSlice have each lost an alpha field, and CSINode has gained a status. */
const changedKinds = ['core.v1.Pod', 'resource.k8s.io.v1.ResourceSlice', 'storage.k8s.io.v1.CSINode']

/** Returns upstream's own fixtures if $QUORATE_REFERENCE has them. WatchEvent is left out, because it has no apiVersion. */
function fixtures(): [string, Encodings][] {
  const reference = process.env.QUORATE_REFERENCE
  if (!reference || !existsSync(join(reference, 'fixtures'))) return []
  const files = readdirSync(join(reference, 'fixtures')).filter((file) => file.endsWith('.yaml') && !file.startsWith('core.v1.WatchEvent'))
  return files.map((file) => {
    const name = file.replace(/\.yaml$/, '')
    const read = (extension: string): Buffer => readFileSync(join(reference, 'fixtures', `${name}.${extension}`))
    const protobuf = name.endsWith('.after_roundtrip') || changedKinds.includes(name) ? undefined : read('pb')
    return [`fixture ${name}`, { json: read('json').toString(), yaml: read('yaml').toString(), protobuf, needsCodec: false }]
  })
}

/** Each entry is a test name and the encodings of one object. */
export const encodedObjects: readonly [string, Encodings][] = [...generated(), ...fixtures()]
/** These objects have only the fields of the served release. */
export const currentObjects = encodedObjects.filter((entry): entry is [string, Required<Encodings>] => entry[1].protobuf !== undefined)
