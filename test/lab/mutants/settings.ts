/** Reads the variables of `make suite NAME=mutants`. README.md describes them. */
import { join, resolve } from 'node:path'
import { applicationNames } from './application.js'
import { canDeliver, type Delivery, deliveries } from './installation.js'

export interface Settings {
  readonly seed: number
  /** The number of mutants for each delivery. */
  readonly count: number
  readonly parallel: number
  readonly apps: readonly string[]
  readonly deliveries: readonly Delivery[]
  /** The mutants to try, such as "portal:12". If there are none, `count` decides. */
  readonly only: readonly string[]
  readonly repairs: boolean
  /** The number of backgrounds to examine instead of mutants, or 0. */
  readonly backgrounds: number
  /** The time for which each of them runs after its changes. */
  readonly soakMs: number
  readonly output: string
}

export const cacheDirectory = join(import.meta.dirname, '../../../node_modules/.cache/quorate/mutants')

export function readSettings(env: NodeJS.ProcessEnv): Settings {
  const number = (name: string, fallback: number): number => {
    const text = env[name]
    if (!text) return fallback
    if (!/^[1-9]\d{0,8}$/.test(text)) throw new Error(`${name} must be a positive whole number, not "${text}"`)
    return Number(text)
  }
  const choices = <T extends string>(name: string, known: readonly T[], fallback: readonly T[]): readonly T[] =>
    (env[name] ? env[name].split(',') : fallback).map((word) => {
      const found = known.find((each) => each === word)
      if (!found) throw new Error(`${name} contains "${word}", which is not one of ${known.join(', ')}`)
      return found
    })
  const seed = number('SEED', 1)
  const apps = choices('APPS', applicationNames(), applicationNames())
  const only = env.ONLY ? env.ONLY.split(',') : []
  for (const id of only)
    if (!apps.includes(/^(.+):[1-9]\d*$/.exec(id)?.[1] ?? ''))
      throw new Error(`ONLY contains "${id}", which is not a mutant such as ${apps[0]}:12`)
  const chosen = apps.filter((app) => only.length === 0 || only.some((id) => id.startsWith(`${app}:`)))
  const possible = deliveries.filter((delivery) => chosen.some((app) => canDeliver(delivery, app)))
  const wanted = choices('DELIVERY', possible, possible)
  const backgrounds = number('BACKGROUNDS', 0)
  const suffix = backgrounds > 0 ? '-backgrounds' : only.length > 0 ? '-only' : ''
  return {
    seed,
    count: only.length || number('COUNT', 50),
    parallel: number('PARALLEL', 10),
    apps: backgrounds > 0 ? [] : chosen,
    deliveries: backgrounds > 0 ? [] : possible.filter((delivery) => wanted.includes(delivery)),
    only,
    repairs: choices('REPAIR', ['0', '1'], ['1']).includes('1'),
    backgrounds,
    soakMs: 1000 * number('SOAK', 1),
    output: resolve(env.OUT || join(cacheDirectory, `seed-${seed}${suffix}.jsonl`)),
  }
}
