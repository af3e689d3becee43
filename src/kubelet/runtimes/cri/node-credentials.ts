/**
 * Reads the node's own registry credentials, which every pod on the node can use. As in Kubernetes, the first valid file is used and
 * the others are ignored. Credential helpers (credsStore and credHelpers) are not run.
 */
import { join } from 'node:path'
import { messageOf } from '../../../base/errors.js'
import type { Logger } from '../../../base/logger.js'
import { readTextFileIfPresent } from '../../../base/node/text-file.js'
import { warning } from '../../../base/warning.js'
import { type Credential, credentialsOf } from './credentials.js'

export interface CredentialDirectories {
  /** --root-dir */
  readonly rootDir: string
  readonly workingDir: string
  /** $HOME, which systemd does not set for a service without User=. */
  readonly homeDir: string | undefined
  readonly fileSystemRoot: string
}

/** Returns the files in the order in which the Kubernetes kubelet searches them. */
export function credentialFiles({ rootDir, workingDir, homeDir, fileSystemRoot }: CredentialDirectories): string[] {
  const homes = [homeDir || workingDir, fileSystemRoot]
  const current = [rootDir, workingDir, ...homes.map((home) => join(home, '.docker'))].map((directory) => join(directory, 'config.json'))
  const legacy = [rootDir, workingDir, ...homes].map((directory) => join(directory, '.dockercfg'))
  return [...new Set([...current, ...legacy])]
}

/** Never throws: a file that is unreadable or malformed is logged and skipped. */
export function nodeCredentials(files: readonly string[], logger: Logger): Credential[] {
  for (const path of files) {
    try {
      const text = readTextFileIfPresent(path)
      if (text !== undefined) return parse(text, path.endsWith('.dockercfg'))
    } catch (error) {
      logger.warn(warning('Ignoring a registry credentials file', { sameAs: 'Kubernetes' }), { path, error: messageOf(error) })
    }
  }
  return []
}

function parse(text: string, isLegacy: boolean): Credential[] {
  let document: unknown
  try {
    document = JSON.parse(text)
  } catch {
    // The original error quotes the input.
    throw new Error('the file is not valid JSON')
  }
  return credentialsOf(isLegacy ? { auths: document } : document)
}
