// An esbuild plugin for bundles of tests. Tests find files relative to their source, so `import.meta` must keep pointing there.
import { readFileSync } from 'node:fs'
import { dirname } from 'node:path'
import { pathToFileURL } from 'node:url'
import { transform } from 'esbuild'

/** @type {import('esbuild').Plugin} */
export const sourceImportMeta = {
  name: 'source-import-meta',
  setup(builder) {
    builder.onLoad({ filter: /\.(ts|m?js)$/ }, async ({ path }) => {
      const source = readFileSync(path, 'utf8')
      if (!source.includes('import.meta.')) return undefined
      const define = {
        'import.meta.dirname': JSON.stringify(dirname(path)),
        'import.meta.filename': JSON.stringify(path),
        'import.meta.url': JSON.stringify(pathToFileURL(path).href),
      }
      const loader = path.endsWith('.ts') ? 'ts' : 'js'
      const { code } = await transform(source, { define, loader, sourcefile: path, sourcemap: 'inline' })
      return { contents: code, loader: 'js' }
    })
  },
}
