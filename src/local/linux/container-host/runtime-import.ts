/** Imports image archives into a host's container runtime. The CRI has no call for that, so each runtime's own client does it. */
import { runProgram } from '../../../base/node/run-program.js'
import { scaled } from '../../../base/timeout-scale.js'
import { containerd, dockerEngine, runtimeNamed } from '../../../kubelet/runtimes/cri/known-runtimes.js'
import { programPath } from '../container-needs.js'
import { ctrCommand, importWith } from './ctr.js'
import { imageArchitecture } from './image-archive.js'

export interface RuntimeAddress {
  /** The name that the runtime reports through the CRI. */
  readonly name: string
  readonly socket: string
}

export interface ImportHost {
  readonly architecture: string
  /** Runs a program with the archive as its standard input, and returns its standard output. It can be called again. */
  feed(argv: readonly string[]): Promise<string>
}

type Importer = (host: ImportHost, socket: string) => Promise<string[]>

const importers: ReadonlyMap<string, Importer> = new Map([
  [containerd.name, withCtr],
  [dockerEngine.name, withDocker],
])
const localTimeoutMs = 120_000

/** Returns the names of the imported images. Rejects with the error of the runtime's client, or if the runtime has no importer. */
export async function importInto({ name, socket }: RuntimeAddress, host: ImportHost): Promise<string[]> {
  const importer = importers.get(name)
  if (importer) return importer(host, socket)
  const command = runtimeNamed(name)?.importCommand
  throw new Error(
    `Quorate imports images only into containerd and Docker Engine, but the node's container runtime is ${name}. ` +
      `Import the image on the node with ${command ? `"${command} FILE"` : "that runtime's own tools"}.`,
  )
}

/** Returns this machine as the host that imports a small archive. */
export function localImport(archive: Uint8Array): ImportHost {
  const feed = async ([program = '', ...args]: readonly string[]): Promise<string> => {
    const env = { ...process.env, PATH: programPath(process.env.PATH) }
    const running = runProgram(program, args, { env, timeout: scaled(localTimeoutMs) })
    // If the program exits before it has read everything, its own error says why.
    running.child.stdin?.on('error', () => undefined).end(archive)
    return (await running).stdout
  }
  return { architecture: imageArchitecture, feed }
}

function withCtr(host: ImportHost, socket: string): Promise<string[]> {
  const command = [...ctrCommand(socket), 'images', 'import']
  return importWith((flags) => host.feed([...command, ...flags, '-']), host.architecture)
}

async function withDocker(host: ImportHost): Promise<string[]> {
  // This is cri-dockerd's default engine. Root's Docker context could name another one.
  const output = await host.feed(['docker', '--host', 'unix:///var/run/docker.sock', 'load'])
  // With the containerd image store, Docker prints this error and still exits with code 0.
  const [failure] = /^Error unpacking image .*/m.exec(output) ?? []
  if (failure) throw new Error(failure)
  return [...new Set(output.match(/(?<=^Loaded image: )\S+/gm))]
}
