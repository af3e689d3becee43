/** Reads the suite's options, which docs/internals/test-suites.md describes. */
import { randomInt } from 'node:crypto'
import { plan } from './plan.js'
import { type ClusterKind, clusterFlags, type Shape, shapeOf } from './shape.js'
import { parseScript } from './step.js'

export interface Task {
  readonly shape: Shape
  readonly seed: number
  readonly steps: readonly string[]
}

/** Returns the sequences, grouped by their kind of cluster. Throws if an option is invalid. */
export function readOptions(env: NodeJS.ProcessEnv): { readonly tasks: Task[]; readonly jobs: number } {
  const number = (name: string, fallback: number, min: number, max: number): number => {
    const value = Number(env[name] || fallback)
    if (Number.isInteger(value) && value >= min && value <= max) return value
    throw new Error(`${name} must be a whole number from ${min} to ${max}, not "${env[name]}".`)
  }
  const known = Object.keys(clusterFlags)
  const kinds = env.CLUSTER ? env.CLUSTER.split(',') : known
  if (!kinds.every((kind) => known.includes(kind))) throw new Error(`CLUSTER must list some of ${known.join(',')}, not "${env.CLUSTER}".`)
  const script = env.SCRIPT ? parseScript(env.SCRIPT) : undefined
  if (env.CONTROL_PLANES && !script) throw new Error('CONTROL_PLANES needs a SCRIPT, because random sequences are made for three.')
  const controlPlanes = number('CONTROL_PLANES', 3, 1, 5)
  const first = number('SEED', randomInt(1_000, 1_000_000), 0, 2 ** 31)
  const count = number('COUNT', script ? 1 : 5, 1, 10_000)
  const length = number('STEPS', 4, 1, 100)
  const tasks = kinds.flatMap((kind, group) => {
    const shape = shapeOf(kind as ClusterKind, controlPlanes)
    const seeds = Array.from({ length: count }, (_, at) => first + group * count + at)
    return seeds.map((seed) => ({ shape, seed, steps: script ?? plan(shape, seed, length) }))
  })
  return { tasks, jobs: number('JOBS', 1, 1, 16) }
}
