/**
 * Keeps the descriptors that this process inherited, such as a script's lock or the pipe of `2> >(COMMAND)`, away from its children.
 *
 * At its start, Node.js marks descriptors as close-on-exec only up to the first unused one above 15, and shells also use 63 and 200. On
 * Linux, every child would inherit those. On macOS, libuv closes them (POSIX_SPAWN_CLOEXEC_DEFAULT), and Windows has no such descriptors.
 */
import type { SpawnOptions } from 'node:child_process'
import { closeSync, openSync, readdirSync, readFileSync } from 'node:fs'
import { isRecord } from '../record.js'

/** O_CLOEXEC, for which Node.js has no name. */
const closeOnExec = 0o2000000
/** Standard input, output and error, and one more pipe. */
const ownSlots = 4

let candidates: readonly number[] | undefined

/** Returns the descriptors above 2 that a child would inherit although it was not given them. */
export function inheritedDescriptors(): readonly number[] {
  // Node.js opens everything as close-on-exec, so a server with thousands of sockets needs to list them only once.
  candidates = (candidates ?? openDescriptors()).filter((descriptor) => descriptor > 2 && survivesExec(descriptor))
  return candidates
}

/** Returns the descriptors behind words such as /dev/fd/63, which a shell creates for `<(COMMAND)`, and --config=/dev/fd/5. */
export function namedDescriptors(words: readonly (string | undefined)[]): number[] {
  return words.flatMap((word) => /(?:^|=)\/(?:dev|proc\/self)\/fd\/(\d+)(?:\/|$)/.exec(word ?? '')?.[1] ?? []).map(Number)
}

/**
 * Returns `spawn` with /dev/null in the place of each inherited descriptor, because a spawn can replace a descriptor but not close it. A
 * child keeps those that its `stdio` or its arguments name. Unless it is detached, it also keeps those that its environment names.
 */
export function withoutInheritedDescriptors<Spawn extends (...call: never[]) => unknown>(spawn: Spawn): Spawn {
  return new Proxy(spawn, {
    apply(target, self, call: [string, ...unknown[]]): unknown {
      const inherited = inheritedDescriptors()
      if (inherited.length === 0) return Reflect.apply(target, self, call)
      const args: string[] = call.find(Array.isArray) ?? []
      const options: SpawnOptions = call.find(isRecord) ?? {}
      const { stdio: given = 'pipe', detached, env = process.env } = options
      const named = namedDescriptors([call[0], ...args, ...(detached ? [] : Object.values(env))])
      const stdio = typeof given === 'string' ? [given, given, given] : [...given]
      // libuv first copies each entry of `stdio` to a number above the last one, and the spawn fails if that exceeds the limit.
      const highest = descriptorLimit() - inherited.length - ownSlots - 1
      const nothing = openSync('/dev/null', 'r+')
      try {
        for (const descriptor of inherited)
          if (descriptor <= highest && !named.includes(descriptor) && (stdio[descriptor] ?? 'ignore') === 'ignore')
            stdio[descriptor] = nothing
        // Node.js skips the holes of a sparse array, which would renumber the entries.
        return Reflect.apply(target, self, [call[0], args, { ...options, stdio: Array.from(stdio) }])
      } finally {
        closeSync(nothing)
      }
    },
  })
}

function openDescriptors(): number[] {
  try {
    return process.platform === 'linux' ? readdirSync('/proc/self/fd').map(Number) : []
  } catch {
    // Programs can still be started where /proc is not mounted.
    return []
  }
}

function survivesExec(descriptor: number): boolean {
  try {
    const flags = /^flags:\s*(\d+)/m.exec(readFileSync(`/proc/self/fdinfo/${descriptor}`, 'utf8'))?.[1]
    return flags !== undefined && (Number.parseInt(flags, 8) & closeOnExec) === 0
  } catch {
    // It was closed after the listing.
    return false
  }
}

function descriptorLimit(): number {
  return Number(/^Max open files\s+(\d+)/m.exec(readFileSync('/proc/self/limits', 'utf8'))?.[1] ?? Number.POSITIVE_INFINITY)
}
