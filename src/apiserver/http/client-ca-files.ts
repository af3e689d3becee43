/** Reloads --client-ca-file and --requestheader-client-ca-file when they change. */
import { X509Certificate } from 'node:crypto'
import type { ComponentDeps } from '../../base/component.js'
import { watchFile } from '../../base/node/watched-file.js'
import { pemCertificates } from '../../base/pem.js'
import type { ClientCas } from './certificate.js'

/** The host paths of the files. */
export type ClientCaFiles = { readonly [Role in keyof ClientCas]?: string | undefined }

const flagOf: Readonly<Record<keyof ClientCas, string>> = { users: 'client-ca-file', frontProxies: 'requestheader-client-ca-file' }

/** Resolves the paths. An empty one names no file. */
export function clientCaFiles({ users, frontProxies }: ClientCaFiles, resolvePath: (path: string) => string): ClientCaFiles {
  return { users: users && resolvePath(users), frontProxies: frontProxies && resolvePath(frontProxies) }
}

/** Reports both bundles after each change, until the returned function is called. An empty or incomplete file is no change. */
export function followClientCas(
  files: ClientCaFiles,
  loaded: ClientCas,
  { clock, logger }: Pick<ComponentDeps, 'clock' | 'logger'>,
  onChange: (cas: ClientCas) => void,
): () => void {
  let current = loaded
  const stops = (['users', 'frontProxies'] as const).flatMap((role) => {
    const path = files[role]
    if (!path) return []
    const apply = (text: string): void => {
      assertComplete(text)
      current = { ...current, [role]: text }
      onChange(current)
    }
    return [watchFile({ path, flag: flagOf[role], clock, logger, apply }, loaded[role] ?? '')]
  })
  return () => {
    for (const stop of stops) stop()
  }
}

/** Throws unless the bundle has certificates, all of them can be parsed, and its last block is whole. */
function assertComplete(bundle: string): void {
  const certificates = pemCertificates(bundle).map((pem) => new X509Certificate(pem))
  if (certificates.length === 0) throw new Error('the file has no certificate')
  const lastBoundary = bundle.split('\n').findLast((line) => line.startsWith('-')) ?? ''
  if (!/^-----END .*-----\s*$/.test(lastBoundary)) throw new Error('the file ends in the middle of a certificate')
}
