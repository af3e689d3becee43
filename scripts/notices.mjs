// Collects the license notices of the libraries whose code is in Quorate's bundles.
import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'

/**
 * @param {readonly import('esbuild').Metafile[]} metafiles Their paths are relative to the working directory.
 * @returns {string}
 */
export function noticesOf(metafiles) {
  const inputs = metafiles.flatMap((metafile) => Object.keys(metafile.inputs))
  const directories = new Set(inputs.flatMap((path) => /^.*node_modules\/(?:@[^/]+\/)?[^/]+/.exec(path) ?? []))
  const heading = "Quorate includes the following libraries. The notices of the dashboard's page are in dashboard/licenses.md.\n"
  return [heading, ...[...directories].sort().map(noticeOf)].join(`\n${'-'.repeat(80)}\n`)
}

/**
 * @param {string} directory
 * @returns {string}
 */
function noticeOf(directory) {
  const read = (file) => readFileSync(join(directory, file), 'utf8')
  const { name, version, license } = JSON.parse(read('package.json'))
  const files = readdirSync(directory).filter((file) => /^(licen[cs]e|notice|copying)/i.test(file))
  if (files.length === 0) throw new Error(`cannot bundle ${name}, because its package has no license file`)
  return [`${name} ${version} (${license})\n`, ...files.map(read)].join('\n')
}
