/** Reads the scenario of `quorate explore`. A plan is a scenario with a fault, in which all manifests are inline. */
import { dirname, resolve } from 'node:path'
import { type Shape, validateShape } from '../api/codec/config-shape.js'
import { parseYamlFile } from '../api/codec/yaml/yaml-file.js'
import type { UnknownObject } from '../api/object.js'
import { messageOf, QuorateError } from '../base/errors.js'
import { inputBudget } from '../base/node/heap.js'
import { readTextFile } from '../base/node/text-file.js'
import { isRecord } from '../base/record.js'
import { readManifests } from '../sdk/objects/manifests.js'
import { referenceOf } from '../sdk/objects/reference.js'

export interface Scenario {
  readonly nodes?: number
  /** NAMESPACE/NAME. Without it, the operator has full permissions. */
  readonly serviceAccount?: string
  /** The objects that exist before the operator starts. */
  readonly setup: readonly UnknownObject[]
  readonly steps: readonly Step[]
  /** The kinds and fields whose differences do not count, as KIND or KIND.FIELD. */
  readonly ignore?: readonly string[]
  readonly fault?: PlannedFault
}

/** A step has either `apply` or `delete`. */
export interface Step {
  readonly apply?: readonly UnknownObject[]
  /** KIND/NAME. */
  readonly delete?: string
  readonly namespace?: string
  /** The step is not over before this object contains `match` or is deleted, however quiet the operator is. */
  readonly waitFor?: { readonly ref: string; readonly namespace?: string; readonly match?: object; readonly deleted?: boolean }
}

export const faultEffects = ['Crash', 'LoseResponse', 'Down'] as const

export interface PlannedFault {
  /** "Crash" and "LoseResponse" follow the commit of a write. "Down" keeps the operator from running while the step is applied. */
  readonly effect: (typeof faultEffects)[number]
  /** Counted from 1. Step 0 is the start of the operator. */
  readonly step: number
  readonly write?: Write
}

/** Identifies a write without the object's name, which can be random. */
export interface Write {
  readonly verb: string
  /** RESOURCE[.GROUP][/SUBRESOURCE]. */
  readonly resource: string
  /** Counts the step's writes with this verb and resource, from 1. */
  readonly nth: number
  /** The object's name in the run without faults, for people. */
  readonly name?: string
}

const stepsMax = 100
const nodesMax = 1_000

const shape: Shape = {
  fields: {
    nodes: 'integer',
    serviceAccount: 'string',
    setup: 'any',
    steps: {
      list: {
        fields: {
          apply: 'any',
          delete: 'string',
          namespace: 'string',
          waitFor: { fields: { ref: 'string', namespace: 'string', match: { map: 'any' }, deleted: 'boolean' } },
        },
      },
    },
    ignore: { list: 'string' },
    fault: {
      fields: {
        effect: 'string',
        step: 'integer',
        write: { fields: { verb: 'string', resource: 'string', nth: 'integer', name: 'string' } },
      },
    },
  },
}

/** Throws QuorateError if the file, or a manifest that it names, cannot be used. */
export function readScenario(file: string): Scenario {
  const document = parseYamlFile(readTextFile(file), file, inputBudget(file))
  try {
    return scenarioOf(document, dirname(file))
  } catch (error) {
    if (error instanceof QuorateError) throw error
    throw new QuorateError('BadConfig', `${file}: ${messageOf(error)}`, {
      remedy: 'See docs/guides/explore.md for the format of a scenario.',
    })
  }
}

function scenarioOf(document: unknown, directory: string): Scenario {
  if (!isRecord(document)) throw new Error('the file must contain an object with a list of steps')
  const [problem] = validateShape(shape, document)
  if (problem) throw new Error(`${problem.path}: ${problem.detail}`)
  const given = Object.fromEntries(Object.entries(document).filter(([, value]) => value !== null)) as Partial<Scenario>
  const { steps = [], setup = [], nodes = 1, fault } = given
  if (steps.length > stepsMax || (steps.length === 0 && fault?.step !== 0)) throw new Error(`steps: must list from 1 to ${stepsMax} steps`)
  if (nodes < 0 || nodes > nodesMax) throw new Error(`nodes: must be from 0 to ${nodesMax}`)
  const stepOf = (step: Step | null, at: number): Step => {
    if (!step || !step.apply === !step.delete) throw new Error(`steps[${at}]: must have either apply or delete`)
    if (step.delete) referenceOf(step.delete)
    if (step.waitFor) referenceOf(step.waitFor.ref ?? '')
    return step.apply ? { ...step, apply: objectsOf(step.apply, `steps[${at}].apply`, directory) } : step
  }
  if (fault) checkFault(fault, steps.length)
  return { ...given, setup: objectsOf(setup, 'setup', directory), steps: steps.map(stepOf) }
}

/** Reads the manifests in one field. A path is relative to the scenario's directory. */
function objectsOf(manifests: unknown, field: string, directory: string): UnknownObject[] {
  try {
    return [manifests]
      .flat()
      .flatMap((each) => readManifests(typeof each === 'string' && !each.includes('\n') ? resolve(directory, each) : (each as object)))
  } catch (error) {
    throw error instanceof QuorateError ? error : new Error(`${field}: ${messageOf(error)}`)
  }
}

function checkFault({ effect, step, write }: PlannedFault, steps: number): void {
  if (!faultEffects.includes(effect)) throw new Error(`fault.effect: must be one of ${faultEffects.join(', ')}`)
  const first = effect === 'Down' ? 1 : 0
  if (!(step >= first && step <= steps)) throw new Error(`fault.step: must be from ${first} to ${steps}`)
  if (effect !== 'Down' && !(write?.verb && write.resource && write.nth >= 1))
    throw new Error('fault.write: must have a verb, a resource and an nth')
}
