// A preload for NODE_OPTIONS. The first run of scripts/build.mjs saves its dist/ in $SAVED_BUILDS, and later runs with the same arguments
// copy it from there. npm still decides when the build runs. All runs must have the same sources.
const { cpSync, existsSync } = require('node:fs')
const { createRequire } = require('node:module')
const { join } = require('node:path')
const { isMainThread } = require('node:worker_threads')

const [, script = '', ...args] = process.argv

if (isMainThread && script.endsWith('/scripts/build.mjs')) {
  const dist = join(script, '../../dist')
  const saved = join(process.env.SAVED_BUILDS, ['dist', ...args].join(''))
  if (existsSync(saved)) {
    // Like a real build, this fails if npm has left out the build tools.
    createRequire(script).resolve('esbuild')
    cpSync(saved, dist, { recursive: true })
    process.exit(0)
  }
  process.once('exit', (code) => {
    if (code === 0) cpSync(dist, saved, { recursive: true })
  })
}
