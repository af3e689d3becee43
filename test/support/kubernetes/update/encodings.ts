/** Generates the objects that the codec tests compare with upstream's JSON, YAML and protobuf. */
import { writeFileSync } from 'node:fs'
import { brotliCompressSync } from 'node:zlib'
import { must } from '../../programs.js'
import { binaryPath } from '../binaries.js'

/** The discovery documents by path. Only a subresource of another API group names its own group and version. */
export type Discovery = Record<string, { groupVersion?: string; resources?: { group?: string; version?: string; kind: string }[] }>

/** These kinds are sent in requests and responses, but discovery does not list them. */
const unlistedKinds = ['v1/APIGroup', 'v1/APIVersions', 'v1/DeleteOptions', 'v1/Status']

export async function updateEncodings(file: string, discovery: Discovery): Promise<void> {
  const served = Object.values(discovery)
    .flatMap(({ groupVersion, resources = [] }) =>
      resources.map(({ group, version, kind }) => (group ? `${group}/${version}/${kind}` : `${groupVersion}/${kind}`)),
    )
    // Kinds such as PodExecOptions are query parameters, and are never encoded as objects.
    .filter((kind) => !kind.endsWith('Options'))
  const kinds = [...new Set([...served, ...unlistedKinds])].sort()
  writeFileSync(file, brotliCompressSync(await must(binaryPath('encode'), kinds)))
}
