/**
 * Runs steps in guests. Each step starts from a snapshot of an earlier step's result, with memory and disks, so a step can be repeated
 * alone, and a failure affects only the steps that build on it.
 */
import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { createInterface } from 'node:readline/promises'
import { messageOf } from '../../../src/base/errors.js'
import { sh } from '../../../src/base/shell-word.js'
import type { Build } from './build.js'
import { Guest, type GuestSpec } from './guest.js'

export interface Step {
  readonly name: string
  /** The step whose result this one starts from. Without it, the guests boot from new disks. */
  readonly after?: string
  run(...guests: Guest[]): Promise<void>
}

export interface Scenario {
  readonly name: string
  readonly guests: readonly GuestSpec[]
  /** A step comes after the one that it starts from. */
  readonly steps: readonly Step[]
}

export interface ScenarioOptions {
  readonly directory: string
  readonly image: string
  readonly build: Build
  /** The steps to run even if they have passed. By default, all steps run that have not passed with this build. */
  readonly selected: readonly string[] | undefined
  readonly pausesOnFailure: boolean
}

export type Outcome = 'passed' | 'failed' | 'skipped'

/** The digest of the build with which each step passed. */
type Passes = Record<string, string>

export async function runScenario(scenario: Scenario, options: ScenarioOptions): Promise<Outcome[]> {
  const { directory, image, build, selected } = options
  mkdirSync(directory, { recursive: true })
  const file = join(directory, 'passed.json')
  let passes: Passes = existsSync(file) ? JSON.parse(readFileSync(file, 'utf8')) : {}
  const record = (now: Passes) => {
    passes = now
    writeFileSync(file, JSON.stringify(passes))
  }
  const guests = scenario.guests.map((spec) => new Guest(spec, image, directory))
  const isNeeded = (step: Step): boolean => {
    if (!selected) return true
    return selected.includes(step.name) || (!passes[step.name] && successors(scenario, step).some(isNeeded))
  }

  const outcomes: Outcome[] = []
  for (const step of scenario.steps.filter(isNeeded)) {
    if (!selected && passes[step.name] === build.digest) {
      console.log(`${step.name}: passed earlier with this build`)
      outcomes.push('passed')
    } else if (step.after && !passes[step.after]) {
      console.log(`${step.name}: skipped, because ${step.after} has not passed`)
      outcomes.push('skipped')
    } else {
      // New disks have no snapshots.
      record(step.after ? Object.fromEntries(Object.entries(passes).filter(([name]) => name !== step.name)) : {})
      const outcome = await runStep(step, guests, successors(scenario, step).length > 0, options)
      if (outcome === 'passed') record({ ...passes, [step.name]: build.digest })
      outcomes.push(outcome)
    }
  }
  return outcomes
}

function successors({ steps }: Scenario, { name }: Step): Step[] {
  return steps.filter(({ after }) => after === name)
}

async function runStep(step: Step, guests: readonly Guest[], takesSnapshot: boolean, options: ScenarioOptions): Promise<Outcome> {
  const each = (act: (guest: Guest) => Promise<void>) => Promise.all(guests.map(act))
  const start = performance.now()
  const took = () => `${Math.round((performance.now() - start) / 1000)} s`
  console.log(`${step.name}: running`)
  try {
    if (!step.after) await each((guest) => guest.createDisk())
    await each((guest) => guest.start(step.after))
    await each((guest) => options.build.install(guest))
    await step.run(...guests)
    if (takesSnapshot) {
      await each((guest) => guest.qemu.monitor('stop'))
      await each((guest) => guest.qemu.monitor(`savevm ${step.name}`))
      await each((guest) => guest.qemu.quit())
    }
    console.log(`${step.name}: passed in ${took()}`)
    return 'passed'
  } catch (error) {
    console.log(`${step.name}: FAILED after ${took()}\n${messageOf(error)}\nThe logs are in ${options.directory}.`)
    if (options.pausesOnFailure) await pause(guests)
    return 'failed'
  } finally {
    await each((guest) => guest.cutPower())
  }
}

async function pause(guests: readonly Guest[]): Promise<void> {
  for (const guest of guests) console.log(sh`To log in, run: ssh -F ${guest.file('ssh')} -S none ${guest.name}`)
  const terminal = createInterface(process.stdin, process.stdout)
  await terminal.question('Press Enter to stop the guests and continue.\n')
  terminal.close()
}
