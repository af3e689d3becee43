#!/usr/bin/env node
// The one entry of the command. It loads the bundle through V8's code cache, which halves the start-up time;
// the cache is made on first use and dropped when the bundle or Node changes.
import { accessSync, constants, readFileSync, renameSync, writeFileSync } from 'node:fs'
import { createRequire, isBuiltin } from 'node:module'
import { dirname, join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { cachedDataVersionTag, getHeapSpaceStatistics, setFlagsFromString } from 'node:v8'
import vm from 'node:vm'

const dist = join(dirname(fileURLToPath(import.meta.url)), '..', 'dist')
const file = join(dist, 'quorate.cjs')
/** After so long a process has run most of what it ever will. */
const longRunMs = 10_000
/** A command that takes longer starts others: on a new machine they are to find a cache. */
const shortRunMs = 1_000
const growth = '--heap-growing-percent='
/** A kubelet runs on every machine, and beside it what the machine is for: it takes its garbage out early. */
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
 * V8 inlines a fifth of what it would: its compiler is done sooner, which on few processors takes its time from the requests. API servers
 * answered lone writes 5 to 30 % faster, and nothing was slower.
 */
const ownInlining = `${inlining}200`

// Kept out of the module's own variables, so that the megabytes of text are not held for the life of the process.
load()
if (hasElasticHeap) setInterval(fitCollectorToHeap, 5_000).unref()

/**
 * Frequent collections keep a small cluster small, but take almost a third of the time of a large one. Once the old generation is large,
 * V8 may therefore enlarge the young generation, and waits longer between full collections.
 */
function fitCollectorToHeap() {
  const oldBytes = getHeapSpaceStatistics().find((space) => space.space_name === 'old_space')?.space_used_size ?? 0
  if (oldBytes < largeHeapBytes || ownYoungGrowth === usualYoungGrowth) return
  ownYoungGrowth = usualYoungGrowth
  ownGrowth = `${growth}70`
  setFlagsFromString(ownYoungGrowth)
  setFlagsFromString(ownGrowth)
}

function load() {
  const source = bundle()
  const { own, common } = withUsualFlags(cacheFiles)
  const ownData = readIfThere(own)
  const cachedData = ownData ?? readIfThere(common)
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

/** Not only at the end, as it may be killed; but then too: the servers of a test suite live for a few seconds, again and again. */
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
 * V8 takes a cache only under the flags it was made with. Ours change nothing in what is cached, and the processes of a machine differ in
 * them: they are put aside meanwhile, so that the first process of each kind finds what a command has left.
 */
function withUsualFlags(act) {
  // This one has been obeyed when the process began.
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

/** Commands that run for long have a cache each, of what they have run: it is half as large as one of everything. Short ones share one. */
function cacheFiles() {
  // The tag knows all other flags, wherever they were given.
  const path = join(dist, `quorate.${process.version}.${cachedDataVersionTag()}`)
  const [command = 'help'] = /^[a-z-]+$/.exec(process.argv[2] ?? '') ?? []
  return { own: `${path}.${command}.cache`, common: `${path}.cache` }
}

/** The text of the bundle, which is one function; in ASCII, so that a character takes one byte of memory. */
function bundle() {
  try {
    return readFileSync(file, 'latin1')
  } catch {
    console.error('quorate: cannot start: dist/quorate.cjs is missing\nRun `make build` in the repository to build it.')
    process.exit(1)
  }
}

function readIfThere(path) {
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
