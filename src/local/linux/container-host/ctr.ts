/** Imports image archives with `ctr`, containerd's own client, in a way that behaves the same in containerd 1.6, 1.7 and 2.x. */
import { basename, dirname } from 'node:path'
import { pipeline, Readable } from 'node:stream'
import { messageOf } from '../../../base/errors.js'
import { spawn } from '../../../base/node/child-process.js'
import { type InputFile, startWithInput } from '../../run-child.js'
import { programPath } from '../container-needs.js'
import { imageArchitecture } from './image-archive.js'

/** An archive's content, its file, or a function that opens it. */
export type Archive = Uint8Array | InputFile | (() => Readable)

/** Runs ctr on the images of Kubernetes, and returns its output. */
export type Ctr = (args: readonly string[]) => Promise<string>

/** In place of an architecture, this value imports every platform of an archive. */
export const allArchitectures = 'all'

/** Returns the names of the imported images, which are none if the archive names none. Rejects with the error that ctr printed. */
export function importImages(socket: string, archive: Archive, architecture: string = imageArchitecture): Promise<string[]> {
  return importWith((flags) => runCtr(socket, ['images', 'import', ...flags, '-'], archive), architecture)
}

/**
 * Like `importImages`, with a function that runs `ctr images import` and returns its output. By default, ctr 2 imports through the transfer
 * service and prints only a progress display, which shortens names. `--local` selects the import that ctr 1.6 always uses.
 */
export async function importWith(run: (flags: readonly string[]) => Promise<string>, architecture: string): Promise<string[]> {
  const platforms = platformFlags(architecture)
  const output = await run(['--local', ...platforms]).catch((error: unknown) => {
    if (messageOf(error).includes('flag provided but not defined: -local')) return run(platforms)
    throw error
  })
  return importedNames(output)
}

/**
 * Docker's containerd image store saves an image's whole index, but only the platforms that it has pulled. Without `--platform`, ctr
 * also requires the other platforms that the CPU can run, such as linux/386 on amd64.
 */
export function platformFlags(architecture: string): string[] {
  return architecture === allArchitectures ? ['--all-platforms'] : ['--platform', `linux/${architecture}`]
}

/** A local import prints one such line for every name in the archive, even if the node already has the image. */
function importedNames(output: string): string[] {
  return [...new Set([...output.matchAll(/^unpacking (\S+) \(/gm)].map(([, name = '']) => name))]
}

/** Returns the start of a command line that acts on the images of Kubernetes. */
export function ctrCommand(socket: string): [string, ...string[]] {
  return ['ctr', '--address', socket, '--namespace', 'k8s.io']
}

/** Runs ctr on this machine, and returns its output. Rejects with the error that it printed. */
export function runCtr(socket: string, args: readonly string[], archive?: Archive): Promise<string> {
  // ctr 1.7 and later need an absolute address, and the socket's real path can exceed the 107 bytes that an address holds.
  const [program, ...flags] = ctrCommand(`/proc/self/cwd/${basename(socket)}`)
  return new Promise((resolve, reject) => {
    const options = { cwd: dirname(socket), env: { ...process.env, PATH: programPath(process.env.PATH) } }
    const input = typeof archive === 'function' ? archive() : archive
    const child = startWithInput((stdio) => spawn(program, [...flags, ...args], { ...options, stdio }), input)
    let [stdout, stderr] = ['', '']
    child.stdout?.setEncoding('utf8').on('data', (text: string) => (stdout += text))
    child.stderr?.setEncoding('utf8').on('data', (text: string) => (stderr += text))
    child.once('error', reject)
    child.once('close', (code, signal) =>
      code === 0 ? resolve(stdout) : reject(new Error(stderr.trim() || `ctr exited with ${signal ?? `code ${code}`}`)),
    )
    if (!child.stdin) return
    // If ctr exits before it has read everything, its own error says why.
    child.stdin.on('error', () => undefined)
    if (input instanceof Readable) pipeline(input, child.stdin, () => undefined)
    else child.stdin.end(input)
  })
}
