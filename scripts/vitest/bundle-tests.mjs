// Vitest's global setup. It bundles the selected test files with the source that they import, for runner.mjs.
// Vite would compile the thousands of modules one at a time, and turn each use of an imported name into the call of a getter.
import { mkdirSync, mkdtempSync, rmSync } from 'node:fs'
import { join, sep } from 'node:path'
import { build } from 'esbuild'
import { sourceImportMeta } from '../source-import-meta.mjs'

/** Tests must share Vitest with their runner. The other packages load files next to their own, or are not installed. */
const external = ['vitest', 'vite', 'esbuild', 'lmdb', 'oxc-parser', 'playwright-core', 'typescript', '@grpc/proto-loader']

/**
 * @param {import('vitest/node').TestProject} project
 * @returns {Promise<(() => void) | undefined>}
 */
export async function setup(project) {
  const { config, projects, state } = project.vitest
  // Both need Vite's graph of modules.
  if (config.watch || config.coverage.enabled) return undefined
  return bundleTests(project, new Set([...projects.flatMap((each) => each.config.setupFiles), ...state.getPaths()]), 'linked')
}

/**
 * Returns the function that removes the bundle.
 * @param {import('vitest/node').TestProject} project
 * @param {Iterable<string>} files
 * @param {'linked' | false} sourcemap
 * @returns {Promise<() => void>}
 */
export async function bundleTests(project, files, sourcemap) {
  const { config } = project.vitest
  // esbuild evaluates a module, and those that it imports, only when its import() is called.
  const loaders = [...files].map((file) => JSON.stringify(file)).map((file) => `${file}: () => import(${file})`)
  mkdirSync(join(config.root, '.vitest'), { recursive: true })
  const directory = mkdtempSync(join(config.root, '.vitest/bundle-'))
  const outfile = join(directory, 'tests.mjs')
  await build({
    stdin: { contents: `export const loaders = { ${loaders.join(',\n')} }`, resolveDir: config.root },
    outfile,
    bundle: true,
    platform: 'node',
    target: 'node20',
    format: 'esm',
    external,
    banner: { js: "const require = process.getBuiltinModule('node:module').createRequire(import.meta.url);" },
    plugins: [sourceImportMeta],
    sourcemap,
    sourcesContent: false,
    logLevel: 'error',
  })
  // Vite's paths have forward slashes on every system.
  project.provide('bundle', outfile.replaceAll(sep, '/'))
  return () => rmSync(directory, { recursive: true, force: true })
}
