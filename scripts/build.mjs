// Bundles the package: dist/quorate.cjs (the command; CommonJS so that V8's code cache applies) and the SDK (dist/index.js and index.cjs).
// It also builds the dashboard's page into dist/dashboard, and the OpenAPI documents of the built-in resources into dist/openapi.
// With --types also dist/types, the library's declarations: only a package that is published or installed needs them.
import { spawnSync } from 'node:child_process'
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { basename } from 'node:path'
import { fileURLToPath } from 'node:url'
import { gzipSync } from 'node:zlib'
import { build } from 'esbuild'
import { buildIdOf } from './build-id.mjs'
import { writeDeclarations } from './declarations.mjs'
import { noticesOf } from './notices.mjs'
import { replaceFiles } from './replace-files.mjs'

const root = fileURLToPath(new URL('..', import.meta.url))
const { version } = JSON.parse(readFileSync(`${root}package.json`, 'utf8'))

/** The commands that also get a small bundle of their own, because every local cluster or every host keeps them running. */
const standalone = readdirSync(`${root}src/cli/standalone`).map((file) => basename(file, '.ts'))

/** Big JSON parses several times faster as JSON than as a JavaScript literal, and only when it is first used. */
const jsonAsText = {
  name: 'json-as-text',
  setup(builder) {
    builder.onLoad({ filter: /\.json$/ }, (args) => ({
      contents: `module.exports = JSON.parse(${JSON.stringify(JSON.stringify(JSON.parse(readFileSync(args.path, 'utf8'))))})`,
      loader: 'js',
    }))
  },
}

/** The esbuild options that all bundles share. */
export const bundling = {
  bundle: true,
  platform: 'node',
  target: 'node20',
  // lmdb loads a prebuilt binary beside its own files, so it stays a dependency.
  // @grpc/grpc-js requires @grpc/proto-loader only for services that Quorate does not use (channelz and ORCA).
  external: ['lmdb', '@grpc/proto-loader'],
  define: { 'process.env.QUORATE_VERSION': JSON.stringify(version), 'process.env.QUORATE_BUILD_ID': JSON.stringify(buildIdOf(root)) },
  plugins: [jsonAsText],
  sourcemap: 'linked',
  sourcesContent: false,
  logLevel: 'warning',
}

/**
 * @param {string} directory
 * @returns {void}
 */
function buildDashboard(directory) {
  const { status } = spawnSync(
    process.execPath,
    [`${root}node_modules/vite/bin/vite.js`, 'build', '--outDir', directory, '--emptyOutDir'],
    {
      cwd: `${root}src/dashboard/web`,
      // With any other value, Vite bundles React's development build.
      env: { ...process.env, NODE_ENV: 'production' },
      stdio: 'inherit',
    },
  )
  if (status !== 0) process.exit(status ?? 1)
}

/**
 * The bundling options give the documents the version and build ID of the bundles, which their names depend on.
 * @param {string} directory
 * @returns {Promise<void>}
 */
async function buildOpenApi(directory) {
  const entryPoints = [`${root}src/api/openapi/prebuilt.ts`]
  const { outputFiles } = await build({ ...bundling, entryPoints, format: 'esm', sourcemap: false, write: false })
  const { prebuiltDocuments } = await import(`data:text/javascript;base64,${Buffer.from(outputFiles[0].contents).toString('base64')}`)
  mkdirSync(directory)
  for (const [name, bytes] of prebuiltDocuments()) writeFileSync(`${directory}/${name}.gz`, gzipSync(bytes))
}

/**
 * bin/code-cache.js reads a bundle as ASCII. esbuild escapes other characters in strings, but not in regular expressions and raw templates.
 * @param {string} file
 * @returns {void}
 */
function escapeNonAscii(file) {
  const escaped = readFileSync(file, 'utf8').replace(/[\u0080-\uffff]/g, (each) => `\\u${each.charCodeAt(0).toString(16).padStart(4, '0')}`)
  writeFileSync(file, escaped)
}

/**
 * @param {string} out
 * @returns {Promise<void>}
 */
async function buildInto(out) {
  const command = await build({
    ...bundling,
    metafile: true,
    entryPoints: {
      quorate: `${root}src/cli/main.ts`,
      ...Object.fromEntries(standalone.map((name) => [`quorate-${name}`, `${root}src/cli/standalone/${name}.ts`])),
    },
    outdir: out,
    outExtension: { '.js': '.cjs' },
    format: 'cjs',
    // The file includes the CommonJS wrapper function, so that bin/code-cache.js need not copy the source to wrap it.
    banner: { js: '(function (exports, require, module, __filename, __dirname) {' },
    footer: { js: '})' },
    // Every process holds the source in memory, and a quarter of it was indentation. Names and short lines keep stack traces readable.
    minifyWhitespace: true,
    lineLimit: 160,
    // A script from V8's code cache has no callback for import(), so external modules (lmdb) are loaded with require().
    supported: { 'dynamic-import': false },
  })
  for (const name of readdirSync(out).filter((each) => each.endsWith('.cjs'))) escapeNonAscii(`${out}/${name}`)
  const sdk = await build({
    ...bundling,
    metafile: true,
    entryPoints: { index: `${root}src/sdk/index.ts` },
    outdir: out,
    format: 'esm',
    // The doctor and the kubelet API are loaded only by the tests that need them.
    splitting: true,
    chunkNames: 'sdk/[name]-[hash]',
    banner: { js: "import { createRequire } from 'node:module'; const require = createRequire(import.meta.url);" },
  })
  // Jest loads modules with its own require(), which cannot load an ES module.
  await build({
    ...bundling,
    entryPoints: [`${root}src/sdk/index.ts`],
    outfile: `${out}/index.cjs`,
    format: 'cjs',
    minifyWhitespace: true,
    lineLimit: 160,
    sourcemap: false,
    supported: { 'dynamic-import': false },
  })
  writeFileSync(`${out}/THIRD-PARTY-NOTICES.txt`, noticesOf([command.metafile, sdk.metafile]))
  await buildOpenApi(`${out}/openapi`)
  buildDashboard(`${out}/dashboard`)
  if (process.argv.includes('--types')) writeDeclarations(`${out}/types`)
}

if (process.argv[1] === fileURLToPath(import.meta.url)) {
  // Clusters and tests may be running from dist/, so it stays complete during a build and after a failed one.
  const staging = mkdtempSync(`${root}.dist-`)
  process.once('exit', () => rmSync(staging, { recursive: true, force: true }))
  await buildInto(staging)
  replaceFiles(staging, `${root}dist`)
  // Create the code cache now, so that the first cluster does not wait for it.
  spawnSync(process.execPath, [`${root}bin/quorate.js`, 'help'], { stdio: 'ignore' })
}
