/** Reads the variables of `make suite NAME=mutants`. README.md describes them. */
import { join, resolve } from 'node:path'
import { applicationNames } from './application.js'
import { type Delivery, deliveries } from './installation.js'

export interface Settings {
  readonly seed: number
  readonly count: number
  readonly parallel: number
  readonly apps: readonly string[]
  readonly deliveries: readonly Delivery[]
  /** The mutants to try, such as "portal:12". If there are none, `count` decides. */
  readonly only: readonly string[]
  readonly output: string
}

export const cacheDirectory = join(import.meta.dirname, '../../../node_modules/.cache/quorate/mutants')

export function readSettings(env: NodeJS.ProcessEnv): Settings {
  const number = (name: string, fallback: number): number => {
    const text = env[name] || `${fallback}`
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
  return {
    seed,
    count: only.length || number('COUNT', 200),
    parallel: number('PARALLEL', 10),
    apps: apps.filter((app) => only.length === 0 || only.some((id) => id.startsWith(`${app}:`))),
    deliveries: choices('DELIVERY', deliveries, ['patch', 'apply']),
    only,
    output: resolve(env.OUT || join(cacheDirectory, `seed-${seed}${only.length > 0 ? '-only' : ''}.jsonl`)),
  }
}
