/** The operating system and architecture that a release's binaries are built for. */
import { QuorateError } from '../../base/errors.js'
import type { Platform } from '../home/platform.js'

export type Architecture = 'amd64' | 'arm64'

export interface BinaryTarget {
  readonly os: NodeJS.Platform
  readonly architecture: Architecture
}

const architectures: Partial<Record<NodeJS.Architecture, Architecture>> = { x64: 'amd64', arm64: 'arm64' }

/** Returns the target of this machine. Throws QuorateError if Quorate has no downloads for its architecture. */
export function thisTarget({ os }: Platform): BinaryTarget {
  const architecture = architectures[process.arch]
  if (architecture !== undefined) return { os, architecture }
  throw new QuorateError('NotSupported', `Quorate downloads binaries only for amd64 and arm64, not for ${process.arch}`, {
    remedy: 'Put the binaries in a directory, and pass --kubernetes-dir.',
  })
}

/** Returns the target, or undefined if it is this machine's own. */
export function foreignTarget({ os }: Platform, target: BinaryTarget | undefined): BinaryTarget | undefined {
  return target?.os === os && target.architecture === architectures[process.arch] ? undefined : target
}

/** Returns a name such as linux-arm64. */
export function targetName({ os, architecture }: BinaryTarget): string {
  return `${os}-${architecture}`
}

/** Returns the file name of a program on an operating system. */
export function executableName(program: string, os: NodeJS.Platform): string {
  return os === 'win32' ? `${program}.exe` : program
}
