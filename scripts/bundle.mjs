// Bundles a program of the tests or benchmarks, so that it runs without a loader: `node scripts/bundle.mjs FROM.ts TO.cjs`.
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { build } from 'esbuild'
import { bundling } from './build.mjs'
import { sourceImportMeta } from './source-import-meta.mjs'

export async function bundle(entry, outfile) {
  await build({
    ...bundling,
    // Playwright reads files next to its own.
    external: [...bundling.external, 'playwright-core'],
    plugins: [...bundling.plugins, sourceImportMeta],
    entryPoints: [entry],
    outfile,
    format: 'cjs',
  })
}

if (process.argv[1] === fileURLToPath(import.meta.url)) {
  const root = fileURLToPath(new URL('..', import.meta.url))
  const [from = '', to = ''] = process.argv.slice(2)
  await bundle(join(root, from), join(root, to))
}
