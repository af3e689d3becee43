/** Lets the tests use the Docker Engine whose binaries are in DOCKER_DIR, instead of the installed one. */
import { createHash } from 'node:crypto'
import { accessSync, constants, mkdirSync, symlinkSync } from 'node:fs'
import { delimiter, join, resolve } from 'node:path'

/** Without this check, the installed engine would silently supply a missing binary. */
const required = ['docker', 'docker-buildx', 'dockerd', 'docker-proxy', 'containerd', 'containerd-shim-runc-v2']

export class OtherDocker {
  /** The daemon's configuration. The containerd image store is the default only since Docker 29. */
  readonly daemonSettings = { features: { 'containerd-snapshotter': true } }

  constructor(readonly directory: string) {
    for (const name of required) {
      try {
        accessSync(join(directory, name), constants.X_OK)
      } catch {
        throw new Error(`DOCKER_DIR is ${directory}, which has no executable named ${name}. It needs ${required.join(', ')}.`)
      }
    }
  }

  /** The name of the engine's state in the cache. One version of Docker cannot read the state of another. */
  get stateName(): string {
    return `docker-${createHash('sha256').update(this.directory).digest('hex').slice(0, 8)}`
  }

  /** Returns `path` with the directory as its first entry. */
  prependTo(path: string): string {
    return `${this.directory}${delimiter}${path}`
  }

  /** Creates a client's configuration with the buildx plugin in `config`, and returns the client's variables. */
  setUpClient(config: string, path: string): Record<string, string> {
    mkdirSync(join(config, 'cli-plugins'), { recursive: true })
    symlinkSync(join(this.directory, 'docker-buildx'), join(config, 'cli-plugins/docker-buildx'))
    return { DOCKER_CONFIG: config, PATH: this.prependTo(path) }
  }
}

/** Returns the engine that DOCKER_DIR selects, or undefined if the tests use the installed one. */
export function otherDocker(kind: string): OtherDocker | undefined {
  const { DOCKER_DIR: directory } = process.env
  return kind === 'docker' && directory ? new OtherDocker(resolve(directory)) : undefined
}
