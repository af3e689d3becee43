/**
 * Generates a sequence of requests for one object. It starts from a valid object, and builds each write on the last accepted one, so
 * that most requests get past validation.
 */
import type { JsonObject } from '../../../../src/api/object.js'
import { isObject } from '../../../../src/api/patch/json.js'
import type { Coverage } from './coverage.js'
import { mutated } from './mutate.js'
import { jsonPatchOf, mergePatchOf, strategicPatchOf } from './patches.js'
import { applyQuery, deleteOptions, readAccept, selectorQuery, writeQuery } from './queries.js'
import { type Endpoint, namespaceOf, type Resource } from './resources.js'
import { patchTypes, runLabel, runMark, type Step } from './step.js'
import type { Source } from './values.js'

/** Yields steps, and receives whether kube-apiserver accepted each one. */
export type Steps<Result = void> = Generator<Step, Result, boolean>

/** Longer sequences reach rarer states, and more changes reach more rules, but fewer of those requests are valid. */
export interface Intensity {
  /** The number of requests between the creation and the deletion of an object. */
  readonly steps: number
  /** The largest number of changes in one write. A dry-run create can have one more. */
  readonly changes: number
}

const trialCreates = 4
const methods = { create: 'POST', update: 'PUT', patch: 'PATCH', delete: 'DELETE', deletecollection: 'DELETE' } as const
const verbWeights: Readonly<Record<string, number>> = { create: 1, update: 4, patch: 8, get: 0.7, list: 0.7, watch: 0.3 }
/** The API server would connect to an address in the object, so these requests name an object that does not exist. */
const connecting = new Set(['attach', 'exec', 'log', 'portforward', 'proxy'])
const focusBySubresource: Readonly<Record<string, string>> = {
  status: '.status',
  approval: '.status',
  ephemeralcontainers: '.spec.ephemeralContainers',
  resize: '.spec.containers.resources',
}

/** Gives the object the name that its kind requires, and the label of its run. */
function named(object: JsonObject): JsonObject {
  const { kind, metadata, spec } = object as { kind: string; metadata?: JsonObject; spec: JsonObject }
  const group = `g${runMark}.example.com`
  const withName = (name: string, more: JsonObject = {}): JsonObject => ({
    ...object,
    ...more,
    metadata: { name, labels: { [runLabel]: runMark }, ...(metadata?.['annotations'] ? { annotations: metadata['annotations'] } : {}) },
  })
  if (kind.endsWith('Review')) return { ...object, metadata: {} }
  if (kind === 'Event') {
    const about = { kind: 'Pod', name: 'a', namespace: namespaceOf('events') }
    return withName(`sample-${runMark}`, object['apiVersion'] === 'v1' ? { involvedObject: about } : { regarding: about })
  }
  if (kind === 'IPAddress') return withName(`2001:db8::${runMark}`)
  if (kind === 'APIService') return withName(`${spec['version']}.${group}`, { spec: { ...spec, group } })
  if (kind === 'CustomResourceDefinition')
    return withName(`${(spec['names'] as JsonObject)['plural']}.${group}`, { spec: { ...spec, group } })
  if (kind === 'ClusterTrustBundle' && spec['signerName']) return withName(`${String(spec['signerName']).replace('/', ':')}:${runMark}`)
  return withName(`sample-${runMark}`)
}

const nameOf = ({ metadata }: JsonObject): string => String((metadata as JsonObject)['name'])

export class Sequence {
  readonly #source: Source
  readonly #resource: Resource
  readonly #coverage: Coverage
  readonly #intensity: Intensity
  /** The last accepted object of each type. A resource with several versions, or with a scale, has several types. */
  readonly #objects = new Map<string, JsonObject>()
  #name = `sample-${runMark}`

  constructor(source: Source, resource: Resource, coverage: Coverage, intensity: Intensity) {
    this.#source = source
    this.#resource = resource
    this.#coverage = coverage
    this.#intensity = intensity
  }

