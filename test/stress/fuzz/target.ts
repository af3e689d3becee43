/** The contract of a fuzz target, and the checks that several targets share. */
import assert from 'node:assert/strict'
import { readdirSync } from 'node:fs'
import { join } from 'node:path'
import type { Arbitrary } from 'fast-check'

export type Input = string | Uint8Array

/** Each file in targets/ exports one of these as `target`. */
export interface Target {
  /** Parses the bytes. Throws only if the parser has a bug. */
  run(bytes: Buffer): void | Promise<void>
  /** Generates well-formed inputs. The property tests and the fuzzer mutate them. */
  readonly valid: Arbitrary<Input>
  /** Inputs that exposed a bug, by a description of the input. */
  readonly findings?: Readonly<Record<string, Input>>
}

export const repository = join(import.meta.dirname, '../../..')

export function targetNames(): string[] {
  return readdirSync(join(import.meta.dirname, 'targets')).map((file) => file.replace(/\.ts$/, ''))
}

const prototypeKeys = () => Reflect.ownKeys(Object.prototype).length + Reflect.ownKeys(Array.prototype).length
const cleanPrototypeKeys = prototypeKeys()

/** Runs a target on one input, and checks for prototype pollution. */
export async function check(target: Target, input: Input): Promise<void> {
  await target.run(Buffer.from(input))
  assert.equal(prototypeKeys(), cleanPrototypeKeys, 'the parser added a property to a built-in prototype')
}

export const rejected = Symbol('rejected')

/** A parser's error: its class, or a pattern for its name and message. */
type Documented = (new (...args: never[]) => Error) | RegExp

function isDocumented(error: unknown, documented: Documented): boolean {
  if (documented instanceof RegExp) return documented.test(String(error))
  // TypeError and RangeError extend Error, so a parser that documents a plain Error must throw exactly that.
  return documented === Error ? (error as Error).constructor === Error : error instanceof documented
}

/** Returns the result of `parse`, or `rejected` if it throws its documented error. Any other error is a bug and propagates. */
export function attempt<T>(documented: Documented, parse: () => T): T | typeof rejected {
  try {
    return parse()
  } catch (error) {
    if (isDocumented(error, documented)) return rejected
    throw error
  }
}

/** Does the same as `attempt` for an asynchronous parser. */
export function attemptAsync<T>(documented: Documented, parse: () => Promise<T>): Promise<T | typeof rejected> {
  return parse().catch((error: unknown) => {
    if (isDocumented(error, documented)) return rejected
    throw error
  })
}

/** Splits bytes into chunks of 1 to 16 bytes. The sizes depend only on the input, so a failure can be replayed. */
export function chunksOf(bytes: Buffer): Buffer[] {
  const chunks: Buffer[] = []
  for (let at = 0; at < bytes.length; ) {
    const end = at + 1 + (((bytes[at] as number) + chunks.length) % 16)
    chunks.push(bytes.subarray(at, end))
    at = end
  }
  return chunks
}

/** Asserts that no `__proto__` key in the input replaced the prototype of a decoded object, and that no member is undefined. */
export function assertPlainData(value: unknown): void {
  assert.notEqual(value, undefined, 'a decoded member is undefined')
  if (typeof value !== 'object' || value === null || value instanceof Uint8Array) return
  assert.ok(Array.isArray(value) || Object.getPrototypeOf(value) === Object.prototype, 'a decoded object has a foreign prototype')
  for (const member of Object.values(value)) assertPlainData(member)
}
