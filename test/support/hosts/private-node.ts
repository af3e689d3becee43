import { cpSync } from 'node:fs'
import { join } from 'node:path'
import { ownLibraries } from '../../../src/base/node/shared-libraries.js'

/** Installs this Node.js with its own libraries in a directory, as conda does in a home directory. Returns the path of the binary. */
export function installNode(directory: string): string {
  const node = join(directory, 'bin/node')
  cpSync(process.execPath, node)
  for (const { source, target } of ownLibraries(process.execPath, node)) if (target.startsWith(`${directory}/`)) cpSync(source, target)
  return node
}
