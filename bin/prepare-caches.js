// Creates the missing code caches of the components on hosts, which see the package read-only. A cache is code, so only a process that
// could also change the bundles may write one. This script prints the help of each component that it loads.
// The caches of the components in its arguments get all of their code, instead of only the code that loads their modules.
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
  const withDefaultFlags = tuneV8(['help'], process.execArgv)
  const complete = process.argv.slice(2)
  for (const name of components) {
    const file = join(__dirname, '..', 'dist', `quorate-${name}.cjs`)
    // Printing the help loads the component's modules, and starts nothing.
    process.argv.splice(2, process.argv.length, name, '--help')
    if (existsSync(file)) await prepareCache(file, withDefaultFlags, complete.includes(name))
  }
}

void prepareCaches()
