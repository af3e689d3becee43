// Stops `npm pack` and `npm install --global .` with advice in a clone whose npm packages are not installed.
import './check-node.mjs'
import { existsSync } from 'node:fs'

if (!existsSync(new URL('../node_modules/esbuild', import.meta.url))) {
  console.error('error: cannot build Quorate, because its build tools are not installed')
  console.error('In a clone, run `make package`. Or run `npm ci --ignore-scripts` there, and then this command again.')
  process.exit(1)
}
