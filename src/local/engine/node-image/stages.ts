/**
 * Turns the stages of node-image/Dockerfile into separate builds, each named after its content. Each becomes an image of its own, so
 * that neither a repeated build nor an update of Quorate depends on the engine's build cache.
 */
import { createHash } from 'node:crypto'
import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import zlib from 'node:zlib'
import { assert } from '../../../base/errors.js'
import type { Architecture } from '../../upstream/target.js'
import { type Pin, pinsFile, pinsOf, pinsText, type Variant } from './pins.js'
import { condaArguments, debianArguments, extraCas, publicCas, type Variables } from './settings.js'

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
  /** The progress that is shown until the stage's script reports any. */
  readonly firstStep: string
}

export interface Stages {
  /** Debian and its packages. */
  readonly packages: Stage
  readonly pins: readonly Pin[]
  /** Adds the pinned programs to the image of `packages`. */
  readonly tools: Stage
  /** Adds Quorate to the image of `tools`. */
  readonly node: Stage
}

/** Returns the builds for the package in the directory `root`. */
export function stagesOf(root: string, architecture: Architecture, env: NodeJS.ProcessEnv, variant: Variant = 'full'): Stages {
  const [first, second, third] = readText(root, 'node-image/Dockerfile').split(/^FROM (?:packages AS )?tools\n/m)
  assert(first && second && third, 'the Dockerfile has three stages')
  const extraCaFile = { path: 'node-image/extra-ca.crt', content: extraCas(env) }
  // These stages use the CAs only to download, so they do not affect their names.
  const caFiles = [extraCaFile, { path: 'node-image/public-ca.crt', content: publicCas() }]
  const scripts = (...names: readonly string[]): ContextFile[] => names.map((name) => textFile(root, `node-image/${name}.sh`))
  const variantArgument = { QUORATE_NODE_VARIANT: variant }

  const packageArguments = { ...debianArguments(env), ...variantArgument }
  const packageRecipe = [{ path: 'Dockerfile', content: first }, ...scripts('common', 'install-debian')]
  const packages: Stage = {
    reference: referenceOf('quorate-node-packages', packageRecipe, { architecture, ...packageArguments }),
    files: [...packageRecipe, ...caFiles],
    buildArguments: packageArguments,
    usesNetwork: true,
    firstStep: 'pulling the base image',
  }

  const pins = pinsOf(root, architecture, env, variant)
  // The checksums identify the files, wherever they come from.
  const checksums = Object.fromEntries(pins.map(({ program, version, sha256 }) => [program, `${version} ${sha256}`]))
  const toolRecipe = [dockerfileAfter(packages, second), ...scripts('common', 'conda', 'fallbacks', 'install-tools')]
  const tools: Stage = {
    reference: referenceOf('quorate-node-tools', toolRecipe, checksums),
    files: [...toolRecipe, ...caFiles, { path: pinsFile, content: pinsText(pins) }],
    buildArguments: { ...condaArguments(env), ...variantArgument },
    usesNetwork: true,
    firstStep: 'adding the pinned programs',
  }

  const nodeRecipe = [dockerfileAfter(tools, third), ...scripts('install-quorate'), extraCaFile, ...packageFiles(root)]
  const node: Stage = {
    reference: referenceOf('quorate-node', nodeRecipe, {}),
    // The main bundle has the ID of the build, so the others are read only to build the image.
    get files() {
      return [...nodeRecipe, ...builtFiles(root, /^quorate-.*\.cjs$/)]
    },
    buildArguments: variantArgument,
    usesNetwork: false,
    firstStep: 'adding Quorate',
  }
  return { packages, pins, tools, node }
}

/** Returns the stage `tools` as one that fails if it cannot download a pinned program. */
export function withoutFallbacks(tools: Stage): Stage {
  return { ...tools, buildArguments: { ...tools.buildArguments, QUORATE_NODE_FALLBACK: 'false' } }
}

function dockerfileAfter({ reference }: Stage, instructions: string): ContextFile {
  return { path: 'Dockerfile', content: `FROM ${reference}\n${instructions}` }
}

/** Returns the files that the command needs. It does not need lmdb in a lab, and that binary is for this machine. */
function packageFiles(root: string): ContextFile[] {
  const texts = ['package.json', ...filesUnder(root, 'bin')].map((path) => textFile(root, path))
  return [...texts, ...builtFiles(root, /^(quorate\.cjs|THIRD-PARTY-NOTICES\.txt|dashboard|openapi)$/)]
}

function builtFiles(root: string, names: RegExp): ContextFile[] {
  return filesUnder(root, 'dist', names).map((path) => ({ path, content: readFileSync(join(root, path)) }))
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

/** Every `up` reads a bundle of over ten megabytes, and a CRC detects a change much faster than SHA-256. Node.js 21.0 to 22.1 have none. */
function fingerprint(content: ContextFile['content']): ContextFile['content'] {
  if (typeof content === 'string' || typeof zlib.crc32 !== 'function') return content
  return `${zlib.crc32(content)}\0`
}
