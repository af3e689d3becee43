#!/usr/bin/env node
// The CLI's entry point. It chooses a bundle, sets V8's flags, and runs the bundle through V8's code cache.
const { existsSync } = require('node:fs')
const { join } = require('node:path')
const { runCached } = require('./code-cache.js')
const { tuneV8 } = require('./v8-flags.js')
const { tuningVariable } = require('./v8-profiles.js')

const dist = join(__dirname, '..', 'dist')
const [word = '', ...flags] = process.argv.slice(2)
// Printing help or a version runs little of a command's code, so it must not create that command's cache.
const onlyPrints = flags.some((flag) => /^(-h|--help|--version(=.*)?)$/.test(flag))
const command = /^[a-z][a-z0-9-]*$/.test(word) && !onlyPrints ? word : 'help'

/**
 * Most components have a bundle of their own, which loads faster and takes less memory. It has no subcommands and no help about them.
 * @returns {string}
 */
function bundleFile() {
  const own = join(dist, `quorate-${command}.cjs`)
  return flags[0]?.startsWith('-') && existsSync(own) ? own : join(dist, 'quorate.cjs')
}

const tuning = process.env[tuningVariable]
if (tuning && tuning !== 'on' && tuning !== 'off') {
  console.error(`quorate: invalid ${tuningVariable}: ${JSON.stringify(tuning)}\nSet it to "on" or "off", or remove it.`)
  process.exit(2)
}
const file = bundleFile()
if (!existsSync(file)) {
  console.error('quorate: cannot start: dist/quorate.cjs is missing\nRun `make build` in the repository to build it.')
  process.exit(1)
}
runCached(file, command, tuneV8([command, ...flags], process.execArgv))
