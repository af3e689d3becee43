// The static checks that `make lint` and `make test` run.
import { execFile } from 'node:child_process'
import { fileURLToPath } from 'node:url'

const root = fileURLToPath(new URL('..', import.meta.url))

/** Each tool starts through its JavaScript entry point, because Windows cannot spawn the shims in node_modules/.bin without a shell. */
const checks = {
  types: ['node_modules/typescript/bin/tsc', '--project', 'tsconfig.source.json'],
  'page-types': ['node_modules/typescript/bin/tsc', '--project', 'src/dashboard/web'],
  lint: ['node_modules/oxlint/bin/oxlint', '--type-aware', '--deny-warnings', 'src', 'test', 'bench', 'scripts', 'bin', 'examples'],
  format: ['node_modules/@biomejs/biome/bin/biome', 'format', '.'],
  layers: ['scripts/layers.mjs'],
  spreads: ['scripts/spreads.mjs'],
  warnings: ['scripts/warnings.mjs'],
  words: ['scripts/words.mjs'],
}

export const checkNames = Object.keys(checks)

/**
 * @param {string} name
 * @returns {Promise<{ passed: boolean, output: string }>} The last line of the output states the result.
 */
export function runCheck(name) {
  return new Promise((resolve) => {
    execFile(process.execPath, checks[name], { cwd: root }, (error, stdout, stderr) => {
      resolve({ passed: !error, output: `${stdout}${stderr}${name}: ${error ? 'failed' : 'ok'}` })
    })
  })
}
