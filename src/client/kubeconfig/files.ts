/** Reads kubeconfigs, and the files that they refer to, from disk. */
import { existsSync, readFileSync } from 'node:fs'
import { dirname, isAbsolute, resolve } from 'node:path'
import { decodeText } from '../../base/decode-text.js'
import { QuorateError } from '../../base/errors.js'
import { fileErrorText } from '../../base/node/system-errors.js'
import { badKubeconfig, type Config, type Entry, mergeConfigs, parseKubeconfig } from './config.js'

/** Throws QuorateError FileUnreadable or BadKubeconfig. */
export function loadKubeconfig(file: string): Config {
  return parseKubeconfig(readBytes(file, 'the kubeconfig', file), file)
}

/** Merges the files of $KUBECONFIG, skipping those that do not exist. Returns undefined if none exists. */
export function loadKubeconfigs(files: readonly string[]): Config | undefined {
  const present = [...new Set(files)].filter((file) => existsSync(file))
  return present.length > 0 ? mergeConfigs(present.map(loadKubeconfig)) : undefined
}

/** Maps an absolute path in a kubeconfig to the one on disk. The files of a node of `quorate up` are under the node's own root. */
export type ResolvePath = (path: string) => string

/** An entry with the means to read the files that it names, and to report a problem with it. */
export class EntryReader {
  /** The file and the entry, for messages. */
  readonly where: string
  readonly source: string
  readonly #resolvePath: ResolvePath

  constructor(kind: string, { name, source }: Entry<unknown>, resolvePath: ResolvePath = (path) => path) {
    this.where = `${source}: ${kind} ${JSON.stringify(name)}`
    this.source = source
    this.#resolvePath = resolvePath
  }

  invalid(problem: string, remedy?: string): QuorateError {
    return badKubeconfig(this.where, problem, remedy)
  }

  locate(path: string): string {
    return isAbsolute(path) ? this.#resolvePath(path) : resolve(dirname(this.source), path)
  }

  read(field: string, path: string): string {
    const file = this.locate(path)
    return decodeText(readBytes(file, `${this.where}: ${field}`, this.source), file)
  }

  /** Returns the PEM text of a field, from its inline data or else from its file. */
  pem(field: string, data: string | undefined, path: string | undefined): string | undefined {
    const text = data ?? (path === undefined ? undefined : this.read(field, path))
    if (text === undefined || text.includes('-----BEGIN ')) return text
    throw this.invalid(`${data === undefined ? `the ${field} file` : `${field}-data`} contains no PEM block`)
  }
}

function readBytes(file: string, what: string, kubeconfig: string): Buffer {
  try {
    return readFileSync(file)
  } catch (error) {
    // client-go checks that a kubeconfig exists before it opens the file.
    const operation = file === kubeconfig && !existsSync(file) ? 'stat' : 'open'
    // A key or token pasted where a path belongs must not end up in the message.
    const isPasted = file !== kubeconfig && /[^/\\]{100}|-----BEGIN|LS0tLS1CRUdJTi/.test(file)
    const cause = isPasted ? 'the value looks like inline data, but must be a file name' : fileErrorText(error, file, operation)
    throw new QuorateError('FileUnreadable', `${what}: ${cause}`, {
      remedy: `Check the path and the permissions of ${isPasted ? 'the file' : file}.`,
    })
  }
}
