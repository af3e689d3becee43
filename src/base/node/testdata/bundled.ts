import { fileURLToPath } from 'node:url'
import { buildSync } from 'esbuild'

/** Returns a script for `node -e`. The imports in `contents` are relative to base/node/. */
export function bundled(contents: string): string {
  const resolveDir = fileURLToPath(new URL('..', import.meta.url))
  return buildSync({ stdin: { contents, resolveDir }, bundle: true, platform: 'node', write: false }).outputFiles[0]?.text ?? ''
}
