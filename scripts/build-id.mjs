// Identifies a build by the content of its sources. Git is not involved, so a clone and a source archive get the same ID on any system.
import { createHash } from 'node:crypto'
import { existsSync, readdirSync, readFileSync } from 'node:fs'
import { join, sep } from 'node:path'

const idLength = 8
const sourceFile = /\.(tsx?|m?js|json|css|html|svg|sh)$|\/Dockerfile$/
/** Tests, their data, and the files that tools and editors leave behind. */
const notBuilt = /\.(test|contract)\.tsx?$|\/(testdata|node_modules)\/|\/\./

/**
 * Returns the build ID of the project in `root`: the start of a SHA-256 digest of its sources and the versions of its libraries.
 * @param {string} root
 * @returns {string}
 */
export function buildIdOf(root) {
  const read = (/** @type {string} */ file) => readFileSync(join(root, file), 'utf8')
  const sources = ['bin', 'node-image', 'src']
    .flatMap((folder) => readdirSync(join(root, folder), { recursive: true, encoding: 'utf8' }).map((file) => join(folder, file)))
    .map((file) => file.replaceAll(sep, '/'))
    .filter((file) => sourceFile.test(file) && !notBuilt.test(file))
  const hash = createHash('sha256')
  for (const file of [...sources, 'package.json', 'scripts/build.mjs'].sort()) hash.update(`${file}\0${read(file)}\0`)
  if (existsSync(join(root, 'package-lock.json'))) hash.update(lockedVersions(read('package-lock.json')).join())
  return hash.digest('hex').slice(0, idLength)
}

/**
 * Returns the path and version of each required package. `npm install` may rewrite the rest of the lock file before the build runs.
 * @param {string} lockText
 * @returns {string[]}
 */
function lockedVersions(lockText) {
  return Object.entries(JSON.parse(lockText).packages)
    .filter(([, { optional }]) => !optional)
    .map(([path, { version }]) => `${path}@${version}`)
    .sort()
}
