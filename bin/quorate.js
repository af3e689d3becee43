#!/usr/bin/env node
// The CLI's entry point. It loads the bundle through V8's code cache, which halves the startup time. The cache is created on first use and
// discarded when the bundle or Node.js changes.
import { accessSync, constants, readFileSync, renameSync, writeFileSync } from 'node:fs'
import { createRequire, isBuiltin } from 'node:module'
import { dirname, join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { cachedDataVersionTag, getHeapSpaceStatistics, setFlagsFromString } from 'node:v8'
import vm from 'node:vm'

const dist = join(dirname(fileURLToPath(import.meta.url)), '..', 'dist')
const file = join(dist, 'quorate.cjs')
/** By this time, a process has compiled most of the code that it will ever run. */
const longRunMs = 10_000
/** A command that runs longer than this starts other processes, which should find a cache even on a new host. */
const shortRunMs = 1_000
const growth = '--heap-growing-percent='
/** A kubelet shares its host's memory with the workloads, so it collects garbage early. */
let ownGrowth = process.argv[2] === 'kubelet' ? `${growth}20` : (process.execArgv.find((flag) => flag.startsWith(growth)) ?? `${growth}0`)
const largeHeapBytes = 64 * 2 ** 20
const youngGrowth = '--semi-space-growth-factor='
const usualYoungGrowth = `${youngGrowth}2`
/** The processes that hold a local cluster's objects start with a young generation that has room to grow. */
const hasElasticHeap = process.execArgv.some((flag) => flag.startsWith('--min-semi-space-size='))
let ownYoungGrowth = hasElasticHeap ? `${youngGrowth}1` : usualYoungGrowth

const inlining = '--max-inlined-bytecode-size-cumulative='
const usualInlining = `${inlining}920`
/**
 * Cuts V8's inlining budget to a fifth, because with few CPUs the compiler takes time from requests. API servers handled sequential writes
 * 5 to 30% faster, and nothing was slower.
 */
const ownInlining = `${inlining}200`

// Loading in a function keeps the megabytes of source out of module variables, which live as long as the process.
load()
const heapTimer = hasElasticHeap ? setInterval(fitCollectorToHeap, 5_000).unref() : undefined

/**
 * Frequent collections keep a small cluster small, but take almost a third of the time of a large one. Once the old generation is large,
 * V8 may therefore enlarge the young generation, and waits longer between full collections.
 */
function fitCollectorToHeap() {
  const oldBytes = getHeapSpaceStatistics().find((space) => space.space_name === 'old_space')?.space_used_size ?? 0
  if (oldBytes < largeHeapBytes) return
  clearInterval(heapTimer)
  ownYoungGrowth = usualYoungGrowth
  ownGrowth = `${growth}70`
  setFlagsFromString(ownYoungGrowth)
  setFlagsFromString(ownGrowth)
}

function load() {
  const source = bundle()
  const { own, common } = withUsualFlags(cacheFiles)
  const ownData = readIfExists(own)
  const cachedData = ownData ?? readIfExists(common)
  const script = compile(source, cachedData)
  const module = { exports: {} }
  script.runInThisContext()(module.exports, requireWithCache(), module, file, dist)
  const isUseless = !cachedData || script.cachedDataRejected
  if (isUseless) {
    process.once('exit', () => writeCache(common, script))
    setTimeout(() => writeCache(common, script), shortRunMs).unref()
  }
  if (isUseless || !ownData) afterLongRun(() => writeCache(own, script))
}

/**
 * Calls `act` after `longRunMs`, because the process may be killed later. It also calls it on an earlier exit, because test servers live
 * for only seconds.
 */
function afterLongRun(act) {
  const atEnd = (code) => code === 0 && performance.now() > shortRunMs && act()
  process.once('exit', atEnd)
  setTimeout(() => {
    process.off('exit', atEnd)
    act()
  }, longRunMs).unref()
}

function compile(source, cachedData) {
  const options = { filename: file, cachedData, importModuleDynamically: vm.constants?.USE_MAIN_CONTEXT_DEFAULT_LOADER }
  return withUsualFlags(() => new vm.Script(source, options))
}

/** Node's own modules come with a code cache too. */
function requireWithCache() {
  const require = createRequire(file)
  const builtins = new Map()
  return (name) => {
    if (!isBuiltin(name)) return require(name)
    if (!builtins.has(name)) withUsualFlags(() => builtins.set(name, require(name)))
    return builtins.get(name)
  }
}

/**
 * Runs `act` with V8's default flags. V8 accepts a cache only under the flags that created it. Quorate's flags differ between processes but
 * do not affect the cached code, so resetting them lets all processes share a cache.
 */
function withUsualFlags(act) {
  // This flag already took effect at startup, so it need not be restored.
  setFlagsFromString('--max-semi-space-size=0')
  setFlagsFromString(`${growth}0`)
  setFlagsFromString('--min-semi-space-size=0')
  setFlagsFromString(usualYoungGrowth)
  setFlagsFromString(usualInlining)
  try {
    return act()
  } finally {
    setFlagsFromString(ownGrowth)
    setFlagsFromString(ownYoungGrowth)
    setFlagsFromString(ownInlining)
  }
}

/** Each long-running command has its own cache, which is half the size of a complete one. Short commands share a cache. */
function cacheFiles() {
  // The tag covers all other V8 flags, however they were set.
  const path = join(dist, `quorate.${process.version}.${cachedDataVersionTag()}`)
  const [command = 'help'] = /^[a-z-]+$/.exec(process.argv[2] ?? '') ?? []
  return { own: `${path}.${command}.cache`, common: `${path}.cache` }
}

/** Returns the bundle's source, which is one function. It is ASCII, so each character takes one byte of memory. */
function bundle() {
  try {
    return readFileSync(file, 'latin1')
  } catch {
    console.error('quorate: cannot start: dist/quorate.cjs is missing\nRun `make build` in the repository to build it.')
    process.exit(1)
  }
}

function readIfExists(path) {
  try {
    return readFileSync(path)
  } catch {
    // No cache yet, or not readable: V8 compiles as usual.
    return undefined
  }
}

function writeCache(cacheFile, script) {
  try {
    // Creating the data takes CPU time and memory, which a component with a read-only mount of the package must not spend.
    accessSync(dist, constants.W_OK)
    const temporary = `${cacheFile}.${process.pid}`
    writeFileSync(
      temporary,
      withUsualFlags(() => script.createCachedData()),
    )
    renameSync(temporary, cacheFile)
  } catch {
    // A read-only installation works without the cache.
  }
}
