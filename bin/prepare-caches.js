// Creates the missing code caches of the components on hosts, which see the package read-only. A cache is code, so only a process that
// could also change the bundles may write one. This script prints the help of each component that it loads.
const { existsSync } = require('node:fs')
const { join } = require('node:path')
const { prepareCache } = require('./code-cache.js')
const { tuneV8 } = require('./v8-flags.js')

/** In the order in which a new host needs them. */
const components = [
  'kubelet',
  'kube-apiserver',
  'kube-controller-manager',
  'kube-scheduler',
  'virtual-ip',
  'kube-proxy',
  'network',
  'coredns',
  'lab-gateway',
]

/** @returns {Promise<void>} */
async function prepareCaches() {
  const withDefaultFlags = tuneV8('help', process.execArgv)
  for (const name of components) {
    const file = join(__dirname, '..', 'dist', `quorate-${name}.cjs`)
    // Printing the help loads the component's modules, and starts nothing.
    process.argv.splice(2, 2, name, '--help')
    if (existsSync(file)) await prepareCache(file, withDefaultFlags)
  }
}

void prepareCaches()
