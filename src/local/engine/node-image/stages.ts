/**
 * Turns the two stages of node-image/Dockerfile into separate builds, each named after its content. The first stage becomes an image of
 * its own, so that an update of Quorate needs neither the network nor the engine's build cache.
 */
import { createHash } from 'node:crypto'
import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import zlib from 'node:zlib'
import { assert } from '../../../base/errors.js'
import type { Architecture } from '../../upstream/target.js'
import { extraCas, publicCas, sourceArguments, type Variables } from './settings.js'

/** The compact image lacks the tools of CKA courses, and its hosts boot prepared. */
export type Variant = 'full' | 'compact'

export interface ContextFile {
  /** The path in the build context, with forward slashes. */
  readonly path: string
  readonly content: string | Uint8Array
}

export interface Stage {
  readonly reference: string
  readonly files: readonly ContextFile[]
  readonly buildArguments: Variables
  readonly usesNetwork: boolean
}

export interface Stages {
  /** Debian and the lab's tools. */
  readonly tools: Stage
  /** Adds Quorate to the image of `tools`. */
  readonly node: Stage
}

/** Returns the builds for the package in the directory `root`. */
export function stagesOf(root: string, architecture: Architecture, env: NodeJS.ProcessEnv, variant: Variant = 'full'): Stages {
  const [first, second] = readText(root, 'node-image/Dockerfile').split(/^FROM tools\n/m)
  assert(first && second, 'the Dockerfile has two stages')
  const extraCaFile = { path: 'node-image/extra-ca.crt', content: extraCas(env) }
  const variantArgument = { QUORATE_NODE_VARIANT: variant }
  const buildArguments = { ...sourceArguments(env), ...variantArgument }
  const recipe = [
    { path: 'Dockerfile', content: first },
    textFile(root, 'node-image/install-tools.sh'),
    textFile(root, 'node-image/conda.sh'),
  ]
  const tools: Stage = {
    // This stage uses the CAs only to download, so they do not affect its name.
    reference: referenceOf('quorate-node-tools', recipe, { architecture, ...buildArguments }),
    files: [...recipe, extraCaFile, { path: 'node-image/public-ca.crt', content: publicCas() }],
    buildArguments,
    usesNetwork: true,
  }
  const files = [
    { path: 'Dockerfile', content: `FROM ${tools.reference}\n${second}` },
    textFile(root, 'node-image/install-quorate.sh'),
    extraCaFile,
    ...packageFiles(root),
  ]
  return { tools, node: { reference: referenceOf('quorate-node', files, {}), files, buildArguments: variantArgument, usesNetwork: false } }
}

/** Returns the files that the command needs. A lab uses etcd, so it does not need lmdb, whose binary is for this machine. */
function packageFiles(root: string): ContextFile[] {
  const built = filesUnder(root, 'dist', /^(quorate.*\.cjs|THIRD-PARTY-NOTICES\.txt|dashboard)$/)
  return [
    ...['package.json', ...filesUnder(root, 'bin')].map((path) => textFile(root, path)),
    ...built.map((path) => ({ path, content: readFileSync(join(root, path)) })),
  ]
}

/** Returns the sorted paths of the files in and under the matching entries. By default, it skips hidden files such as .DS_Store. */
function filesUnder(root: string, directory: string, names: RegExp = /^[^.]/): string[] {
  return readdirSync(join(root, directory), { withFileTypes: true })
    .filter(({ name }) => names.test(name))
    .flatMap((entry) => (entry.isDirectory() ? filesUnder(root, `${directory}/${entry.name}`) : [`${directory}/${entry.name}`]))
    .sort()
}

function textFile(root: string, path: string): ContextFile {
  return { path, content: readText(root, path) }
}

/** A script with Windows line endings does not run on Linux. */
function readText(root: string, path: string): string {
  return readFileSync(join(root, path), 'utf8').replaceAll('\r\n', '\n')
}

/** With "localhost", Docker and Podman use the same name, and neither looks for it in a public registry. */
function referenceOf(name: string, files: readonly ContextFile[], settings: Variables): string {
  const hash = createHash('sha256').update(JSON.stringify(settings))
  for (const { path, content } of files) hash.update(`${path}\0${Buffer.byteLength(content)}\0`).update(fingerprint(content))
  return `localhost/${name}:${hash.digest('hex').slice(0, 16)}`
}

/** Every `up` reads tens of megabytes of bundles, and a CRC detects a change much faster than SHA-256. Node.js 21.0 to 22.1 have none. */
function fingerprint(content: ContextFile['content']): ContextFile['content'] {
  if (typeof content === 'string' || typeof zlib.crc32 !== 'function') return content
  return `${zlib.crc32(content)}\0`
}
