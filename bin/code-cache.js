// Runs a bundle through V8's code cache, which halves its startup time. A cache is created on first use, and never changes the result.
// V8 checks only a cache's header and the length of the source: it crashes on a damaged cache, and runs an outdated one. Each cache file
// therefore ends with a checksum of the bundle and the cached data. It detects accidents, not tampering.
const { accessSync, appendFileSync, constants, readFileSync, renameSync, statSync, writeFileSync } = require('node:fs')
const { createRequire, isBuiltin } = require('node:module')
const { dirname } = require('node:path')
const { cachedDataVersionTag, setFlagsFromString } = require('node:v8')
const vm = require('node:vm')

/** By this time, a process has compiled most of the code that it will ever run. */
const longRunMs = 10_000
/** A command that runs longer than this starts other processes, which should find a cache even on a new host. */
const shortRunMs = 1_000
const checksumBytes = 4

/** @typedef {<T>(act: () => T) => T} WithDefaultFlags */

/**
 * Each command has a cache of the code that it ran. Until then, it uses a common cache, which saves it from parsing the whole bundle.
 * @param {string} file The bundle, which is one function. It is ASCII, so each character takes one byte of memory.
 * @param {string} command
 * @param {WithDefaultFlags} withDefaultFlags
 * @returns {void}
 */
function runCached(file, command, withDefaultFlags) {
  const prefix = cachePrefix(file, withDefaultFlags)
  const [own, common] = [`${prefix}.${command}.cache`, `${prefix}.cache`]
  const { script, used, bundleSum } = withDefaultFlags(() => compile(file, [own, common]))
  run(script, file, withDefaultFlags)
  if (bundleSum === undefined) return
  const write = (path) => writeCache(path, bundleSum, () => withDefaultFlags(() => script.createCachedData()))
  if (used === undefined) afterOrAtExit(shortRunMs, () => write(common))
  // A command that failed ran other code than it usually does, or does not exist.
  if (used !== own) afterOrAtExit(longRunMs, (code) => code === 0 && write(own))
}

/**
 * Runs the bundle to create its common cache, unless that is intact.
 * @param {string} file
 * @param {WithDefaultFlags} withDefaultFlags
 * @param {boolean} isComplete Whether the cache also gets the functions that do not run.
 * @returns {Promise<void>}
 */
async function prepareCache(file, withDefaultFlags, isComplete) {
  const path = `${cachePrefix(file, withDefaultFlags)}.cache`
  const bundleSum = checksum(readFileSync(file), 0)
  if (bundleSum === undefined || readFirst([path], bundleSum)) return
  const compiled = withDefaultFlags(() => {
    if (isComplete) setFlagsFromString('--no-lazy')
    const result = compile(file, [])
    setFlagsFromString('--lazy')
    return result
  })
  run(compiled.script, file, withDefaultFlags)
  // A bundle loads some of its modules through promises.
  await new Promise((resolve) => setImmediate(resolve))
  writeCache(path, compiled.bundleSum, () => withDefaultFlags(() => compiled.script.createCachedData()))
}

/**
 * Returns the start of the paths of a bundle's caches. The tag covers all other V8 flags, however they were set.
 * @param {string} file
 * @param {WithDefaultFlags} withDefaultFlags
 * @returns {string}
 */
function cachePrefix(file, withDefaultFlags) {
  return `${file.replace(/\.cjs$/, '')}.${process.version}.${withDefaultFlags(cachedDataVersionTag)}`
}

/**
 * @param {vm.Script} script
 * @param {string} file
 * @param {WithDefaultFlags} withDefaultFlags
 * @returns {void}
 */
function run(script, file, withDefaultFlags) {
  const module = { exports: {} }
  script.runInThisContext()(module.exports, cachedRequire(file, withDefaultFlags), module, file, dirname(file))
}

/**
 * Compiles the bundle with the first of the caches that is intact. `used` is that cache, unless V8 rejected it.
 * @param {string} file
 * @param {readonly string[]} caches
 * @returns {{ script: vm.Script, used: string | undefined, bundleSum: number | undefined }}
 */
function compile(file, caches) {
  const bundle = readFileSync(file)
  const bundleSum = checksum(bundle, 0)
  const found = readFirst(caches, bundleSum)
  const script = new vm.Script(bundle.toString('latin1'), {
    filename: file,
    cachedData: found?.data,
    importModuleDynamically: vm.constants?.USE_MAIN_CONTEXT_DEFAULT_LOADER,
  })
  return { script, used: script.cachedDataRejected ? undefined : found?.path, bundleSum }
}

/**
 * Returns the CRC-32 that continues `earlier`. Node.js 21.0 to 22.1 cannot compute it, so they get undefined and run without a cache.
 * @param {Buffer} bytes
 * @param {number | undefined} earlier
 * @returns {number | undefined}
 */
function checksum(bytes, earlier) {
  // The first call runs under V8's default flags, which the module's own code cache needs.
  return require('node:zlib').crc32?.(bytes, earlier)
}

/**
 * Returns the first cache that is intact and belongs to the bundle.
 * @param {readonly string[]} paths
 * @param {number | undefined} bundleSum
 * @returns {{ path: string, data: Buffer } | undefined}
 */
function readFirst(paths, bundleSum) {
  for (const path of paths) {
    try {
      const bytes = readFileSync(path)
      const data = bytes.subarray(0, -checksumBytes)
      if (data.length > 0 && bytes.readUInt32LE(data.length) === checksum(data, bundleSum)) return { path, data }
    } catch {
      // Without a readable cache, V8 compiles as usual.
    }
  }
  return undefined
}

/**
 * Node's own modules come with a code cache too.
 * @param {string} file
 * @param {WithDefaultFlags} withDefaultFlags
 * @returns {(name: string) => unknown}
 */
function cachedRequire(file, withDefaultFlags) {
  const load = createRequire(file)
  const builtins = new Map()
  return (name) => {
    if (!isBuiltin(name)) return load(name)
    if (!builtins.has(name)) withDefaultFlags(() => builtins.set(name, load(name)))
    return builtins.get(name)
  }
}

/**
 * Calls `act` once: after `ms`, because the process may be killed later, or with the exit code if the process exits before that.
 * @param {number} ms
 * @param {(code: number) => unknown} act
 * @returns {void}
 */
function afterOrAtExit(ms, act) {
  process.once('exit', act)
  setTimeout(() => {
    process.off('exit', act)
    act(0)
  }, ms).unref()
}

/**
 * @param {string} path
 * @param {number} bundleSum
 * @param {() => Buffer} create
 * @returns {void}
 */
function writeCache(path, bundleSum, create) {
  try {
    // Creating the data takes CPU time and memory, which a component with a read-only mount of the package must not spend.
    accessSync(dirname(path), constants.W_OK)
    const data = create()
    // Processes that started together write the same file, and their leader has run the most code.
    const other = statSync(path, { throwIfNoEntry: false })
    if (other && other.mtimeMs > performance.timeOrigin && other.size > data.length && readFirst([path], bundleSum)) return
    const trailer = Buffer.alloc(checksumBytes)
    trailer.writeUInt32LE(checksum(data, bundleSum))
    const temporary = `${path}.${process.pid}`
    // A cache is code, so other users must not be able to change it, whatever the umask is.
    writeFileSync(temporary, data, { mode: 0o644 })
    appendFileSync(temporary, trailer)
    renameSync(temporary, path)
  } catch {
    // A read-only installation works without the cache.
  }
}

module.exports = { prepareCache, runCached }
