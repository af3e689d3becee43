/** Finds the images that an argument of `quorate load` names in Docker or Podman. */
import { messageOf, QuorateError } from '../../base/errors.js'
import { runProgram } from '../../base/node/run-program.js'
import { escapeLine } from '../../base/terminal-text.js'
import { type EngineKind, engineKinds } from '../engine/engine.js'
import type { Platform } from '../home/platform.js'
import { importedName } from './image-names.js'

export interface EngineClient {
  readonly kind: EngineKind
  readonly program: string
  /** Podman can also be installed under the name docker. */
  readonly isPodman: boolean
}

export interface EngineImage {
  readonly engine: EngineClient
  /** The argument for the engine's `save`. */
  readonly reference: string
  readonly id: string
  /** The name on a node. It is undefined if the reference is not a tag, so that only an import can tell. */
  readonly name: string | undefined
}

/** Returns the images of the first engine that has the source. Throws QuorateError with the error of each engine. */
export async function findImages(platform: Platform, source: string, preferred: EngineKind = 'docker'): Promise<EngineImage[]> {
  const failures: string[] = []
  for (const kind of new Set([preferred, ...engineKinds])) {
    const program = platform.findProgram(kind)
    try {
      if (program === undefined) throw new Error('it is not installed')
      const references = kind === 'docker' ? await dockerReferences(program, source) : [source]
      return await Promise.all(references.map((reference) => inspect(kind, program, reference)))
    } catch (error) {
      failures.push(`  ${kind}: ${escapeLine(messageOf(error).trim().split('\n').at(-1) ?? '')}`)
    }
  }
  throw new QuorateError(
    'LoadFailed',
    `cannot load ${escapeLine(source)}: it is not a file, and no container engine has it:\n${failures.join('\n')}`,
    { remedy: 'Build or pull the image first, or specify the path of an archive from `docker save`.' },
  )
}

/** For a name without a tag, Docker saves all tags of the repository. */
async function dockerReferences(program: string, source: string): Promise<string[]> {
  const latest = importedName(`${source}:latest`)
  if (!latest) return [source]
  const { stdout } = await runProgram(program, ['image', 'ls', '--format={{.Repository}}:{{.Tag}}', '--', source])
  const tags = stdout.split(/\r?\n/).filter((tag) => importedName(tag)?.replace(/[^:]+$/, 'latest') === latest)
  return tags.length > 0 ? tags : [source]
}

async function inspect(kind: EngineKind, program: string, reference: string): Promise<EngineImage> {
  const { stdout } = await runProgram(program, ['image', 'inspect', '--format={{.Id}}{{range .RepoTags}} {{.}}{{end}}', '--', reference])
  const [id = '', ...tags] = stdout.trim().split(' ')
  // Only Podman omits the algorithm. It keeps the images that it builds under localhost/, and looks there first.
  const isPodman = !id.includes(':')
  const names = tags.map(importedName)
  const candidates = [...(isPodman ? [`localhost/${reference}`] : []), reference].map(importedName)
  const name = candidates.find((each) => each !== undefined && names.includes(each))
  return { engine: { kind, program, isPodman }, reference, id: isPodman ? `sha256:${id}` : id, name }
}
