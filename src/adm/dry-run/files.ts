/** The host's files during a dry run. Writes and removals stay in memory, and are reported at the end. */
import { dirname } from 'node:path'
import type { NodeFiles } from '../machine/node-files.js'
import { appliedDirectory } from '../manifests/applied.js'

export interface DryFiles extends NodeFiles {
  /** Describes the changes, including the contents of the files that hold no secrets. */
  report(): string[]
}

interface Written {
  readonly text: string
  readonly mode: number
}

const secretPattern = /BEGIN [A-Z ]*PRIVATE KEY|client-key-data|\btoken:/

export function dryFiles(real: NodeFiles): DryFiles {
  /** An undefined value marks a removed path. */
  const changed = new Map<string, Written | undefined>()
  const isRemoved = (path: string): boolean =>
    path !== '/' && ((changed.has(path) && changed.get(path) === undefined) || isRemoved(dirname(path)))
  const namesBelow = (path: string) =>
    [...changed].flatMap(([each, written]) =>
      written && each.startsWith(`${path}/`) ? [each.slice(path.length + 1).split('/')[0] ?? ''] : [],
    )
  const files: DryFiles = {
    locate: (path) => real.locate(path),
    read: (path) => changed.get(path)?.text ?? (isRemoved(path) ? undefined : real.read(path)),
    exists: (path) => files.kind(path) !== undefined,
    kind(path) {
      if (changed.get(path)) return 'file'
      if (namesBelow(path).length > 0) return 'directory'
      return isRemoved(path) ? undefined : real.kind(path)
    },
    // Measuring the latency would write to the disk.
    syncMs: () => undefined,
    freeBytes: (directory) => real.freeBytes(directory),
    list(path) {
      const kept = isRemoved(path) ? [] : real.list(path).filter((name) => !isRemoved(`${path}/${name}`))
      return [...new Set([...kept, ...namesBelow(path)])]
    },
    write: (path, text, mode = 0o600) => void changed.set(path, { text, mode }),
    remove: (path) => void changed.set(path, undefined),
    empty(path) {
      for (const name of files.list(path)) changed.set(`${path}/${name}`, undefined)
    },
    report: () =>
      [...changed].flatMap(([path, written]) => (written ? shown(path, written) : real.exists(path) ? [`Would remove ${path}`] : [])),
  }
  return files
}

function shown(path: string, { text, mode }: Written): string[] {
  const head = `Would write ${path} (${mode.toString(8).padStart(4, '0')}, ${Buffer.byteLength(text)} bytes)`
  if (secretPattern.test(text) || text.startsWith('-----BEGIN') || dirname(path) === appliedDirectory) return [head]
  return [`${head}:\n${text.trimEnd().replace(/^/gm, '\t')}`]
}