  *steps(): Steps {
    const { dice } = this.#source
    const { endpoints, kind } = this.#resource
    const main = dice.pick(endpoints.filter(({ subresource }) => !subresource))
    if (kind === 'ComponentStatus') return yield* this.#componentStatuses(main)
    if (kind === 'Binding') yield this.#podToBind(main)
    for (let count = 0; count < trialCreates; count++)
      yield this.#create(main, this.#changed(main, this.#fresh(main), this.#intensity.changes + 1), true)
    if (!main.verbs.includes('get')) return void (yield this.#create(main, this.#fresh(main)))
    if (!(yield* this.#createFirst(main))) return
    const operations = endpoints.flatMap((endpoint) => endpoint.verbs.map((verb) => ({ endpoint, verb })))
    const isDeletion = ({ endpoint, verb }: (typeof operations)[number]): boolean => verb.startsWith('delete') && !endpoint.subresource
    const next = (choices: typeof operations): Steps => {
      const unused = choices.find(({ endpoint, verb }) => !this.#coverage.has(endpoint.id, verb))
      const { endpoint, verb } =
        unused ?? dice.weighted(choices, (each) => (connecting.has(each.endpoint.subresource ?? '') ? 0.02 : (verbWeights[each.verb] ?? 1)))
      return this.#operation(endpoint, verb)
    }
    const others = operations.filter((each) => !isDeletion(each))
    for (let count = 0; count < this.#intensity.steps; count++) yield* next(others)
    yield* next(operations.filter(isDeletion))
    // A finalizer or a grace period can keep the object. The API server removes the finalizer of a CRD at a time of its own.
    if (kind !== 'CustomResourceDefinition') yield* next(operations)
  }

  #fresh(endpoint: Endpoint): JsonObject {
    return named(this.#source.corpus.object(this.#source.dice, endpoint))
  }

  #changed({ schema, subresource }: Endpoint, object: JsonObject, countMax = this.#intensity.changes): JsonObject {
    return mutated(this.#source, schema, object, 1 + this.#source.dice.below(countMax), focusBySubresource[subresource ?? ''])
  }

  #step({ id, collection, subresource }: Endpoint, verb: string, more: Partial<Step> = {}): Step {
    const isCollection = !subresource && ['create', 'list', 'watch', 'deletecollection'].includes(verb)
    const name = connecting.has(subresource ?? '') ? 'missing' : this.#name
    const path = isCollection ? collection : [collection, name, subresource].filter(Boolean).join('/')
    return { resource: id, verb, method: methods[verb as keyof typeof methods] ?? 'GET', path, ...more }
  }

  #create(endpoint: Endpoint, body: JsonObject, isDryRun = false): Step {
    return this.#step(endpoint, 'create', { body, query: isDryRun ? { dryRun: 'All' } : {} })
  }

  #podToBind({ collection }: Endpoint): Step {
    const body = { metadata: { name: this.#name }, spec: { containers: [{ name: 'a', image: 'a' }] } }
    return { resource: 'v1/pods', verb: 'create', method: 'POST', path: collection.replace(/bindings$/, 'pods'), body }
  }

  /** A list probes the default ports of the scheduler and the controller manager, so only a rejected list is sent. */
  *#componentStatuses(endpoint: Endpoint): Steps {
    yield this.#step(endpoint, 'get')
    yield this.#step(endpoint, 'list', { query: { labelSelector: 'a in' } })
  }

  *#createFirst(main: Endpoint): Steps<boolean> {
    const { dice } = this.#source
    const valid = this.#fresh(main)
    this.#name = nameOf(valid)
    for (const body of [this.#changed(main, valid), valid].filter((each) => nameOf(each) === this.#name)) {
      const apply = { contentType: patchTypes.apply, query: { fieldManager: 'alice' }, body }
      if (!(yield dice.chance(0.3) ? this.#step(main, 'patch', apply) : this.#create(main, body))) continue
      this.#objects.set(main.schema.id, body)
      return true
    }
    return false
  }

  *#operation(endpoint: Endpoint, verb: string): Steps {
    const { dice } = this.#source
    const step = (more: Partial<Step>): Step => this.#step(endpoint, verb, more)
    if (connecting.has(endpoint.subresource ?? '')) return void (yield step({}))
    const object = this.#objects.get(endpoint.schema.id) ?? this.#fresh(endpoint)
    const selectors = (): Record<string, string> => selectorQuery(dice, endpoint, object)
    if (verb === 'update' || verb === 'patch') yield* this.#write(endpoint, verb, object)
    else if (verb === 'get') yield step({ accept: readAccept(dice, false) })
    else if (verb === 'list') yield step({ accept: readAccept(dice, true), query: { ...selectors(), limit: dice.pick(['0', '1', '2']) } })
    else if (verb === 'watch') yield step({ query: { ...selectors(), ...(dice.chance(0.8) ? { sendInitialEvents: 'true' } : {}) } })
    else if (verb === 'delete') yield step({ body: deleteOptions(dice) })
    else if (verb === 'deletecollection') yield step({ body: deleteOptions(dice), query: selectors() })
    else yield step({ body: this.#another(endpoint, object), query: writeQuery(dice) })
  }

  /** Returns the body of an additional create. A second object gives lists a second page. */
  #another(endpoint: Endpoint, object: JsonObject): JsonObject {
    const { metadata } = object
    if (endpoint.subresource || !isObject(metadata) || this.#source.dice.chance(0.2)) return this.#changed(endpoint, object, 1)
    return { ...object, metadata: { ...metadata, name: `${this.#name}-2` } }
  }

  *#write(endpoint: Endpoint, verb: string, from: JsonObject): Steps {
    const { dice } = this.#source
    const to = dice.chance(0.05) ? from : this.#changed(endpoint, from)
    const updates: (() => Partial<Step>)[] = [() => ({ body: mergePatchOf(from, to), readFirst: true }), () => ({ body: to })]
    const patches: (() => Partial<Step>)[] = [
      () => ({ contentType: patchTypes.apply, body: to, query: applyQuery(dice) }),
      () => ({ contentType: patchTypes.merge, body: mergePatchOf(from, to) }),
      () => ({ contentType: patchTypes.json, body: jsonPatchOf(dice, from, to) }),
      () => ({ contentType: patchTypes.strategic, body: strategicPatchOf(dice, endpoint.schema, from, to) }),
    ]
    const forms = verb === 'update' ? updates : patches
    const form = dice.weighted(forms, (each) => (each === forms[0] ? 2 : 1))
    const step = this.#step(endpoint, verb, { query: writeQuery(dice), ...form() })
    if ((yield step) && !step.query?.['dryRun']) this.#objects.set(endpoint.schema.id, to)
  }
}
