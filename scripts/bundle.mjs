// Bundles a program of the tests or benchmarks, so that it runs without a loader: `node scripts/bundle.mjs FROM.ts TO.cjs`.
import { readFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { fileURLToPath, pathToFileURL } from 'node:url'
import { build } from 'esbuild'
import { bundling } from './build.mjs'

/** Test helpers find files relative to their source, so `import.meta` must keep pointing there. */
const sourceImportMeta = {
  name: 'source-import-meta',
  setup(builder) {
    builder.onLoad({ filter: /\/test\/.*\.ts$/ }, ({ path }) => ({
      contents: readFileSync(path, 'utf8')
        .replaceAll('import.meta.dirname', JSON.stringify(dirname(path)))
        .replaceAll('import.meta.url', JSON.stringify(pathToFileURL(path).href)),
      loader: 'ts',
    }))
  },
}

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
