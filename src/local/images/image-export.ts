/** Exports images from Docker or Podman. */
import { once } from 'node:events'
import { closeSync, openSync } from 'node:fs'
import { dirname } from 'node:path'
import { messageOf } from '../../base/errors.js'
import { spawn } from '../../base/node/child-process.js'
import { escapeLine } from '../../base/terminal-text.js'
import type { EngineClient } from './engine-images.js'
import { loadFailed } from './load-errors.js'

/** Writes one archive, which has the layers that the images share only once. Throws QuorateError. */
export async function exportImages(engine: EngineClient, references: readonly string[], archive: string): Promise<void> {
  // Without this flag, Podman takes the other arguments as additional tags of the first image.
  const flags = engine.isPodman && references.length > 1 ? ['--multi-image-archive'] : []
  try {
    await runInto(archive, engine.program, ['save', ...flags, '--', ...references])
  } catch (error) {
    const { kind } = engine
    const remedy = `Run the command again when \`${kind} save\` works for these images.`
    const disk = `${dirname(archive)} or of the engine (see \`${kind} system df\`)`
    throw loadFailed(`export ${references.join(', ')} from ${kind}`, escapeLine(messageOf(error)), remedy, disk)
  }
}

/** The program writes to an open file, because a sandboxed Docker cannot open files in hidden directories. */
async function runInto(path: string, program: string, args: readonly string[]): Promise<void> {
  const file = openSync(path, 'w', 0o600)
  try {
    const child = spawn(program, args, { stdio: ['ignore', file, 'pipe'] })
    let stderr = ''
    child.stderr?.setEncoding('utf8').on('data', (text: string) => {
      stderr = (stderr + text).slice(-1_000)
    })
    const [code] = (await once(child, 'close')) as [number | null]
    if (code !== 0) throw new Error(stderr.trim().split('\n').at(-1) || `it exited with code ${code}`)
  } finally {
    closeSync(file)
  }
}
